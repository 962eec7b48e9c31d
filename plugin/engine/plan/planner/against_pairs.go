package planner

import (
	"cmp"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// Pairs maps objects of the base to the desired objects with another identity that they are compared with.
type Pairs map[object.Ref]object.Ref

// PairAcrossNamespaces pairs objects that only differ in their namespace, and then their Namespaces.
// desired and base have the manifest of each object. Objects with several candidates stay unpaired,
// unless their manifests or the other pairs decide.
func PairAcrossNamespaces(desired, base map[object.Ref]string) Pairs {
	p := pairer{pairs: Pairs{}, desired: maps.Clone(desired), base: maps.Clone(base)}
	for ref := range base {
		p.add(ref, ref)
	}
	p.addUnique(func(string) string { return "" })
	p.addUnique(func(manifest string) string { return manifest })
	for _, move := range p.pairs.listNamespaces() {
		p.add(object.Ref{Kind: "Namespace", Name: move[0]}, object.Ref{Kind: "Namespace", Name: move[1]})
		for from := range p.base {
			to := from
			if from.Namespace == move[0] {
				to.Namespace = move[1]
				p.add(from, to)
			}
		}
	}
	p.addUnique(func(string) string { return "" }) // some objects have only one candidate now
	return p.pairs
}

// pairer has the pairs, and the objects that are still unpaired.
type pairer struct {
	pairs         Pairs
	desired, base map[object.Ref]string
}

// add pairs two objects if both exist and are unpaired.
func (p pairer) add(from, to object.Ref) {
	_, hasFrom := p.base[from]
	_, hasTo := p.desired[to]
	if !hasFrom || !hasTo {
		return
	}
	delete(p.base, from)
	delete(p.desired, to)
	if from != to {
		p.pairs[from] = to
	}
}

// addUnique pairs the objects whose kind and name occur once on each side, within a scope. The hash in
// the name of a generated ConfigMap or Secret doesn't count.
func (p pairer) addUnique(scope func(manifest string) string) {
	group := func(objects map[object.Ref]string) map[object.Ref][]object.Ref {
		groups := map[object.Ref][]object.Ref{}
		for ref, manifest := range objects {
			key := ref
			if isConfig(ref) && hasHash(ref) {
				key = withoutSuffix(ref)
			}
			key.Namespace = scope(manifest)
			groups[key] = append(groups[key], ref)
		}
		return groups
	}
	candidates := group(p.desired)
	for key, from := range group(p.base) {
		to := candidates[key]
		if len(from) == 1 && len(to) == 1 && from[0].Namespace != to[0].Namespace {
			p.add(from[0], to[0])
		}
	}
}

// listNamespaces returns the distinct pairs of a base and a desired namespace, sorted.
func (p Pairs) listNamespaces() [][2]string {
	var all [][2]string
	for from, to := range p {
		if from.Namespace != to.Namespace {
			all = append(all, [2]string{from.Namespace, to.Namespace})
		}
	}
	slices.SortFunc(all, func(a, b [2]string) int { return slices.Compare(a[:], b[:]) })
	return slices.Compact(all)
}

// DescribeNamespaces returns a text such as "staging with prod" for each pair of namespaces.
func (p Pairs) DescribeNamespaces() []string {
	var all []string
	for _, move := range p.listNamespaces() {
		all = append(all, cmp.Or(move[0], "(none)")+" with "+cmp.Or(move[1], "(none)"))
	}
	return all
}

// Rename gives the objects of the base the identities of their desired objects.
func (p Pairs) Rename(base []object.Object) []object.Object {
	out := slices.Clone(base)
	namespace := fields.Path([]string{"metadata", "namespace"})
	for i, o := range base {
		to, isPaired := p[o.Ref()]
		if !isPaired {
			continue
		}
		out[i].Body = fields.Remove(fields.Set(o.Body, fields.Path([]string{"metadata", "name"}), to.Name), namespace)
		if to.Namespace != "" {
			out[i].Body = fields.Set(out[i].Body, namespace, to.Namespace)
		}
	}
	return out
}

// resolve returns the identity under which an object of the base is compared.
func (p Pairs) resolve(ref object.Ref) object.Ref { return cmp.Or(p[ref], ref) }
