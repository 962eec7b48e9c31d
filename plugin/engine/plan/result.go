package plan

import (
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// ReadCurrent returns the object as it is before the run, or nil if it doesn't exist. An unchanged object
// whose metadata proved that has its desired body.
func (o *Object) ReadCurrent() map[string]any {
	if o.Live != nil && o.Op == OpNone && o.HasOnlyMetadata() && !o.IsRemovedFromFiles() {
		return o.Desired.Body
	}
	return o.Live
}

// PredictResult returns the object as it will be after its operation, or nil for a deletion.
func (o *Object) PredictResult() map[string]any {
	switch {
	case o.Op == OpDelete:
		return nil
	case o.Request.Send == nil: // files are compared with files
		return o.Diff.After
	case o.Op == OpAdopt: // the request lacks the fields of other managers, such as the replicas of an autoscaler
		return o.Live
	case o.Op != OpUpdate:
		return o.Request.Send
	case o.Diff.FullAfter != nil:
		return o.Diff.FullAfter
	}
	return predictUpdate(o)
}

// predictUpdate returns the result of an update that had no dry run. A list without keys becomes the desired list
// if it has a difference. A list with keys keeps the items of other managers, and gets the new ones at its end.
func predictUpdate(o *Object) map[string]any {
	var finder fields.Finder
	var edits []fields.Edit
	newItems := map[string][]any{}
	var grownLists []fieldpath.Path
	for _, d := range o.Differences {
		at := d.At
		i := slices.IndexFunc(at, isUnkeyedItem)
		if i >= 0 {
			at = at[:i]
		}
		desired := finder.Lookup(o.Request.Send, at)
		switch {
		case d.Verdict == VerdictRelease:
		case compare.IsItem(at) && desired.OK && !finder.Lookup(o.Live, at).OK:
			list := at[:len(at)-1]
			if newItems[list.String()] == nil {
				grownLists = append(grownLists, list)
			}
			newItems[list.String()] = append(newItems[list.String()], desired.V)
		default:
			edits = append(edits, fields.Edit{Path: at, To: desired})
		}
	}
	result := fields.Apply(o.Live, edits)
	for _, list := range grownLists {
		items, _ := fields.Lookup(result, list).V.([]any)
		result = fields.Set(result, list, slices.Concat(items, newItems[list.String()]))
	}
	return result
}

// ListLostClaims returns the claims that an operation deletes: the object itself, its dependents, and the
// claims of the Pods that a StatefulSet gives up.
func (o *Object) ListLostClaims() (claims []object.Ref) {
	if !o.Op.Writes() {
		return nil
	}
	if o.Ref.GroupKind() == kinds.PersistentVolumeClaim && (o.Op == OpDelete || o.Op == OpReplace) {
		claims = append(claims, o.Ref)
	}
	for _, d := range o.Loss.Dependents {
		if d.Ref().GroupKind() == kinds.PersistentVolumeClaim {
			claims = append(claims, d.Ref())
		}
	}
	return append(claims, o.ListScaledClaims()...)
}

// NameLostClaims returns the names of ListLostClaims.
func (o *Object) NameLostClaims() (names []string) {
	for _, claim := range o.ListLostClaims() {
		names = append(names, claim.Name)
	}
	return names
}

// ListScaledClaims returns the claims that a StatefulSet with "whenScaled: Delete" loses with its Pods.
func (o *Object) ListScaledClaims() (claims []object.Ref) {
	prefixes := kinds.ListClaimPrefixes(o.Live)
	if len(prefixes) == 0 || !o.Op.Writes() {
		return nil
	}
	after := o.PredictResult()
	if !kinds.DeletesClaims(after, "whenScaled") {
		return nil
	}
	dropped := sets.List(sets.New(listOrdinalsWithClaims(o.Live)...).Delete(kinds.ListOrdinals(after)...))
	for _, prefix := range prefixes {
		for _, ordinal := range dropped {
			claims = append(claims, object.Ref{
				Kind:      kinds.PersistentVolumeClaim.Kind,
				Namespace: o.Ref.Namespace,
				Name:      prefix + strconv.Itoa(ordinal),
			})
		}
	}
	return claims
}

// listOrdinalsWithClaims includes the Pods that an earlier scale-down hasn't ended yet. If the policy becomes Delete
// before they end, Kubernetes deletes their claims too.
func listOrdinalsWithClaims(statefulSet map[string]any) []int {
	ordinals := kinds.ListOrdinals(statefulSet)
	running, _ := object.Field(statefulSet, "status", "replicas").(int64)
	if int(running) <= len(ordinals) || kinds.DeletesClaims(statefulSet, "whenScaled") {
		return ordinals
	}
	return kinds.ListOrdinals(fields.Set(statefulSet, fieldpath.MakePathOrDie("spec", "replicas"), running))
}
