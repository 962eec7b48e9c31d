package plan

import (
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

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
	case o.Send == nil: // files are compared with files
		return o.Diff.After
	case o.Op == OpAdopt: // the request lacks the fields of other managers, such as the replicas of an autoscaler
		return o.Live
	case o.Op != OpUpdate:
		return o.Send
	case o.Diff.FullAfter != nil:
		return o.Diff.FullAfter
	}
	return predictUpdate(o)
}

// predictUpdate returns the result of an update that had no dry run. A list with a difference
// becomes the desired list.
func predictUpdate(o *Object) map[string]any {
	var edits []fields.Edit
	for _, d := range o.Differences {
		at := d.At
		i := slices.IndexFunc(at, func(e fieldpath.PathElement) bool { return e.FieldName == nil })
		if i >= 0 {
			at = at[:i]
		}
		if d.Verdict != VerdictRelease {
			edits = append(edits, fields.Edit{Path: at, To: fields.Lookup(o.Send, at)})
		}
	}
	return fields.Apply(o.Live, edits)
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
	for _, d := range o.Dependents {
		if d.Ref().GroupKind() == kinds.PersistentVolumeClaim {
			claims = append(claims, d.Ref())
		}
	}
	return append(claims, listScaledClaims(o)...)
}

// NameLostClaims returns the names of ListLostClaims.
func (o *Object) NameLostClaims() (names []string) {
	for _, claim := range o.ListLostClaims() {
		names = append(names, claim.Name)
	}
	return names
}

func listScaledClaims(o *Object) (claims []object.Ref) {
	prefixes := kinds.ListClaimPrefixes(o.Live)
	if len(prefixes) == 0 {
		return nil
	}
	after := o.PredictResult()
	if !kinds.DeletesClaims(after, "whenScaled") {
		return nil
	}
	dropped := sets.List(sets.New(kinds.ListOrdinals(o.Live)...).Delete(kinds.ListOrdinals(after)...))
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
