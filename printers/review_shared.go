package printers

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

const (
	// leastSharing is the minimum number of objects for showing an equal change only once.
	leastSharing = 3
	// mostSharersNamed is the maximum number of objects that a shared change lists by name.
	mostSharersNamed = 6
)

// signature is equal for equal items. It is empty if an item can't be shared.
func (it item) signature() string {
	if !it.shareable {
		return ""
	}
	c := it.change
	return compactJSON([]any{c.path.String(), it.label, it.remark.Text, c.before.has, c.before.value, c.after.has, c.after.value})
}

// share moves the items that many objects have into entries of their own. An update without other
// items has no entry then.
func share(all []entry) []entry {
	sharers := map[string][]int{}
	for i, e := range all {
		for _, it := range e.items {
			if s := it.signature(); s != "" && !slices.Contains(sharers[s], i) {
				sharers[s] = append(sharers[s], i)
			}
		}
	}
	var out []entry
	var groups []sharing
	for i, e := range all {
		var own []item
		for _, it := range e.items {
			switch who := sharers[it.signature()]; {
			case len(who) < leastSharing:
				own = append(own, it)
			case who[0] == i:
				groups = joinSharing(groups, who, it)
			}
		}
		if moved := fieldsIn(e.items) - fieldsIn(own); moved > 0 {
			if own == nil {
				continue
			}
			e.facts = slices.Insert(slices.Clone(e.facts), 1, piece{Text: fmt.Sprintf(" (%d shared)", moved)})
		}
		e.items = own
		out = append(out, e)
	}
	for _, g := range groups {
		out = append(out, g.entry(all))
	}
	return out
}

// fieldsIn counts the items that aren't remarks.
func fieldsIn(items []item) int {
	return len(slices.DeleteFunc(slices.Clone(items), func(it item) bool { return it.label == "" }))
}

// sharing has the items that the same objects share.
type sharing struct {
	who   []int
	items []item
}

func joinSharing(groups []sharing, who []int, it item) []sharing {
	i := slices.IndexFunc(groups, func(g sharing) bool { return slices.Equal(g.who, who) })
	if i < 0 {
		return append(groups, sharing{who, []item{it}})
	}
	groups[i].items = append(groups[i].items, it)
	return groups
}

func (g sharing) entry(all []entry) entry {
	what := "Note on"
	if n := fieldsIn(g.items); n > 0 {
		what = "The same " + strings.TrimPrefix(wording.Count(n, "change"), "1 ") + " in"
	}
	var objects []report.Object
	restarted := 0
	for _, i := range g.who {
		o := all[i].object
		objects = append(objects, o)
		if slices.ContainsFunc(g.items, func(it item) bool { return it.change.restartsPods(o) }) {
			restarted++
		}
	}
	facts := describeSharers(objects)
	if restarted > 0 {
		facts = fmt.Sprintf("restarts the Pods of %d; %s", restarted, facts)
	}
	title := fmt.Sprintf("%s %d objects", what, len(objects))
	return entry{title: as(styleName, title), facts: unstyled(cleanCell(facts)), attention: attentionShared, items: g.items}
}

// describeSharers names a few objects, and counts the most frequent kinds of many.
func describeSharers(objects []report.Object) string {
	names := map[string][]string{}
	for _, o := range objects {
		names[o.Kind] = append(names[o.Kind], strings.TrimPrefix(o.Namespace+"/"+o.Name, "/"))
	}
	kinds := slices.SortedFunc(maps.Keys(names), func(a, b string) int { return cmp.Or(len(names[b])-len(names[a]), cmp.Compare(a, b)) })
	var parts []string
	rest := len(objects)
	if rest <= mostSharersNamed {
		for _, kind := range kinds {
			parts = append(parts, kind+" "+strings.Join(names[kind], ", "))
		}
		return strings.Join(parts, "; ")
	}
	for _, kind := range kinds[:min(len(kinds), 2)] {
		parts, rest = append(parts, fmt.Sprintf("%d %s", len(names[kind]), kind)), rest-len(names[kind])
	}
	if rest > 0 {
		parts = append(parts, wording.Count(rest, "other"))
	}
	return strings.Join(parts, ", ") + "; --view text lists them"
}
