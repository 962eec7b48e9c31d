package planner

import (
	"context"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// pairPredecessors compares each generated ConfigMap and Secret with the one that had its place
// before, and finds the drift that is lost with that one. Other new objects may get a similar one. It changes no operation.
func pairPredecessors(ctx context.Context, d *Draft) {
	var removed []*plan.Object
	for _, e := range d.removed {
		if isConfig(e.ref) && d.live[e.ref] != nil && e.movedTo == "" {
			removed = append(removed, newDeletion(d, e))
		}
	}
	refs := findPredecessors(d.Plan.Objects, removed)
	for _, s := range d.subjects {
		ref, found := refs[s.Object]
		if !found {
			continue
		}
		live := d.live[ref]
		if live == nil { // no record lists it, for example without --manifest
			var err error
			live, err = getOne(ctx, d.planner.Cluster, s.Mapping, ref)
			if err != nil {
				s.AddFinding(plan.NotChecked(plan.TypeComparison, "not compared with %s: %s", ref.Name, s.Scrub(err.Error())))
			}
		}
		if live != nil {
			entry, _ := d.findInput(s.Manifest).findEntry(ref)
			setPredecessor(s.Object, &plan.Object{
				Ref:     ref,
				Live:    live.Object,
				Masking: newMasking(d.planner, entry),
			}, entry.LastApplied())
			s.Predecessor.Differences = findLostEdits(s, entry, live.Object)
		}
	}
	pairSimilar(d)
}

// findPredecessors returns the predecessor of each desired ConfigMap and Secret that has one. A
// reference that changes to the object names it. Without such a reference, the predecessor is the
// newest removed object whose name differs only in the hash.
func findPredecessors(desired, removed []*plan.Object) map[*plan.Object]object.Ref {
	configs := map[object.Ref]*plan.Object{}
	families := map[object.Ref]int{}
	for _, o := range desired {
		if isConfig(o.Ref) {
			configs[o.Ref] = o
			families[withoutSuffix(o.Ref)]++
		}
	}
	out := map[*plan.Object]object.Ref{}
	renames := findRenamedReferences(desired, configs)
	isRemoved := map[object.Ref]bool{}
	newest := map[object.Ref]*plan.Object{}
	for _, o := range removed {
		isRemoved[o.Ref] = true
		family := withoutSuffix(o.Ref)
		if hasHash(o.Ref) && (newest[family] == nil || isNewer(o, newest[family])) {
			newest[family] = o
		}
	}
	for ref, o := range configs {
		old, isReferenced := renames[ref]
		family := withoutSuffix(ref)
		last := newest[family]
		isNew := o.IsFirstCreation()
		hasPredecessor := last != nil && last.Manifest == o.Manifest
		switch {
		case o.Predecessor != nil || o.Op == plan.OpError:
		case isReferenced && (isRemoved[old] || hasHash(old)):
			out[o] = old
		case isNew && hasHash(ref) && families[family] == 1 && hasPredecessor:
			out[o] = last.Ref
		}
	}
	return out
}

// findRenamedReferences maps ConfigMaps and Secrets to the similar name that a changed object of another kind has
// in their place now. The object with that name isn't desired.
func findRenamedReferences(desired []*plan.Object, configs map[object.Ref]*plan.Object) map[object.Ref]object.Ref {
	out := map[object.Ref]object.Ref{}
	for _, o := range desired {
		if len(configs) == 0 || o.Ref.Namespace == "" || isConfig(o.Ref) || len(o.Differences) == 0 {
			continue
		}
		for _, c := range (report.Object{Before: o.Diff.Before, After: o.Diff.After}).Changes() {
			before, after, isText := c.Texts()
			for _, kind := range []string{"ConfigMap", "Secret"} {
				old := object.Ref{Kind: kind, Namespace: o.Ref.Namespace, Name: before}
				next := object.Ref{Kind: kind, Namespace: o.Ref.Namespace, Name: after}
				if isText && configs[next] != nil && configs[old] == nil && isSameFamily(old, next) {
					out[next] = old
				}
			}
		}
	}
	return out
}

func isConfig(ref object.Ref) bool {
	return ref.GroupKind() == kinds.ConfigMap || ref.GroupKind() == kinds.Secret
}

// hashSuffix matches the hash of kustomize, or a hexadecimal one.
var hashSuffix = regexp.MustCompile(`-([2456789bcdfghkmt]{10}|[0-9a-f]{6,64})$`)

func hasHash(ref object.Ref) bool { return hashSuffix.MatchString(ref.Name) }

func withoutSuffix(ref object.Ref) object.Ref {
	at := strings.LastIndex(ref.Name, "-")
	if at > 0 {
		ref.Name = ref.Name[:at]
	}
	return ref
}

// isSameFamily reports whether two names differ only in their last part, which one of them may lack.
func isSameFamily(a, b object.Ref) bool {
	return withoutSuffix(a) == withoutSuffix(b) || withoutSuffix(a) == b || a == withoutSuffix(b)
}

func isNewer(a, b *plan.Object) bool {
	first := (&unstructured.Unstructured{Object: a.Live}).GetCreationTimestamp()
	second := (&unstructured.Unstructured{Object: b.Live}).GetCreationTimestamp()
	if !first.Equal(&second) {
		return second.Before(&first)
	}
	// Times have no fractions of a second.
	return len(a.ResourceVersion) > len(b.ResourceVersion) ||
		(len(a.ResourceVersion) == len(b.ResourceVersion) && a.ResourceVersion > b.ResourceVersion)
}

// setPredecessor compares an object with its predecessor. applied is the last apply of the
// predecessor, or nil. It compares all keys, but only those labels and annotations that were in the files.
func setPredecessor(o, old *plan.Object, applied map[string]any) {
	live := withName(compare.Normalize(old.Live), o.Ref.Name)
	desired := compare.NormalizeApplied(o.Desired.Body)
	if applied != nil {
		applied = compare.NormalizeApplied(applied)
	}
	compared := fields.Copy(desired)
	if applied != nil {
		compared["metadata"] = applied["metadata"]
	}
	var addedByHand []object.Path
	for _, field := range []string{"data", "binaryData"} {
		keys := fields.MapAt(live, field)
		if keys != nil {
			compared[field] = keys
		}
		for key := range keys {
			if applied != nil && !fields.Get(fields.MapAt(applied, field), key).OK {
				addedByHand = append(addedByHand, object.Path{field, key})
			}
		}
	}
	old.Masking.Recorded = append(old.Masking.Recorded, mask.HidePaths(old.Ref, addedByHand)...)
	old.Diff.Before, old.Diff.After = compare.Sides(live, desired, desired, compared, nil, false)
	o.Predecessor = old
}
