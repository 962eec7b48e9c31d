package admission

import (
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Refusal is the answer of the server to the write of an object, or to its dry run.
type Refusal struct {
	Object *plan.Object
	Err    error
}

// Reader reads live objects. *pods.Reader implements it.
type Reader interface {
	// Get returns nil if the object doesn't exist.
	Get(context.Context, object.Ref) (map[string]any, error)
	ListKind(ctx context.Context, kind schema.GroupKind, namespace string) ([]*unstructured.Unstructured, error)
}

// FindCauses returns the objects whose write may change a refusal. objects are those of the plan. With an error, the
// server of the refusing webhook is unknown, and may be missing among the causes.
func (r Refusal) FindCauses(ctx context.Context, objects []*plan.Object, live Reader) (causes []*plan.Object, err error) {
	if !apierror.IsDenial(r.Err) || apierror.IsTooLarge(r.Err) || apierror.IsPermissionDenied(r.Err) {
		return nil, nil
	}
	changed := slice.Filter(objects, func(o *plan.Object) bool { return isChanged(o) && o.Ref != r.Object.Ref })
	if len(changed) == 0 {
		return nil, nil
	}
	if r.isInvalid() {
		return slice.Filter(changed, r.affectsValidation), nil
	}
	e := evidence{Refusal: r, text: apierror.Message(r.Err)}
	e.words = listWords(e.text)
	e.targets = listTargets(r.Object)
	e.parameter = findParameter(ctx, e.text, live)
	e.webhooks, err = findWebhookParts(ctx, e.text, objects, live)
	return slice.Filter(changed, e.affectsAdmission), err
}

func isChanged(o *plan.Object) bool {
	isDeletedFirst := o.Handover.GoesFirst() && kinds.IsAdmissionRule(o.Ref)
	return o.Op == plan.OpCreate || o.Op == plan.OpReplace || (o.Op == plan.OpUpdate && len(o.Differences) > 0) || isDeletedFirst
}

func changesField(o *plan.Object, prefix string) bool {
	return o.Op == plan.OpDelete || slices.ContainsFunc(o.Differences, func(d plan.Difference) bool { return d.Under(prefix) })
}

// isInvalid reports whether the server's own validation refuses the object.
func (r Refusal) isInvalid() bool {
	return (apierrors.IsInvalid(r.Err) || apierrors.IsBadRequest(r.Err)) && !apierror.IsAdmissionDenied(r.Err)
}

// affectsValidation reports whether a change concerns the schema of the refused object, or values that it gets.
func (r Refusal) affectsValidation(o *plan.Object) bool {
	refused := r.Object.Ref
	switch {
	case kinds.IsDefinition(o.Ref):
		return kinds.ReadDefinition(o.Desired.Body).GroupKind == refused.GroupKind() && changesField(o, "spec")
	case o.Ref.GroupKind() == kinds.LimitRange:
		return refused.GroupKind() == kinds.Pod && o.Ref.Namespace == refused.Namespace
	}
	changesRules := changesField(o, "webhooks") || changesField(o, "spec") // its labels change with each version of a chart
	return changesRules && mayMutate(o, r.Object.Mapping.GVR.Resource)
}

// evidence has the facts that connect a refusal by admission with other objects.
type evidence struct {
	Refusal
	text  string
	words sets.Set[string]
	// targets are the objects that the refused one points to.
	targets sets.Set[object.Ref]
	// webhooks has the configuration, the Service, the workloads and the settings of the webhook that refuses.
	webhooks sets.Set[object.Ref]
	// parameter is that of the policy that refuses. Without a name, it stands for all objects of its kind.
	parameter object.Ref
}

func (e evidence) affectsAdmission(o *plan.Object) bool {
	refused := e.Object.Ref
	isNeighbour := o.Ref.Namespace == refused.Namespace
	kind := o.Ref.GroupKind()
	switch {
	case e.webhooks.Has(o.Ref), e.isParameter(o.Ref), e.affectsValidation(o):
		return true
	case apierror.IsEscalation(e.Err): // the message quotes the user and the groups
		return slices.ContainsFunc(kinds.ListBoundNames(o.Desired.Body), e.isQuoted)
	case kind == kinds.Namespace:
		return o.Ref.Name == refused.Namespace && changesField(o, "metadata")
	case kind == kinds.LimitRange:
		return isNeighbour && limitWords.MatchString(e.text)
	case kind == kinds.ResourceQuota:
		return isNeighbour && e.isNamed(o.Ref) && changesField(o, "spec")
	case kind == refused.GroupKind() && strings.Contains(e.text, "exceeded quota"): // it may free some room
		return isNeighbour && changesField(o, "spec")
	case kinds.IsWorkload(o.Ref):
		return false
	case e.targets.Has(o.Ref) && !kinds.IsWorkload(refused): // a workload's settings change in every release
		return o.Op == plan.OpCreate || o.Ref.Namespace == "" || e.isNamed(o.Ref)
	case o.Ref.Group == kinds.ValidatingAdmissionPolicy.Group: // a new rule only refuses more
		isBinding := kinds.IsPolicyBinding(o.Ref) && strings.Contains(e.text, "with binding '"+o.Ref.Name+"'")
		return o.Live != nil && (isBinding || e.isNamed(o.Ref))
	}
	return e.isNamed(o.Ref)
}

// limitWords matches the refusals by a LimitRange, and those by a quota that needs its defaults.
var limitWords = regexp.MustCompile(` per (Container|Pod|PersistentVolumeClaim) is |failed quota`)

// isNamed reports whether the refusal names an object. The kind must appear too, unless the object may be a policy.
// Other names are often ordinary words, or that of the refused object.
func (e evidence) isNamed(ref object.Ref) bool {
	if !e.words.Has(ref.Name) {
		return false
	}
	mayBePolicy := ref.Namespace == "" || !kinds.IsBuiltIn(ref.Group)
	if mayBePolicy && ref.Name != e.Object.Ref.Name && ref.Name != e.Object.Ref.Namespace {
		return true
	}
	kind := strings.ToLower(strings.TrimPrefix(ref.Kind, "Resource"))
	return strings.Contains(strings.ToLower(strings.ReplaceAll(e.text, " ", "")), kind)
}

func (e evidence) isQuoted(name string) bool { return strings.Contains(e.text, strconv.Quote(name)) }

func (e evidence) isParameter(ref object.Ref) bool {
	return ref.GroupKind() == e.parameter.GroupKind() && (e.parameter.Name == "" || e.parameter.Name == ref.Name)
}

var wordPattern = regexp.MustCompile(`[\w*]([\w.-]*\w)?`)

func listWords(text string) sets.Set[string] { return sets.New(wordPattern.FindAllString(text, -1)...) }

func listTargets(o *plan.Object) sets.Set[object.Ref] {
	targets := sets.New(links.ListMentions(o.Ref, o.Desired.Body)...)
	for _, l := range slices.Concat(links.Find(o.Ref, o.Desired.Body), links.Find(o.Ref, o.Live)) { // with defaults
		targets.Insert(l.Target)
	}
	return targets
}
