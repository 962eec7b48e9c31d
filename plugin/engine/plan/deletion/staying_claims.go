package deletion

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// claimFates tells which PVCs outlive one state of a plan.
type claimFates struct {
	*check
	lost              sets.Set[object.Ref]
	deletedNamespaces map[string]bool
	// writers has the desired workloads that write to each PVC.
	writers map[object.Ref][]*plan.Object
	// used has the PVCs of the desired workloads, and the prefixes of those that StatefulSets create.
	used    sets.Set[usedClaim]
	indexes map[string]*claimIndex
}

type usedClaim struct {
	manifest, namespace, name string
	isPrefix                  bool
}

// claimIndex has the PVCs of one namespace.
type claimIndex struct {
	byName   map[string]member
	byPrefix map[string][]object.Ref
	readErr  error
}

func newClaimFates(c *check) *claimFates {
	f := &claimFates{
		check:             c,
		lost:              sets.New[object.Ref](),
		deletedNamespaces: findDeletedNamespaces(c.plan),
		writers:           map[object.Ref][]*plan.Object{},
		used:              sets.New[usedClaim](),
		indexes:           map[string]*claimIndex{},
	}
	for _, o := range c.plan.Objects {
		f.lost.Insert(o.ListLostClaims()...)
		if kinds.FindWorkload(o.Ref.GroupKind()).RollsOut && !o.IsRemovedFromFiles() {
			f.addWorkload(o)
		}
	}
	return f
}

func (f *claimFates) addWorkload(o *plan.Object) {
	for _, claim := range kinds.ListWrittenClaims(o.Ref, o.Desired.Body) {
		f.writers[claim] = append(f.writers[claim], o)
	}
	for _, use := range kinds.ListClaimUses(o.Ref, o.Desired.Body) {
		f.used.Insert(usedClaim{manifest: o.Manifest, namespace: o.Ref.Namespace, name: use.Name})
	}
	for _, prefix := range kinds.ListClaimPrefixes(o.Desired.Body) {
		f.used.Insert(usedClaim{manifest: o.Manifest, namespace: o.Ref.Namespace, name: prefix, isPrefix: true})
	}
}

// isUsed reports whether a PVC belongs to a desired workload of a manifest. A StatefulSet may have too few replicas for it.
func (f *claimFates) isUsed(manifest string, claim object.Ref) bool {
	return f.used.HasAny(
		usedClaim{manifest: manifest, namespace: claim.Namespace, name: claim.Name},
		usedClaim{manifest: manifest, namespace: claim.Namespace, name: kinds.TrimOrdinal(claim.Name), isPrefix: true},
	)
}

func (f *claimFates) index(ctx context.Context, namespace string) *claimIndex {
	if f.indexes[namespace] != nil {
		return f.indexes[namespace]
	}
	claims, err := f.list(ctx, kinds.PersistentVolumeClaim, namespace)
	index := &claimIndex{byName: map[string]member{}, byPrefix: map[string][]object.Ref{}, readErr: err}
	for _, m := range claims {
		index.byName[m.ref.Name] = m
		prefix := kinds.TrimOrdinal(m.ref.Name)
		index.byPrefix[prefix] = append(index.byPrefix[prefix], m.ref)
	}
	f.indexes[namespace] = index
	return index
}

// stays reports whether a PVC has data, and keeps it. An unreadable PVC counts as bound.
func (f *claimFates) stays(ctx context.Context, ref object.Ref) bool {
	if f.deletedNamespaces[ref.Namespace] {
		return false
	}
	index := f.index(ctx, ref.Namespace)
	if cluster.JudgeRead(index.readErr) != cluster.ReadAnswered {
		return !f.lost.Has(ref)
	}
	claim, exists := index.byName[ref.Name]
	if !exists || claim.GetDeletionTimestamp() != nil || !kinds.IsBound(claim.Object) {
		return false
	}
	return !f.lost.Has(ref) || (f.SparesClaim != nil && f.SparesClaim(claim.Object))
}

// listStayingClaims returns the PVCs that outlive an object which has left the files.
func (f *claimFates) listStayingClaims(ctx context.Context, o *plan.Object) []object.Ref {
	candidates := o.ListLostClaims() // the caller may spare them
	if kinds.FindWorkload(o.Ref.GroupKind()).RollsOut {
		for _, use := range kinds.ListClaimUses(o.Ref, o.Live) {
			candidates = append(candidates, kinds.NewClaimRef(o.Ref.Namespace, use.Name))
		}
		for _, prefix := range kinds.ListClaimPrefixes(o.Live) { // it may have had more replicas
			candidates = append(candidates, f.index(ctx, o.Ref.Namespace).byPrefix[prefix]...)
		}
	}
	return slice.Filter(candidates, func(claim object.Ref) bool { return f.stays(ctx, claim) })
}

// listDepartingClaims returns the PVCs that have left the files of a manifest, and that a guard or a keep mark retains.
// Their users may be Jobs, or outside the manifest.
func (f *claimFates) listDepartingClaims(ctx context.Context, m *plan.Manifest) []object.Ref {
	var claims []object.Ref
	for _, o := range slices.Concat(f.plan.Objects, f.leftOver) {
		if o.Manifest == m.Name && o.IsRemovedFromFiles() && o.Ref.GroupKind() == kinds.PersistentVolumeClaim {
			claims = append(claims, o.Ref)
		}
	}
	for _, key := range m.Gone {
		if key.Ref().GroupKind() == kinds.PersistentVolumeClaim && f.hasKeepMark(ctx, key.Ref()) {
			claims = append(claims, key.Ref())
		}
	}
	return slice.Filter(claims, func(claim object.Ref) bool { return f.stays(ctx, claim) && !f.isUsed(m.Name, claim) })
}

func (f *claimFates) hasKeepMark(ctx context.Context, ref object.Ref) bool {
	claim, exists := f.index(ctx, ref.Namespace).byName[ref.Name]
	return exists && prune.HasKeepMark(claim.Object)
}

// isPassedOn reports whether a workload only gets another name. An earlier run may have created its successor.
func (f *claimFates) isPassedOn(claim object.Ref, old *plan.Object) bool {
	return slices.ContainsFunc(f.writers[claim], func(next *plan.Object) bool {
		isNewWriter := !slices.Contains(kinds.ListWrittenClaims(next.Ref, next.ReadCurrent()), claim)
		return isNewWriter || slices.Equal(kinds.ListImageNames(old.Ref, old.Live), kinds.ListImageNames(next.Ref, next.Desired.Body))
	})
}
