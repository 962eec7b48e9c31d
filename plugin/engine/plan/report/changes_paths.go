package report

import (
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// pathNamer converts the path of a difference to the path of a change.
type pathNamer struct {
	finder fields.Finder
	// lists has the pairs of lists by their first items.
	lists map[[2]*any]namedLists
}

// namedLists has the items of two versions of a list by the value of their key.
type namedLists struct {
	key  string
	a, b map[string]any
}

func (n *pathNamer) name(at fieldpath.Path, a, b any) Path {
	var out Path
	for _, e := range at {
		var s Step
		if e.FieldName != nil {
			s.Name = *e.FieldName
			a = asMap(a)[*e.FieldName]
			b = asMap(b)[*e.FieldName]
		} else {
			s, a, b = n.nameItem(e, asList(a), asList(b))
		}
		out = append(out, s)
	}
	return out
}

// nameItem finds an item in two versions of a list.
func (n *pathNamer) nameItem(e fieldpath.PathElement, a, b []any) (s Step, inA, inB any) {
	lists := n.index(a, b)
	for _, list := range [][]any{a, b} {
		i := n.finder.IndexOf(list, e)
		if i < 0 {
			continue
		}
		name := itemName(list[i], lists.key)
		// A list without keys in its schema is compared by position, which may pair different items.
		if lists.key == "" || (e.Index != nil && (i >= min(len(a), len(b)) || name != itemName(b[i], lists.key))) {
			return position(i), list[i], nil
		}
		return Step{Name: name, IsItem: true}, lists.a[name], lists.b[name]
	}
	text := e.String()
	return Step{Name: text[1 : len(text)-1], IsItem: true}, nil, nil
}

func (n *pathNamer) index(a, b []any) namedLists {
	var id [2]*any
	for i, list := range [][]any{a, b} {
		if len(list) > 0 {
			id[i] = &list[0]
		}
	}
	lists, known := n.lists[id]
	if !known {
		lists.key = findItemKey(a, b)
		lists.a = indexBy(a, lists.key)
		lists.b = indexBy(b, lists.key)
		n.lists[id] = lists
	}
	return lists
}
