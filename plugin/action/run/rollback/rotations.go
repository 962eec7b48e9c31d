package rollback

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// The hashes of a revision only show a rotation within one field. A password may also have been rotated in a file, in a
// Secret with another name, or while it moved. So a rollback compares all passwords that Pods get, before and after it.

// heldPassword is a password with the object that has it.
type heldPassword struct {
	mask.Password
	holder object.Ref
}

// rotation has the passwords that a user would get back, and those that it would lose for them.
type rotation struct {
	user                 object.Ref
	returning, displaced []heldPassword
}

// findRotations looks at each workload with its settings, and at each other written object alone.
func (v versions) findRotations() (all []rotation) {
	add := func(user object.Ref, before, after []heldPassword) {
		found := rotation{user: user, returning: subtract(after, before), displaced: subtract(before, after)}
		if len(found.returning) > 0 && len(found.displaced) > 0 {
			all = append(all, found)
		}
	}
	isRead := sets.New[object.Ref]()
	for _, o := range v.plan.Objects {
		if !kinds.IsWorkload(o.Ref) || o.IsRemovedFromFiles() || v.after(o.Ref) == nil {
			continue
		}
		if o.Live != nil {
			isRead.Insert(links.ListTargets(o.Ref, v.after(o.Ref), links.Link.IsContent)...)
		}
		if v.mayGetOthers(o) {
			add(o.Ref, v.listCurrent(o), v.listPasswords(o.Ref, v.after))
		}
	}
	for _, o := range v.plan.Objects {
		if o.Op.Writes() && !o.IsRemovedFromFiles() && !kinds.IsWorkload(o.Ref) && !isRead.Has(o.Ref) {
			add(o.Ref, listOwn(o.Ref, o.Live), listOwn(o.Ref, o.PredictResult()))
		}
	}
	return all
}

// mayGetOthers saves the requests for a workload whose passwords and settings stay.
func (v versions) mayGetOthers(o *plan.Object) bool {
	before := v.before(o.Ref)
	after := v.after(o.Ref)
	isWritten := func(source source) bool { return v.planned[source.ref] != nil && v.planned[source.ref].Op.Writes() }
	sources := listSources(o.Ref, after)
	return !slices.Equal(listOwn(o.Ref, before), listOwn(o.Ref, after)) ||
		!slices.Equal(listSources(o.Ref, before), sources) ||
		slices.ContainsFunc(sources, isWritten)
}

// listCurrent returns the passwords of a workload. A missing one may take the place of a departing one.
func (v versions) listCurrent(o *plan.Object) (all []heldPassword) {
	if o.Live != nil {
		return v.listPasswords(o.Ref, v.before)
	}
	for _, old := range slices.Concat(v.plan.Objects, v.plan.Lingering) {
		if old.IsRemovedFromFiles() && kinds.IsWorkload(old.Ref) && !isJob(old.Ref) && old.Ref.Namespace == o.Ref.Namespace {
			all = append(all, v.listPasswords(old.Ref, v.before)...)
		}
	}
	return all
}

// source is a key of a ConfigMap or a Secret that Pods read. An empty key stands for all.
type source struct {
	ref object.Ref
	key string
}

func listSources(ref object.Ref, body map[string]any) (all []source) {
	for _, l := range slice.Filter(links.Find(ref, body), links.Link.IsContent) {
		if len(l.Keys) == 0 {
			all = append(all, source{ref: l.Target})
		}
		for _, key := range l.Keys {
			all = append(all, source{l.Target, key})
		}
	}
	return all
}

// listPasswords returns those of a workload and its settings. find returns one version of each object.
func (v versions) listPasswords(workload object.Ref, find func(object.Ref) map[string]any) []heldPassword {
	all := listOwn(workload, find(workload))
	for _, from := range listSources(workload, find(workload)) {
		body := find(from.ref)
		if !isSecret(from.ref) {
			all = append(all, listOwn(from.ref, body)...)
			continue
		}
		body = object.FoldStringData(body)
		for _, key := range fields.SortedKeys(fields.MapAt(body, "data")) {
			if from.key == "" || from.key == key {
				all = append(all, heldPassword{mask.Password{Name: key, Value: readSecretValue(body, key)}, from.ref})
			}
		}
	}
	return all
}

func listOwn(ref object.Ref, body map[string]any) (all []heldPassword) {
	for _, p := range mask.ListPasswords(compare.WithoutHistory(compare.WithoutStatus(body))) {
		all = append(all, heldPassword{p, ref})
	}
	return all
}

// subtract returns the passwords whose values the others lack. A Secret may have a password within a URL or a file.
func subtract(passwords, others []heldPassword) []heldPassword {
	return slice.Reject(passwords, func(p heldPassword) bool {
		return slices.ContainsFunc(others, func(other heldPassword) bool {
			isInside := isSecret(other.holder) && !isSecret(p.holder) && strings.Contains(other.Value, p.Value)
			isAround := isSecret(p.holder) && !isSecret(other.holder) && strings.Contains(p.Value, other.Value)
			isSameFile := other.Name == p.Name && mask.DiffersOnlyInSettings(other.Value, p.Value)
			return other.Value == p.Value || isInside || isAround || isSameFile
		})
	})
}
