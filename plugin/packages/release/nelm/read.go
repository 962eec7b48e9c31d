package nelm

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// Read reads the annotations of an object that isn't a hook. The error names each
// annotation with an invalid value.
func Read(o object.Object) (Rules, error) {
	a := read(o)
	r := a.rules()
	if r.On == nil {
		r.On = []Moment{{Install, Main}, {Upgrade, Main}, {Rollback, Main}}
	}
	if r.Ownership == "" {
		r.Ownership = Release
	}
	if r.DeletePolicies == nil && isJob(o) {
		r.DeletePolicies = []DeletePolicy{BeforeCreationIfImmutable}
	}
	r.completeFor(o)
	return r, faultsOf(o, a.faults)
}

// ReadHook reads the annotations of a hook. Nelm's annotations take precedence over Helm's.
func ReadHook(h helm.Hook) (Rules, error) {
	a := read(h.Object)
	r := a.rules()
	r.Hook = true
	if r.On == nil {
		for _, e := range h.Events {
			if m, ok := toMoment(e); ok {
				r.On = append(r.On, m)
			}
		}
	}
	if r.Ownership == "" {
		r.Ownership = Anyone
	}
	if a.text(WeightAnnotation) == "" {
		r.Weight = h.Weight
	}
	if r.DeletePolicies == nil {
		for _, p := range h.DeletePolicies {
			if !h.Deletes(p) {
				continue
			}
			r.DeletePolicies = append(r.DeletePolicies, map[helm.DeletePolicy]DeletePolicy{
				helm.BeforeCreation: BeforeCreation, helm.OnSuccess: Succeeded, helm.OnFailure: Failed,
			}[p])
		}
	}
	r.completeFor(h.Object)
	return r, faultsOf(h.Object, a.faults)
}

// defaultIdle is Nelm's limit for an object that isn't ready and shows no activity.
const defaultIdle = 4 * time.Minute

// completeFor adds the rules that follow from the kind and the labels. As in Nelm, objects with
// containers have a failure limit and no idle limit: a migration may run silently for a long time.
func (r *Rules) completeFor(o object.Object) {
	switch o.Ref().GroupKind().String() {
	case "Deployment.apps", "StatefulSet.apps", "DaemonSet.apps":
		r.FailuresAllowed = cmp.Or(r.FailuresAllowed, new(1))
	case "Job.batch", "Pod":
		r.FailuresAllowed = cmp.Or(r.FailuresAllowed, new(0))
	case "Secret":
		if _, initial := o.Unstructured().GetLabels()[api.LabelInitialSecret]; initial {
			r.ResourcePolicies = append(r.ResourcePolicies, SkipUpdate)
		}
		fallthrough
	default:
		r.Idle = cmp.Or(r.Idle, defaultIdle)
	}
}

// toMoment maps a Helm event to a stage of an action. Test hooks never run.
func toMoment(e helm.Event) (Moment, bool) {
	m, ok := map[helm.Event]Moment{
		helm.PreInstall: {Install, Before}, helm.PostInstall: {Install, After},
		helm.PreUpgrade: {Upgrade, Before}, helm.PostUpgrade: {Upgrade, After},
		helm.PreRollback: {Rollback, Before}, helm.PostRollback: {Rollback, After},
		helm.PreDelete: {Uninstall, Before}, helm.PostDelete: {Uninstall, After},
	}[e]
	return m, ok
}

func isJob(o object.Object) bool {
	return o.Ref().GroupKind() == kinds.Job
}

// annotations holds the annotations of an object and their faults.
type annotations struct {
	of     map[string]any
	faults []Note
}

func read(o object.Object) *annotations {
	meta, _ := o.Body["metadata"].(map[string]any)
	of, _ := meta["annotations"].(map[string]any)
	return &annotations{of: of}
}

func (a *annotations) rules() Rules {
	r := Rules{
		On:               a.readDeployOn(),
		Ownership:        Ownership(a.word(OwnershipAnnotation, string(Release), string(Anyone))),
		Weight:           int(a.number(WeightAnnotation, -1<<31)),
		External:         a.externals(),
		DeletePolicies:   words(a, DeletePolicyAnnotation, BeforeCreation, BeforeCreationIfImmutable, Succeeded, Failed),
		ResourcePolicies: words(a, ResourcePolicyAnnotation, SkipCreate, SkipUpdate, SkipRecreate, SkipDelete, Keep),
		Propagation:      metav1.DeletionPropagation(a.word(PropagationAnnotation, "Foreground", "Background", "Orphan")),
		NonBlocking:      a.word(TerminationModeAnnotation, "WaitUntilResourceReady", "NonBlocking") == "NonBlocking",
		FailMode:         FailMode(a.word(FailModeAnnotation, string(FailAtOnce), string(Ignore), string(FailAtEnd))),
		Idle:             a.duration(NoActivityAnnotation),
	}
	if r.Propagation == "" {
		r.Propagation = metav1.DeletePropagationForeground
	}
	if r.FailMode == "" {
		r.FailMode = FailAtOnce
	}
	if a.word(helm.ResourcePolicyAnnotation, string(Keep)) != "" && !r.Has(Keep) {
		r.ResourcePolicies = append(r.ResourcePolicies, Keep)
	}
	if a.has(FailuresAllowedAnnotation) {
		n := int(a.number(FailuresAllowedAnnotation, 0))
		r.FailuresAllowed = &n
	}
	if a.has(ReplicasAnnotation) {
		n := a.number(ReplicasAnnotation, 0)
		r.ReplicasOnCreation = &n
	}
	a.word(SensitiveAnnotation, "true", "false")
	a.byName(&r)
	r.Weightless = r.Weightless || len(r.DeployAfter) > 0
	return r
}

