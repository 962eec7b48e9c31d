package deletion

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// WithRemnants adds what the objects of a record leave behind in a Namespace: the claims of StatefulSets, and the
// Secrets of cert-manager's Certificates.
func WithRemnants(namespace state.CreatedNamespace, rec *state.Record) state.CreatedNamespace {
	known := sets.New(namespace.Remnants...)
	add := func(r state.Remnant) {
		if !known.Has(r) {
			namespace.Remnants = append(slices.Clip(namespace.Remnants), r)
		}
	}
	for _, e := range rec.Entries {
		kind := e.Key.Ref().GroupKind()
		switch {
		case e.Key.Namespace != namespace.Name:
		case kind == schema.GroupKind{Group: "cert-manager.io", Kind: "Certificate"}:
			add(state.Remnant{Kind: kinds.Secret.Kind, Name: fields.TextAt(e.LastApplied(), "spec", "secretName")})
		case kind == kinds.StatefulSet && kinds.PodSelector(e.LastApplied()) != nil:
			for _, prefix := range kinds.ListClaimPrefixes(e.LastApplied()) {
				add(state.Remnant{
					Kind:     kinds.PersistentVolumeClaim.Kind,
					Name:     prefix,
					Selector: kinds.PodSelector(e.LastApplied()).String(),
				})
			}
		case kind == kinds.Application:
			add(state.Remnant{Kind: kinds.Application.Kind, Name: e.Key.Name})
		}
	}
	return namespace
}

func matchesRemnant(r state.Remnant, m member) bool {
	switch r.Kind {
	case kinds.Application.Kind:
		return isPartOfApplication(m, r.Name)
	case kinds.PersistentVolumeClaim.Kind:
		selector, err := labels.Parse(r.Selector)
		isNamed := m.ref.GroupKind() == kinds.PersistentVolumeClaim && kinds.TrimOrdinal(m.ref.Name) == r.Name
		return err == nil && isNamed && selector.Matches(labels.Set(m.GetLabels()))
	}
	return m.ref.GroupKind() == schema.GroupKind{Kind: r.Kind} && m.ref.Name == r.Name
}

// findCreated returns the Namespace that an operation deletes, if the plugin has created it.
func (c *check) findCreated(o *plan.Object) (namespace state.CreatedNamespace, found bool) {
	if o.Ref.GroupKind() != kinds.Namespace || !o.IsRemovedFromFiles() {
		return namespace, false
	}
	i := slices.IndexFunc(c.Created, func(n state.CreatedNamespace) bool { return n.Name == o.Ref.Name })
	if i < 0 {
		return namespace, false
	}
	return c.Created[i], true
}

// checkCreatedNamespaces drops a created Namespace from the plan and from its record if others use it. That of a
// preview stays in its record.
func checkCreatedNamespaces(ctx context.Context, c *check) {
	for _, o := range slices.Clone(c.plan.Objects) {
		namespace, isCreated := c.findCreated(o)
		if !isCreated || c.failures[o] != nil {
			continue
		}
		for _, m := range c.plan.Manifests {
			if m.Record != nil {
				namespace = WithRemnants(namespace, m.Record)
			}
		}
		reason := c.explainKeptNamespace(ctx, o, namespace)
		switch {
		case reason == "" || c.failures[o] != nil:
		case namespace.IsPreview:
			c.keepPreviewNamespace(o, reason)
		default:
			c.forget(o, "is kept and dropped from the record, because "+reason)
		}
	}
}

// forget leaves an object in the cluster. predicate continues a sentence that begins with the object.
func (c *check) forget(o *plan.Object, predicate string) {
	c.plan.Objects = slices.DeleteFunc(c.plan.Objects, func(other *plan.Object) bool { return other == o })
	c.plan.Remarks.Add(plan.Caution(plan.TypeDeletion, "%s %s", o.Ref, predicate).About(o.Ref))
	for i := range c.plan.Manifests {
		m := &c.plan.Manifests[i]
		if m.Name == o.Manifest {
			m.Gone = append(m.Gone, o.Key)
			m.NoteKept(o.Ref, "it "+predicate)
		}
	}
}

// explainKeptNamespace returns why a created Namespace must stay, or "".
func (c *check) explainKeptNamespace(ctx context.Context, o *plan.Object, namespace state.CreatedNamespace) string {
	inside := c.cascades[o]
	isGarbage := newGarbageTest(inside)
	isOwn := func(m member) bool {
		isTransient := m.GetAnnotations()[helm.HookAnnotation] != "" || isGarbage(m)
		return c.isRecorded(m.ref) || kinds.IsInjected(m.ref) || c.isKeptSecret(m) || (isTransient && !isLastingClaim(m)) ||
			slices.ContainsFunc(namespace.Remnants, func(r state.Remnant) bool { return matchesRemnant(r, m) })
	}
	own := c.spreadToOwned(inside, isOwn)
	var kept, others []string
	var foreign []member
	for _, m := range inside.members {
		switch {
		case isKept(o, m):
			kept = append(kept, m.ref.String())
		case !own.Has(m.GetUID()):
			foreign = append(foreign, m)
		}
	}
	if namespace.IsPreview {
		foreign = c.setByproductsAside(ctx, o, foreign)
	}
	for _, m := range foreign {
		others = append(others, m.ref.String())
	}
	slices.Sort(others)
	switch {
	case len(kept) > 0:
		return "it still contains other objects, which an annotation keeps: " + wording.List(kept, maxNames)
	case len(others) > 0:
		return "it still contains other objects: " + wording.List(others, maxNames)
	case inside.isPartial:
		return "not all kinds of objects in it can be listed"
	}
	return ""
}

// newGarbageTest returns a function that reports whether the cluster is deleting a member, or will do so because
// its workload or Service is deleted.
func newGarbageTest(inside cascade) func(member) bool {
	exists := sets.New[types.UID]()
	for _, m := range inside.members {
		exists.Insert(m.GetUID())
	}
	mayExist := func(owner metav1.OwnerReference) bool {
		isNamespaced := owner.APIVersion == "apps/v1" ||
			owner.APIVersion == "batch/v1" ||
			owner.Kind == kinds.Service.Kind
		return exists.Has(owner.UID) || inside.isPartial || !isNamespaced
	}
	return func(m member) bool {
		owners := m.GetOwnerReferences()
		return m.GetDeletionTimestamp() != nil || (len(owners) > 0 && !slices.ContainsFunc(owners, mayExist))
	}
}

// spreadToOwned returns the selected members, and those that they or recorded objects own.
func (c *check) spreadToOwned(inside cascade, selects func(member) bool) sets.Set[types.UID] {
	found := sets.New[types.UID]()
	for before := -1; before < len(found); {
		before = len(found)
		for _, m := range inside.members {
			isFound := func(owner metav1.OwnerReference) bool {
				kind := schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind)
				return found.Has(owner.UID) ||
					c.isRecorded(object.Ref{
						Group:     kind.Group,
						Kind:      kind.Kind,
						Namespace: m.ref.Namespace,
						Name:      owner.Name,
					})
			}
			if !found.Has(m.GetUID()) && (selects(m) || slices.ContainsFunc(m.GetOwnerReferences(), isFound)) {
				found.Insert(m.GetUID())
			}
		}
	}
	return found
}
