package review

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const (
	// maxNewPermissions limits the rows of a new role, since a first installation has many.
	maxNewPermissions = 8
	// maxSpecRows is the largest spec that a new object shows, in rows of markdownColumns.
	maxSpecRows = 5
	// maxWholeLines and maxWholeBytes limit the YAML of a new object that a pipe gets whole.
	maxWholeLines = 25
	maxWholeBytes = 2000
)

// describeContent compares a new object with a similar one, or else shows what it contains.
func (o layout) describeContent(e *entry) {
	r := e.object
	if r.Similar != nil {
		o.compareWithSimilar(e)
	}
	if !r.Missing {
		e.addFact(styleBad, describeFacts(r.ListHostAccess()))
	}
	if r.Similar != nil {
		return
	}
	if o.showsWhole(r) {
		o.addWhole(e)
		return
	}
	o.addPermissions(e)
	if r.IsAddition {
		o.addSpec(e)
	}
	if o.wantsWhole(r) && o.fullView != "" {
		e.addFact(styleNote, o.fullView+" shows it")
	}
}

// wantsWhole reports whether the reader can't ask for the content of a new object.
func (o layout) wantsWhole(r report.Object) bool {
	return o.ShowsNewWhole && r.IsAddition && !r.IsDefinition() && r.Predecessor == nil
}

func (o layout) showsWhole(r report.Object) bool {
	if !o.wantsWhole(r) {
		return false
	}
	return len(printers.CompactJSON(r.After)) <= maxWholeBytes && len(valueLines(fields.Some(r.After))) <= maxWholeLines
}

// addWhole shows all fields of a new object, except those of its title.
func (o layout) addWhole(e *entry) {
	r := e.object.SinceEmpty()
	items, _ := o.describeChanges(r, r.Changes())
	for i := range items {
		items[i].isSpec = true
		items[i].isRisky = false
	}
	e.items = append(e.items, items...)
}

func (o layout) compareWithSimilar(e *entry) {
	r := e.object.SinceSimilar()
	all := r.Changes()
	changes := slice.Reject(all, r.FollowsName)
	name := printers.CleanCell(r.Similar.Name)
	switch {
	case r.Similar.IsDeleted:
		e.title = o.newTitle(printers.MarkForOp(plan.OpReplace), r)
		e.attention = attentionLoss
		e.addFact(styleReplace, "renamed from "+name+": deleted and created")
	case len(changes) == 0:
		e.addFact("", "same content as "+name+", which is left over")
	default:
		e.addFact("", "compared with "+name+", which is left over")
		e.attention = attentionChange
	}
	if r.Similar.IsDeleted && len(changes) == 0 {
		e.addFact("", describeSameContent(e.ref()))
	}
	e.addFact("", describeFollowers(slice.Filter(all, r.FollowsName)))
	o.addChanges(e, r, changes)
}

// describeSameContent doesn't let a reader think that data moves to the new name.
func describeSameContent(ref object.Ref) string {
	if plan.HoldsData(ref.GroupKind()) {
		return "same spec, but no data moves"
	}
	return "same content"
}

// joinRenamed returns the deletions that the entry of a new name tells. One with rows of its own keeps its entry.
func joinRenamed(entries []*entry) map[*entry]bool {
	isRenamed := map[object.Ref]bool{}
	for _, e := range entries {
		if similar := e.object.Similar; similar != nil && similar.IsDeleted && e.showsMainFacts() {
			old := e.ref()
			old.Name = similar.Name
			isRenamed[old] = true
		}
	}
	isJoined := map[*entry]bool{}
	for _, e := range entries {
		isJoined[e] = e.object.Op == plan.OpDelete && isRenamed[e.ref()] && len(e.items)+len(e.object.WaitsFor) == 0
	}
	return isJoined
}

// describeFollowers names the changes that only follow the new name of their object.
func describeFollowers(changes []report.Change) string {
	selectors := slice.Filter(changes, func(c report.Change) bool { return c.Path[1].Name == "selector" })
	switch {
	case len(changes) == 0:
		return ""
	case len(selectors) == len(changes):
		return "new name also in the selector"
	case len(selectors) == 0:
		return "new name also in labels"
	}
	return "new name also in labels and selector"
}

func (o layout) addPermissions(e *entry) {
	all := e.object.ListPermissions()
	shown := all
	if !o.isFullView {
		shown = all[:min(len(all), maxNewPermissions)]
	}
	items, _ := o.describeChanges(e.object, shown)
	e.items = append(e.items, items...)
	if more := len(all) - len(shown); more > 0 {
		e.remark(styleNote, "and "+wording.Count(more, "more rule")+o.hint("shows").Text)
	}
}

// addSpec shows a small spec, without the fields that the first line has. It only counts the lines of a large one.
func (o layout) addSpec(e *entry) {
	spec := fields.MapAt(e.object.After, "spec")
	var items []item
	bytes := 0
	for _, key := range fields.SortedKeys(spec) {
		if slices.Contains([]string{"replicas", "schedule", "type"}, key) {
			continue
		}
		c := report.Change{Path: report.Path{{Name: "spec"}, {Name: key}}, After: fields.Get(spec, key)}
		text := wording.ShortenHashes(flow(c.After.V))[0]
		items = append(items, item{label: labelSteps(c.Path), change: c, brief: as(styleNew, "+ "+text), isSpec: true})
		bytes += len(text)
	}
	fixed := layout{Options: printers.Options{Columns: markdownColumns}}
	if bytes > maxSpecRows*markdownColumns || len(fixed.itemLines(items)) > maxSpecRows {
		e.addFact("", "spec of "+wording.Count(len(valueLines(fields.Some(spec))), "line"))
		return
	}
	e.items = append(e.items, items...)
}

// identifySpec returns a text that is the same for entries that only show the same spec. hasOnlySpec is false if an
// entry has other rows, or a masked value.
func (e *entry) identifySpec() (text string, hasOnlySpec bool) {
	var rows []string
	for _, it := range e.items {
		if !it.isSpec || it.change.IsMasked() {
			return "", false
		}
		rows = append(rows, it.label.String(), printers.CompactJSON(it.change.After.V))
	}
	return strings.Join(rows, "\n"), true
}
