package difference

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// timeout limits the comparison of one workload.
const timeout = 10 * time.Second

// Finder compares the workloads of one record. It is safe for concurrent use.
type Finder struct {
	Pods *pods.Reader
	// Masker must know the Secrets of the Pod in trouble.
	Masker mask.Masker
	Rules  *rules.Config
	Past   Past
	// FieldManager is the manager of the record's releases.
	FieldManager string
	// Commands spells the commands for the record. It is a targeting.Target.
	Commands Commands
	Now      time.Time
}

// Commands spells the commands of this program.
type Commands interface {
	Command(verb string, arguments ...string) string
	ObjectCommand(verb, kind, namespace, name string, flags ...string) string
}

// Result is zero for an object without Pods.
type Result struct {
	// Differences is nil if there is nothing to say.
	Differences *facts.Differences
	Repair      Repair
	// Restart has the arguments of kubectl that replace a Pod which is older than its restored settings. Unlike Repair,
	// it is also set during a run.
	Restart []string
	// HasAdmittedMemoryLimit is set if admission has added the memory limit of the container in trouble.
	HasAdmittedMemoryLimit bool
}

// item is an unmasked difference, apart from its path and its values.
type item struct {
	facts.Difference
	// ref is only set for a created or deleted object.
	ref object.Ref
	// terms are masked words. A message that has one mentions the field.
	terms      []string
	isMetadata bool
	isByHand   bool
	isRestored bool
	// reachesRunningPods is set for a change of permissions, which needs no restart.
	reachesRunningPods bool
}

// search is the comparison of one workload.
type search struct {
	Finder
	workload *unstructured.Unstructured
	ref      object.Ref
	// controller has the template of the Pod. It is the workload, or the Job of a CronJob.
	controller *unstructured.Unstructured
	trouble    readiness.Trouble
	onset      readiness.Onset
	rollout    readiness.Rollout
	siblings   []readiness.Pod
	// lacksSiblings is set if the Pods can't be listed.
	lacksSiblings bool
	// deployers are the managers that write the releases.
	deployers sets.Set[string]
	// restored has the keys of settings that have an earlier value again.
	restored  []item
	unchecked []string
	// finder indexes the long lists of the compared bodies, such as the variables of a container.
	finder fields.Finder
}

// Find compares a recorded object that has a cause. For a custom resource, it compares the workload of the cause.
func (f Finder) Find(ctx context.Context, recorded *unstructured.Unstructured, c cause.Cause) Result {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	s := f.newSearch(ctx, recorded, c)
	if s == nil {
		return Result{}
	}
	b := s.findBaseline()
	items := slices.Concat(s.compareDigests(), s.compareReleases(b), b.edits,
		s.compareSettings(ctx, b), s.compareAccess(ctx, b), s.compareObjects(ctx, b), s.compareDependencies(ctx, b), s.comparePod(ctx))
	result := Result{
		Repair:                 s.chooseRepair(ctx, b, items),
		Restart:                s.findRestart(),
		HasAdmittedMemoryLimit: slices.ContainsFunc(items, s.isAdmittedMemoryLimit),
	}
	result.Repair.Remedy.Advice = s.Masker.Scrub(result.Repair.Remedy.Advice)
	if len(items)+len(s.unchecked) == 0 {
		return result
	}
	result.Differences = &facts.Differences{
		ReadyRevision: b.ready.Number,
		Items:         sortByMessage(s.scrub(items), collectMessage(c)),
		NotChecked:    s.unchecked,
	}
	result.Differences.More = f.spellMore(recorded, result.Differences)
	return result
}

// newSearch returns nil if neither the object nor its cause is a workload.
func (f Finder) newSearch(ctx context.Context, recorded *unstructured.Unstructured, c cause.Cause) *search {
	s := &search{Finder: f, workload: recorded, controller: recorded, trouble: c.Trouble, onset: c.Trouble.FindOnset(f.Now)}
	subject := cmp.Or(c.Subject(), recorded)
	if !kinds.IsWorkload(object.RefOf(recorded.Object)) {
		s.workload = subject
	}
	if !pods.HasPods(recorded) {
		s.controller = subject
	}
	s.ref = object.RefOf(s.workload.Object)
	if !kinds.IsWorkload(s.ref) {
		return nil
	}
	s.Masker = f.Masker.WithRules(rules.MaskRulesFor(f.Rules, s.workload.Object)).WithRules(f.Past.current().entries[s.ref].MaskRules())
	s.readSiblings(ctx, c)
	s.trouble.Pod.Age = s.findAge(c.Trouble.Pod.Unstructured)
	s.rollout = readiness.FindRollout(s.workload, s.siblings)
	s.deployers = s.findDeployers()
	s.noteUnread("the earlier revisions", f.Past.err)
	return s
}

func (s *search) readSiblings(ctx context.Context, c cause.Cause) {
	siblings, err := s.Pods.Find(ctx, s.controller)
	s.siblings = siblings
	s.lacksSiblings = pods.IsListFailure(err)
	if s.lacksSiblings && c.ReadErr == nil { // otherwise the cause reports it
		s.noteUnread("its other Pods", err)
	}
}

// findAge is needed for a Pod that the user has named, which was judged without its workload. pod may be nil.
func (s *search) findAge(pod *unstructured.Unstructured) readiness.Age {
	for _, sibling := range s.siblings {
		if pod != nil && sibling.GetUID() == pod.GetUID() {
			return sibling.Age
		}
	}
	return readiness.UnknownAge
}

// noteUnread keeps the error of a read, which may be nil.
func (s *search) noteUnread(subject string, err error) {
	if err == nil {
		return
	}
	reason, _, _ := strings.Cut(s.Masker.Scrub(err.Error()), "\n")
	if apierrors.IsForbidden(err) {
		reason = "forbidden"
	}
	text := s.Masker.Scrub(subject) + " (" + reason + ")"
	if !slices.Contains(s.unchecked, text) {
		s.unchecked = append(s.unchecked, text)
	}
}

func (s *search) scrub(items []item) (masked []item) {
	for _, it := range items {
		it.Name = s.Masker.Scrub(it.Name)
		it.Service = s.Masker.Scrub(it.Service)
		it.Author = s.Masker.Scrub(it.Author)
		it.Keys = slices.Clone(it.Keys)
		for i, key := range it.Keys {
			it.Keys[i] = s.Masker.Scrub(key)
		}
		masked = append(masked, it)
	}
	return masked
}

// spellMore prefers the history, which still has the changes after a rollback.
func (f Finder) spellMore(recorded *unstructured.Unstructured, d *facts.Differences) string {
	_, rest := d.Split()
	if slices.ContainsFunc(rest, func(d facts.Difference) bool { return d.Revision == 0 }) {
		return f.Commands.ObjectCommand("status", recorded.GetKind(), recorded.GetNamespace(), recorded.GetName(), "-o", "yaml")
	}
	current := strconv.Itoa(f.Past.current().Number)
	return f.Commands.Command("history", "--revision", current, "--against-revision", strconv.Itoa(d.ReadyRevision))
}
