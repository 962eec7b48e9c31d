package review

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const (
	// leastSharing is the minimum number of objects for showing an equal change only once.
	leastSharing = 3
	// maxSharerNames is the maximum number of objects that a shared change lists by name.
	maxSharerNames = 6
)

// signature is equal for equal items. It is empty if an item can't be shared.
func (it item) signature() string {
	if !it.shareable {
		return ""
	}
	c := it.change
	return printers.CompactJSON([]any{formatPath(c.Path), it.label, it.brief.String(), it.remark.Text, c.Before.OK, c.Before.V, c.After.OK, c.After.V})
}

// share moves the items that many objects have into entries of their own. An update without other
// items has no entry then, unless that names the event of a hook or the strategy Recreate.
func (o layout) share(all []entry) []entry {
	sharers := map[string][]int{}
	for i, e := range all {
		for _, it := range e.items {
			s := it.signature()
			if s != "" && (sharers[s] == nil || sharers[s][len(sharers[s])-1] != i) {
				sharers[s] = append(sharers[s], i)
			}
		}
	}
	var out []entry
	groups := sharings{bySignature: map[string]*sharing{}}
	for i, e := range all {
		var own []item
		for _, it := range e.items {
			signature := it.signature()
			if len(sharers[signature]) < leastSharing {
				own = append(own, it)
			} else {
				groups.add(i, it, signature, sharers[signature])
			}
		}
		moved := fieldsIn(e.items) - fieldsIn(own)
		if moved > 0 {
			if own == nil && len(e.object.HookEvents) == 0 && !e.isRecreate {
				continue
			}
			e.facts = slices.Insert(slices.Clone(e.facts), 1, piece{Text: fmt.Sprintf(" (%d listed with other objects)", moved)})
		}
		e.items = own
		out = append(out, e)
	}
	for _, g := range groups.all {
		out = append(out, g.entry(all, o))
	}
	return out
}

// fieldsIn counts the changed fields that items show.
func fieldsIn(items []item) (n int) {
	for _, it := range items {
		if it.label != "" {
			n += max(it.folds, 1)
		}
	}
	return n
}

// sharing has the items that the same objects share.
type sharing struct {
	who   []int
	items []item
	// restarted has the objects whose Pods one of the items restarts.
	restarted map[int]bool
}

// sharings has the shared items, grouped by the objects that share them.
type sharings struct {
	all         []*sharing
	bySignature map[string]*sharing
}

// add adds an item of the entry i. who are all entries that have it. The first one is shown.
func (s *sharings) add(i int, it item, signature string, who []int) {
	if who[0] == i {
		at := slices.IndexFunc(s.all, func(g *sharing) bool { return slices.Equal(g.who, who) })
		if at < 0 {
			at = len(s.all)
			s.all = append(s.all, &sharing{who: who, restarted: map[int]bool{}})
		}
		s.bySignature[signature] = s.all[at]
		s.all[at].items = append(s.all[at].items, it)
	}
	if it.change.Difference.RestartsPods {
		s.bySignature[signature].restarted[i] = true
	}
}

func (g sharing) entry(all []entry, o layout) entry {
	what := "Note on"
	n := fieldsIn(g.items)
	if n > 0 {
		what = "The same " + strings.TrimPrefix(wording.Count(n, "change"), "1 ") + " in"
	}
	var objects []object.Ref
	for _, i := range g.who {
		r := all[i].object
		ref := printers.NewRef(r.APIVersion, r.Kind, r.Namespace, r.Name)
		objects = append(objects, o.Names.ShortenRef(ref))
	}
	facts := describeSharers(objects, o.fullView)
	if len(g.restarted) > 0 {
		facts = fmt.Sprintf("restarts %s of %s; %s", g.countPods(all), wording.Count(len(g.restarted), "workload"), facts)
	}
	title := fmt.Sprintf("%s %d objects", what, len(objects))
	return entry{
		title:     as(styleName, title),
		facts:     unstyled(printers.CleanCell(facts)),
		attention: attentionShared,
		items:     g.items,
	}
}

// countPods sums up the restarts, since an object whose changes are all shared has no line of its own.
func (g sharing) countPods(all []entry) string {
	sum := 0
	for i := range g.restarted {
		if all[i].restartedPods == 0 {
			return "the Pods"
		}
		sum += all[i].restartedPods
	}
	return "the " + wording.Count(sum, "Pod")
}

// describeSharers names a few objects, and counts the most frequent kinds of many.
func describeSharers(objects []object.Ref, fullView string) string {
	names := map[string][]string{}
	for _, r := range objects {
		kind := r.GroupKind().String()
		name := r.Name
		if r.Namespace != "" {
			name = r.Namespace + "/" + name
		}
		names[kind] = append(names[kind], name)
	}
	kinds := slices.SortedFunc(maps.Keys(names), func(a, b string) int {
		return cmp.Or(len(names[b])-len(names[a]), cmp.Compare(a, b))
	})
	var parts []string
	rest := len(objects)
	if rest <= maxSharerNames {
		for _, kind := range kinds {
			parts = append(parts, kind+" "+strings.Join(names[kind], ", "))
		}
		return strings.Join(parts, "; ")
	}
	for _, kind := range kinds[:min(len(kinds), 2)] {
		parts = append(parts, countKind(len(names[kind]), kind))
		rest = rest - len(names[kind])
	}
	if rest > 0 {
		parts = append(parts, wording.Count(rest, "other"))
	}
	return strings.Join(parts, ", ") + " (" + fullView + " lists them)"
}

// countKind returns a text such as "10 Deployments". A kind such as Ingress, or one with its group, has no simple plural.
func countKind(n int, kind string) string {
	if n > 1 && (strings.HasSuffix(kind, "s") || strings.Contains(kind, ".")) {
		return fmt.Sprintf("%d %s objects", n, kind)
	}
	return wording.Count(n, kind)
}
