package rollback

import (
	"maps"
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

// Reader returns a live object.
type Reader func(object.Ref) Live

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

// passwordSearch compares the passwords of one plan.
type passwordSearch struct {
	plan    *plan.Plan
	planned map[object.Ref]*plan.Object
	read    Reader
}

// KeepPasswords puts today's passwords into the desired objects, or refuses those objects where their place is unclear.
// It reports whether the rollback needs another plan.
func (r *Restoration) KeepPasswords(p *plan.Plan, read Reader) (hasChanged bool) {
	if r.destination.RestoresSecrets {
		return false
	}
	for _, found := range (passwordSearch{plan: p, planned: indexObjects(p), read: read}).findRotations() {
		hasChanged = true
		if !r.keepRotation(found) {
			r.Refused[found.user] = "it would get an earlier password from " + found.returning[0].holder.Brief() +
				", and it is unclear where the current one belongs"
			r.restorable[found.user] = true
		}
	}
	return hasChanged
}

// findRotations looks at each workload with its settings, and at each other written object alone.
func (s passwordSearch) findRotations() (all []rotation) {
	add := func(user object.Ref, before, after []heldPassword) {
		found := rotation{user: user, returning: subtract(after, before), displaced: subtract(before, after)}
		if len(found.returning) > 0 && len(found.displaced) > 0 {
			all = append(all, found)
		}
	}
	isRead := sets.New[object.Ref]()
	for _, o := range s.plan.Objects {
		if !kinds.IsWorkload(o.Ref) || o.IsRemovedFromFiles() || s.after(o.Ref) == nil {
			continue
		}
		isRead.Insert(links.ListTargets(o.Ref, s.after(o.Ref), links.Link.IsContent)...)
		if s.mayGetOthers(o) {
			add(o.Ref, s.listCurrent(o), s.listPasswords(o.Ref, s.after))
		}
	}
	for _, o := range s.plan.Objects {
		if o.Op.Writes() && !o.IsRemovedFromFiles() && !kinds.IsWorkload(o.Ref) && !isRead.Has(o.Ref) {
			add(o.Ref, listOwn(o.Ref, o.Live), listOwn(o.Ref, o.PredictResult()))
		}
	}
	return all
}

// mayGetOthers saves the requests for a workload whose passwords and settings stay.
func (s passwordSearch) mayGetOthers(o *plan.Object) bool {
	before, after := s.before(o.Ref), s.after(o.Ref)
	isWritten := func(source source) bool { return s.planned[source.ref] != nil && s.planned[source.ref].Op.Writes() }
	sources := listSources(o.Ref, after)
	return !slices.Equal(listOwn(o.Ref, before), listOwn(o.Ref, after)) ||
		!slices.Equal(listSources(o.Ref, before), sources) ||
		slices.ContainsFunc(sources, isWritten)
}

// listCurrent returns the passwords of a workload. A missing one may take the place of a departing one.
func (s passwordSearch) listCurrent(o *plan.Object) (all []heldPassword) {
	if o.Live != nil {
		return s.listPasswords(o.Ref, s.before)
	}
	for _, old := range slices.Concat(s.plan.Objects, s.plan.Lingering) {
		if old.IsRemovedFromFiles() && kinds.IsWorkload(old.Ref) && !isJob(old.Ref) && old.Ref.Namespace == o.Ref.Namespace {
			all = append(all, s.listPasswords(old.Ref, s.before)...)
		}
	}
	return all
}

func (s passwordSearch) before(ref object.Ref) map[string]any {
	if o := s.planned[ref]; o != nil {
		return o.ReadCurrent()
	}
	if i := slices.IndexFunc(s.plan.Lingering, func(o *plan.Object) bool { return o.Ref == ref && !o.HasOnlyMetadata() }); i >= 0 {
		return s.plan.Lingering[i].Live
	}
	return s.read(ref).Body
}

func (s passwordSearch) after(ref object.Ref) map[string]any {
	if o := s.planned[ref]; o != nil && o.Op.Writes() {
		return o.PredictResult()
	}
	return s.before(ref)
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
func (s passwordSearch) listPasswords(workload object.Ref, find func(object.Ref) map[string]any) []heldPassword {
	all := listOwn(workload, find(workload))
	for _, from := range listSources(workload, find(workload)) {
		body := find(from.ref)
		if !isSecret(from.ref) {
			all = append(all, listOwn(from.ref, body)...)
			continue
		}
		data := fields.MapAt(object.FoldStringData(body), "data")
		for _, key := range fields.SortedKeys(data) {
			value, _ := object.DecodeBase64(fields.TextAt(data, key)) // the server only stores base64
			if from.key == "" || from.key == key {
				all = append(all, heldPassword{mask.Password{Name: key, Value: string(value)}, from.ref})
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
			return other.Value == p.Value || isInside || isAround
		})
	})
}

// keepRotation changes nothing unless each returning password has exactly one successor. It reports whether it has.
func (r *Restoration) keepRotation(found rotation) bool {
	values := map[object.Ref]map[mask.Password]string{}
	names := map[string]object.Ref{}
	for _, old := range found.returning {
		next, isClear := findSuccessor(old, found)
		switch {
		case !isClear || (!isSecret(old.holder) && r.findObject(old.holder) < 0):
			return false
		case isSecret(old.holder):
			names[old.holder.Name] = next.holder
		case values[old.holder] == nil:
			values[old.holder] = map[mask.Password]string{old.Password: next.Value}
		default:
			values[old.holder][old.Password] = next.Value
		}
	}
	for _, holder := range slices.SortedFunc(maps.Keys(values), object.CompareRefs) {
		r.keepCurrent(holder, mask.ReplacePasswords(r.Objects[r.findObject(holder)].Body, values[holder]))
	}
	for _, name := range fields.SortedKeys(names) {
		body, _ := renameSecret(r.Objects[r.findObject(found.user)].Body, name, names[name].Name).(map[string]any)
		r.keepCurrent(found.user, body)
		r.Kept = append(r.Kept, names[name])
	}
	return true
}

// findSuccessor returns the only displaced password of the same name. A Secret is only followed by one whose name has
// another suffix, and its values never move into plain text.
func findSuccessor(old heldPassword, found rotation) (next heldPassword, isClear bool) {
	cutSuffix := func(ref object.Ref) string { return ref.Name[:max(0, strings.LastIndex(ref.Name, "-"))] }
	isAlike := func(p heldPassword) bool {
		return p.Name == old.Name && isSecret(p.holder) == isSecret(old.holder) &&
			(!isSecret(old.holder) || (cutSuffix(p.holder) != "" && cutSuffix(p.holder) == cutSuffix(old.holder)))
	}
	hasOneValue := func(list []heldPassword) bool {
		return len(list) > 0 && !slices.ContainsFunc(list, func(p heldPassword) bool { return p.Value != list[0].Value })
	}
	successors := slice.Filter(found.displaced, isAlike)
	if !hasOneValue(successors) || !hasOneValue(slice.Filter(found.returning, isAlike)) {
		return heldPassword{}, false
	}
	return successors[0], !isSecret(old.holder) || successors[0].holder != old.holder
}

func (r *Restoration) findObject(ref object.Ref) int {
	return slices.IndexFunc(r.Objects, func(o object.Object) bool { return o.Ref() == ref })
}

// keepCurrent gives a desired object a body with today's passwords.
func (r *Restoration) keepCurrent(ref object.Ref, body map[string]any) {
	r.Objects[r.findObject(ref)].Body = body
	if !slices.Contains(r.listKeptSecrets(), ref) {
		r.secrets = append(r.secrets, IrreversibleChange{ref, "its passwords differ from " + r.destination.Name})
		r.restorable[ref] = true
	}
}

// renameSecret returns a copy of a part of a workload that refers to another Secret.
func renameSecret(value any, from, to string) any {
	switch v := value.(type) {
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, item := range v {
			out[key] = renameSecret(item, from, to)
			isReference := key == "secretKeyRef" || key == "secretRef" || key == "secret"
			for _, field := range []string{"name", "secretName"} {
				if reference := fields.MapAt(out, key); isReference && reference[field] == from {
					reference[field] = to
				}
			}
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			out[i] = renameSecret(item, from, to)
		}
		return out
	}
	return value
}
