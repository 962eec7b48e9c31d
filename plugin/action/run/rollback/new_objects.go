package rollback

import (
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/handover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// NewObjects decides which objects of later revisions a rollback deletes if the user hasn't chosen with --prune. An
// object stays if its deletion could lose data, or would stop the rollback.
type NewObjects struct {
	// Spared has the reason for each object that stays because of data.
	Spared map[object.Ref]string
	// byManifest has the recorded objects that no destination has, except Jobs. since has the time of each manifest's destination.
	byManifest map[string][]object.Ref
	since      map[string]time.Time
}

// FindNewObjects makes the decisions that need no live object. destinations has one item for each step.
func FindNewObjects(steps []Step, destinations []Destination) *NewObjects {
	restored := sets.New[object.Ref]()
	for _, d := range destinations {
		for _, e := range d.Entries {
			restored.Insert(e.Key.Ref())
		}
	}
	n := &NewObjects{Spared: map[object.Ref]string{}, byManifest: map[string][]object.Ref{}, since: map[string]time.Time{}}
	for i, step := range steps {
		var added []state.Entry
		for _, e := range destinations[i].Record.Entries {
			ref := e.Key.Ref()
			if !restored.Has(ref) && destinations[i].covers(ref) && !isJob(ref) {
				added = append(added, e)
				n.byManifest[step.Manifest] = append(n.byManifest[step.Manifest], ref)
			}
		}
		n.since[step.Manifest] = step.To.Time
		n.spareData(added)
	}
	return n
}

// spareData takes the new objects of one manifest. Half a database, without its Service or its operator, is of no use. A
// governor goes anyway, since it may refuse the restored objects.
func (n *NewObjects) spareData(added []state.Entry) {
	i := slices.IndexFunc(added, mayHoldData)
	for _, e := range added {
		ref := e.Key.Ref()
		switch {
		case mayHoldData(e):
			n.Spared[ref] = "it may hold data"
		case isSecret(ref):
			n.Spared[ref] = "it may have the only copy of its values"
		case i >= 0 && !handover.IsGovernor(ref):
			n.Spared[ref] = "it came with " + added[i].Key.Ref().Brief() + ", which may hold data"
		}
	}
}

// mayHoldData is false for a StatefulSet that is known to mount no PVC and no host path.
func mayHoldData(e state.Entry) bool {
	ref := e.Key.Ref()
	if ref.GroupKind() != kinds.StatefulSet || !e.HasBody() {
		return deletion.MayHoldData(ref) && !handover.IsGovernor(ref)
	}
	body := e.LastApplied()
	isLasting := func(volume map[string]any) bool {
		return volume["hostPath"] != nil || volume["persistentVolumeClaim"] != nil
	}
	return len(fields.MapsAt(fields.MapAt(body, "spec"), "volumeClaimTemplates")) > 0 ||
		slices.ContainsFunc(fields.MapsAt(kinds.PodSpec(ref, body), "volumes"), isLasting)
}

// SparesWorkload reports whether a new workload stays because of data.
func (n *NewObjects) SparesWorkload() bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(n.Spared)), kinds.IsWorkload)
}

// HasDeletions reports whether any new object isn't spared.
func (n *NewObjects) HasDeletions() bool {
	for _, added := range n.byManifest {
		if slices.ContainsFunc(added, func(ref object.Ref) bool { return n.Spared[ref] == "" }) {
			return true
		}
	}
	return false
}

// Spare returns the reason for each deletion that must not or can't happen. forbidden are those that the user may not send.
func (n *NewObjects) Spare(deletions []*plan.Object, forbidden sets.Set[object.Ref]) map[object.Ref]string {
	spared := map[object.Ref]string{}
	for _, o := range deletions {
		switch {
		case forbidden.Has(o.Ref):
			spared[o.Ref] = "you may not delete it"
		case n.isOlder(&unstructured.Unstructured{Object: o.Live}, o.Manifest): // a history may lack the earlier values of an adopted object
			spared[o.Ref] = "it is older than the revision, so no later one has created it"
		}
	}
	return spared
}

// isOlder allows for a minute between the clocks of the server and of the run.
func (n *NewObjects) isOlder(live *unstructured.Unstructured, manifest string) bool {
	return live.GetCreationTimestamp().Add(time.Minute).Before(n.since[manifest])
}

// ListUndone returns the new objects of a manifest that stay, and that may change how the cluster behaves. Unused
// settings do nothing, so they don't count.
func (n *NewObjects) ListUndone(p *plan.Plan, manifest string) []object.Ref {
	left := sets.New[object.Ref]()
	for _, l := range p.Leftover {
		left.Insert(l.Ref())
	}
	return slice.Filter(n.byManifest[manifest], func(ref object.Ref) bool {
		isOutsidePlan := isClaim(ref) || kinds.IsDefinition(ref) // Restore keeps them
		stays := left.Has(ref) || (isOutsidePlan && len(p.Omitted) == 0)
		return stays && !isSecret(ref) && ref.GroupKind() != kinds.ConfigMap
	})
}
