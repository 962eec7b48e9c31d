package owned

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Search has the settings for following owners. The zero value is valid.
type Search struct {
	// Namespaces are searched for an owner without a namespace.
	Namespaces []string
	// WaitRules judge the owned objects before the built-in rules do.
	WaitRules []rules.WaitRule
	// MayListAllKinds allows FindCause one request for each kind. A caller that repeats the search leaves it unset.
	MayListAllKinds bool
}

// Result is the result of a search.
type Result struct {
	// Troubles have the most telling one first.
	Troubles []Trouble
	// HasDependents is set if the search has found any owned object.
	HasDependents bool
	// Err is the first list that has failed, and UnreadKind is its kind.
	Err        error
	UnreadKind string
}

// MayOwn reports whether a search can find anything. It sends no request for other objects.
func MayOwn(live *unstructured.Unstructured) bool {
	return mayHaveOperator(live) || len(kinds.ListOwnedKinds(live.Object)) > 0
}

func mayHaveOperator(live *unstructured.Unstructured) bool {
	ref := object.RefOf(live.Object)
	hasOwnRules := kinds.IsBuiltIn(ref.Group) || kinds.IsWorkload(ref) || kinds.IsApplication(ref)
	return !hasOwnRules && rules.ExpectsAnswer(live, true)
}

// Find looks at the kinds that known operators create. For a custom resource, it also looks at Pods, and at the kinds
// that recent events name.
func (s Search) Find(ctx context.Context, reader *pods.Reader, owner *unstructured.Unstructured) Result {
	if !mayHaveOperator(owner) {
		return s.findAmong(ctx, reader, owner, nil)
	}
	var guessed []schema.GroupKind
	var eventsErr error
	for _, namespace := range s.listNamespaces(owner) {
		named, err := reader.ListEventKinds(ctx, namespace)
		guessed = append(guessed, named...)
		if err != nil {
			eventsErr = err
		}
	}
	found := s.findAmong(ctx, reader, owner, guessed)
	found.noteUnread(kinds.Event, eventsErr)
	return found
}

// FindCause is Find for an owner that isn't ready. Unless that leads to a Pod, it looks at all kinds.
func (s Search) FindCause(ctx context.Context, reader *pods.Reader, owner *unstructured.Unstructured) Result {
	found := s.Find(ctx, reader, owner)
	hasReachedPod := len(found.Troubles) > 0 && found.Troubles[0].Pod.Reason != ""
	if hasReachedPod || !s.MayListAllKinds || !mayHaveOperator(owner) {
		return found
	}
	all, _, err := reader.ListAllKinds(ctx)
	if err != nil {
		found.Err = err
		return found
	}
	wider := s.findAmong(ctx, reader.Narrow(), owner, slice.Filter(all, readiness.NeedsStatus))
	if len(wider.Troubles) == 0 { // its lists may have run out of time
		wider.Troubles = found.Troubles
	}
	return wider
}

// findAmong looks at the expected kinds and at the guessed ones. It doesn't report a missing right for a guess, since
// that kind probably belongs to another application.
func (s Search) findAmong(
	ctx context.Context, reader *pods.Reader, owner *unstructured.Unstructured, guessed []schema.GroupKind,
) Result {
	expected := kinds.ListOwnedKinds(owner.Object)
	if mayHaveOperator(owner) {
		expected = append(expected, kinds.Pod)
	}
	tree := reader.ReadTree(ctx, s.listNamespaces(owner), slices.Concat(expected, guessed), owner.GroupVersionKind().GroupKind())
	root := pods.Owned{Unstructured: owner, Dependents: tree.ListOwned(owner)}
	decide := func(u *unstructured.Unstructured) readiness.Verdict {
		return rules.Judge{WaitRules: s.WaitRules, Binding: reader.FindBinding(ctx, u.Object)}.Decide(u)
	}
	found := Result{Troubles: judge(decide).listTroubles(root), HasDependents: len(root.Dependents) > 0}
	for _, kind := range tree.ListUnread() {
		isGuess := slices.Contains(guessed, kind) && !slices.Contains(expected, kind)
		if !isGuess || cluster.IsFailedRead(tree.Unread[kind]) {
			found.noteUnread(kind, tree.Unread[kind])
		}
	}
	return found
}

func (r *Result) noteUnread(kind schema.GroupKind, err error) {
	if r.Err == nil && err != nil {
		r.Err = err
		r.UnreadKind = kind.Kind
	}
}

func (s Search) listNamespaces(owner *unstructured.Unstructured) []string {
	if owner.GetNamespace() == "" {
		return s.Namespaces
	}
	return []string{owner.GetNamespace()}
}