// byName reads annotations with a part that the author chooses.
func (a *annotations) byName(r *Rules) {
	for _, key := range a.keys() {
		container, ok := strings.CutPrefix(key, probesPrefix)
		switch {
		case ok && container != "":
			a.duration(key) // only checks the value: the annotation has no effect, see Catalogue
		case strings.HasPrefix(key, deployDependencyPrefix):
			r.DeployAfter = append(r.DeployAfter, a.dependency(key, deployDependencyPrefix, "ready", "present"))
		case strings.HasPrefix(key, deleteDependencyPrefix):
			r.DeleteAfter = append(r.DeleteAfter, a.dependency(key, deleteDependencyPrefix, "absent"))
		case strings.HasSuffix(key, externalSuffix):
			r.Weightless = true
		case strings.HasSuffix(key, dependencySuffix):
			id := strings.TrimSuffix(key, dependencySuffix)
			if !a.has(deployDependencyPrefix + id) {
				e := a.reference(key, id)
				r.DeployAfter = append(r.DeployAfter, Dependency{
					ID:        id,
					Group:     e.Group,
					Version:   e.Version,
					Kind:      e.Kind,
					Namespace: e.Namespace,
					Name:      e.Name,
					External:  "false",
				})
			}
		case isNelms(key) && !isKnown(key):
			r.Warnings = append(r.Warnings, "annotation "+key+": "+unknownText)
		}
	}
}

// readDeployOn reads when an object is deployed. It returns nil without the annotation.
func (a *annotations) readDeployOn() []Moment {
	var out []Moment
	for _, word := range a.list(DeployOnAnnotation) {
		stage := Main
		action := word
		for prefix, s := range map[string]Stage{"pre-": Before, "post-": After} {
			if rest, ok := strings.CutPrefix(word, prefix); ok {
				stage = s
				action = rest
			}
		}
		if action == "delete" {
			action = string(Uninstall)
		}
		m := Moment{Action(action), stage}
		switch m.Action {
		case Install, Upgrade, Rollback, Uninstall, Test:
			if !slices.Contains(out, m) {
				out = append(out, m)
			}
		default:
			a.fault(DeployOnAnnotation, "wanted install, upgrade, rollback or delete, optionally with the prefix pre- or post-; found %q", word)
		}
	}
	return out
}

func (a *annotations) fault(key, format string, args ...any) {
	a.faults = append(a.faults, Note{Annotation: key, Text: fmt.Sprintf(format, args...), Fault: true})
}

func (a *annotations) keys() []string { return slices.Sorted(maps.Keys(a.of)) }

func (a *annotations) has(key string) bool { _, ok := a.of[key]; return ok }

// text returns the value without surrounding spaces, or "".
func (a *annotations) text(key string) string {
	text, _ := a.of[key].(string)
	return strings.TrimSpace(text)
}

// word reads a value that must be one of the known words.
func (a *annotations) word(key string, known ...string) string {
	text := a.text(key)
	if !a.has(key) || slices.Contains(known, text) {
		return text
	}
	a.fault(key, "wanted %s; found %q", strings.Join(known, " or "), text)
	return ""
}

// list reads a comma-separated list.
func (a *annotations) list(key string) []string {
	if !a.has(key) {
		return nil
	}
	var out []string
	for part := range strings.SplitSeq(a.text(key), ",") {
		part = strings.TrimSpace(part)
		if part != "" {
			out = append(out, part)
		}
	}
	if len(out) == 0 {
		a.fault(key, "wanted at least one word; found %q", a.text(key))
	}
	return out
}

// words reads a list of known words. It returns nil without the annotation.
func words[W ~string](a *annotations, key string, known ...W) []W {
	var out []W
	for _, text := range a.list(key) {
		word := W(text)
		if !slices.Contains(known, word) {
			a.fault(key, "wanted a list of %q; found %q", known, text)
			continue
		}
		out = append(out, word)
	}
	return out
}

func (a *annotations) number(key string, least int64) int64 {
	if !a.has(key) {
		return 0
	}
	n, err := strconv.ParseInt(a.text(key), 10, 32)
	if err != nil || n < least {
		wanted := "a whole number"
		if least == 0 {
			wanted += " that is not negative"
		}
		a.fault(key, "wanted %s; found %q", wanted, a.text(key))
		return 0
	}
	return n
}

func (a *annotations) duration(key string) time.Duration {
	if !a.has(key) {
		return 0
	}
	d, err := time.ParseDuration(a.text(key))
	if err != nil || d <= 0 {
		a.fault(key, "wanted a time such as 90s or 1h; found %q", a.text(key))
		return 0
	}
	return d
}
