package printers

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
)

// side is one version of a field.
type side struct {
	value any
	has   bool
}

func sideOf(m map[string]any, key string) side {
	value, has := m[key]
	return side{value, has}
}

// fieldChange is one changed field of an object.
type fieldChange struct {
	path          steps
	before, after side
	// reordered says that the values are the names of the items of a list.
	reordered bool
	// why is the plan's verdict. It is empty if the plan has none for the field.
	why plan.Difference
}

// fieldChanges compares the two versions of an object, and adds the plan's verdicts. A difference
// of the plan that the versions don't show is a change of its own.
func fieldChanges(o report.Object) []fieldChange {
	var out []fieldChange
	if o.Before != nil && o.After != nil {
		out = walkMaps(nil, o.Before, o.After)
	}
	at, below := map[string][]int{}, map[string][]int{}
	for i, c := range out {
		path := c.path.stable()
		at[path.String()] = append(at[path.String()], i)
		for n := range path {
			below[path[:n].String()] = append(below[path[:n].String()], i)
		}
	}
	for _, d := range o.Differences {
		path := resolve(d.Path, o.Before, o.After)
		related := relatedChanges(out, path, at, below)
		for _, i := range related {
			if urgency(d.Verdict) > urgency(out[i].why.Verdict) {
				out[i].why = d
			}
		}
		if len(related) == 0 {
			out = append(out, fieldChange{path: path, before: side{d.Live, d.HasLive}, after: side{d.Desired, d.HasDesired}, why: d})
		}
	}
	return out
}

// relatedChanges returns the changes that show the difference at a path. at has the changes by
// their stable path, and below by each beginning of it.
func relatedChanges(all []fieldChange, path steps, at, below map[string][]int) []int {
	stable := path.stable()
	here := at[stable.String()]
	if len(stable) == len(path) && len(here) > 0 {
		return here
	}
	out := slices.Concat(here, below[stable.String()])
	for n := range stable {
		for _, i := range at[stable[:n].String()] {
			if !all[i].reordered {
				out = append(out, i)
			}
		}
	}
	return out
}

// urgency decides which verdict a change shows if it has several.
func urgency(v plan.Verdict) int {
	return slices.Index([]plan.Verdict{
		plan.VerdictServer, plan.VerdictRelease, plan.VerdictRemove, plan.VerdictChange, plan.VerdictDrift, plan.VerdictConflict, plan.VerdictImmutable,
	}, v)
}

func walk(path steps, a, b side) []fieldChange {
	mapA, mapB, listA, listB := asMap(a.value), asMap(b.value), asList(a.value), asList(b.value)
	oneSided := a.has != b.has && slices.Contains([]string{"metadata", "labels", "annotations", "data", "env"}, path[len(path)-1].name)
	switch {
	case mapA != nil && mapB != nil, oneSided && len(mapA)+len(mapB) > 0:
		return walkMaps(path, mapA, mapB)
	case listA != nil && listB != nil, oneSided && len(listA)+len(listB) > 0:
		if key := listKey(listA, listB); key != "" {
			return walkByKey(path, listA, listB, key)
		}
		return walkByPosition(path, listA, listB)
	case a.has == b.has && object.Equal(a.value, b.value):
		return nil
	}
	return []fieldChange{{path: path, before: a, after: b}}
}

func walkMaps(path steps, a, b map[string]any) []fieldChange {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	var out []fieldChange
	for _, key := range slices.Compact(keys) {
		out = append(out, walk(path.with(step{name: key}), sideOf(a, key), sideOf(b, key))...)
	}
	return out
}

func walkByKey(path steps, a, b []any, key string) []fieldChange {
	inA, inB := indexBy(a, key), indexBy(b, key)
	var out []fieldChange
	var orderA, orderB []any
	visit := func(name string) {
		out = append(out, walk(path.with(step{name: name, item: true}), sideOf(inA, name).except(key), sideOf(inB, name).except(key))...)
	}
	for _, item := range a {
		if name := itemName(item, key); inB[name] == nil {
			visit(name)
		} else {
			orderA = append(orderA, name)
		}
	}
	for _, item := range b {
		name := itemName(item, key)
		if visit(name); inA[name] != nil {
			orderB = append(orderB, name)
		}
	}
	if !slices.Equal(orderA, orderB) {
		out = append(out, fieldChange{path: path, before: side{orderA, true}, after: side{orderB, true}, reordered: true})
	}
	return out
}

// except returns an item without the key that its path shows.
func (s side) except(key string) side {
	if s.has {
		item := maps.Clone(asMap(s.value))
		delete(item, key)
		s.value = item
	}
	return s
}

// walkByPosition aligns equal items, so that an inserted item is one change.
func walkByPosition(path steps, a, b []any) []fieldChange {
	texts := func(list []any) (out []string) {
		for _, item := range list {
			out = append(out, compactJSON(item))
		}
		return out
	}
	var out []fieldChange
	for _, e := range diffLines(texts(a), texts(b)) {
		if e.a1-e.a0 == e.b1-e.b0 {
			for i := range e.a1 - e.a0 {
				out = append(out, walk(path.with(position(e.b0+i)), side{a[e.a0+i], true}, side{b[e.b0+i], true})...)
			}
			continue
		}
		for i := e.a0; i < e.a1; i++ {
			out = append(out, fieldChange{path: path.with(position(i)), before: side{a[i], true}})
		}
		for i := e.b0; i < e.b1; i++ {
			out = append(out, fieldChange{path: path.with(position(i)), after: side{b[i], true}})
		}
	}
	return out
}

// routine reports whether a change is neither drift nor a conflict, and has no hidden value.
func (c fieldChange) routine() bool {
	return urgency(c.why.Verdict) < urgency(plan.VerdictDrift) &&
		!mask.IsMark(compactJSON([]any{c.before.value, c.after.value}))
}
