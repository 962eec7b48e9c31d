package run

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// A run that only updates its own objects doesn't build the unselected manifests. Their records stand in for their
// objects. This file decides whether a run needs those manifests.

// needsUnselected decides after the selected manifests are built. Most runs that create or remove an object show
// that here, and so they plan only once.
func (f *builtFiles) needsUnselected(selected []builder.Result) bool {
	if f.buildsAll {
		return true
	}
	theirs := sets.New[object.Ref]()
	for name, rec := range f.set.records {
		if !f.conn.isSelected(name) {
			theirs = theirs.Union(listRecordedRefs(rec))
		}
	}
	return slices.ContainsFunc(selected, func(r builder.Result) bool {
		rec := f.set.records[r.Manifest]
		if rec == nil || !rec.Exists {
			return true
		}
		isShared := len(theirs.Intersection(listRecordedRefs(rec))) > 0
		return isShared || hasOtherObjects(r, rec) || mayCopySecrets(r, rec)
	})
}

// listRecordedRefs leaves out Namespaces, which several charts may create if they are missing.
func listRecordedRefs(rec *state.Record) sets.Set[object.Ref] {
	refs := sets.New[object.Ref]()
	for _, e := range rec.Entries {
		if e.Key.Ref().GroupKind() != kinds.Namespace {
			refs.Insert(e.Key.Ref())
		}
	}
	return refs
}

// objectName identifies an object before the build has given it a namespace and a version.
type objectName struct {
	kind schema.GroupKind
	name string
}

func newObjectName(ref object.Ref) objectName {
	base, _, isVersion := rules.SplitVersion(ref.Name)
	if isVersion {
		return objectName{ref.GroupKind(), base}
	}
	return objectName{ref.GroupKind(), ref.Name}
}

// hasOtherObjects reports whether the files have an object that their record lacks, or lack one of its objects.
func hasOtherObjects(r builder.Result, rec *state.Record) bool {
	recorded := sets.New[objectName]()
	for ref := range listRecordedRefs(rec) {
		recorded.Insert(newObjectName(ref))
	}
	built := sets.New[objectName]()
	for _, o := range r.Objects {
		name := newObjectName(o.Ref())
		built.Insert(name)
		mayBeUnrecorded := o.IfMissing || name.kind == kinds.Namespace || name.kind.Group == rules.KappGroup
		if !recorded.Has(name) && !mayBeUnrecorded {
			return true
		}
	}
	for _, release := range r.Releases {
		for _, only := range release.InstallOnly {
			built.Insert(newObjectName(only.Ref))
		}
	}
	return !built.IsSuperset(recorded)
}

// mayCopySecrets reports whether the files have a new text that may be the value of another manifest's Secret. Only
// that manifest would show that the text must be masked.
func mayCopySecrets(r builder.Result, rec *state.Record) bool {
	var bodies, known []map[string]any
	for _, o := range r.Objects {
		bodies = append(bodies, o.Body)
	}
	for _, release := range r.Releases {
		for _, hook := range release.Hooks {
			bodies = append(bodies, hook.Object.Body)
		}
	}
	for _, e := range rec.Entries {
		known = append(known, e.LastApplied())
	}
	for _, rendering := range rec.Renderings {
		for _, hook := range rendering.UnpackHooks() {
			known = append(known, hook.Body)
		}
	}
	return mask.MayHaveNewCopies(bodies, known)
}

// lacksUnselected reports whether a plan needs the manifests that the run hasn't built.
func (f *builtFiles) lacksUnselected(p *plan.Plan) bool {
	if !slices.ContainsFunc(f.results, func(r builder.Result) bool { return r.IsIncomplete }) {
		return false
	}
	dropsEntries := slices.ContainsFunc(p.Manifests, func(m plan.Manifest) bool { return len(m.Gone) > 0 })
	if dropsEntries || len(p.Leftover)+len(f.removed) > 0 {
		return true
	}
	otherOps := []plan.Op{plan.OpCreate, plan.OpAdopt, plan.OpReplace, plan.OpDelete, plan.OpRefuse}
	return slices.ContainsFunc(slices.Concat(p.Objects, p.Omitted), func(o *plan.Object) bool {
		return slices.Contains(otherOps, o.Op) || len(o.Ownership.TakenFrom) > 0 || f.isOfUnknownRelease(o) ||
			f.mayShowSecrets(o)
	})
}

// mayShowSecrets is mayCopySecrets for the texts that others have written to a live object.
func (f *builtFiles) mayShowSecrets(o *plan.Object) bool {
	if len(o.Differences)+len(o.Hidden)+len(o.Added) == 0 {
		return false
	}
	known := []map[string]any{o.Desired.Body}
	if rec := f.set.records[o.Manifest]; rec != nil {
		entry, _ := rec.Find(o.Ref)
		known = append(known, entry.LastApplied())
	}
	shown := o.Diff.Before
	if len(o.Added) > 0 {
		shown = o.Diff.FullBefore
	}
	return mask.MayHaveNewCopies([]map[string]any{shown}, known)
}

// isOfUnknownRelease reports whether a chart writes an object that names a release which the run hasn't rendered.
func (f *builtFiles) isOfUnknownRelease(o *plan.Object) bool {
	key := helm.FindRelease(o.Live)
	if key == (helm.Key{}) || !o.Op.Writes() {
		return false
	}
	own := f.set.findInput(o.Manifest).Releases
	return len(own) > 0 && !slices.Contains(own, key)
}

// listStandIns returns the recorded objects of a manifest that isn't built whole. An autoscaler among them
// still keeps the replicas of its workload, and a Secret's name still isn't a password.
func (f *builtFiles) listStandIns(r builder.Result) (objects []object.Object) {
	rec := f.set.records[r.Manifest]
	if !r.IsIncomplete || rec == nil {
		return nil
	}
	for _, e := range rec.Entries {
		var body map[string]any
		if !kinds.MayBeLarge(e.Key.Ref().GroupKind()) {
			body = e.LastApplied()
		}
		if body == nil {
			body = e.Key.NewBareBody()
		}
		objects = append(objects, object.Object{Body: body})
	}
	return objects
}
