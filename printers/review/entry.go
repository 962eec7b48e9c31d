package review

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// maxWaits limits the awaited objects in the first line of an entry.
const maxWaits = 2

// attention orders the entries of a review by how closely a reviewer should read them.
type attention int

const (
	// attentionMinor is for version labels, and for the counted changes of CRDs.
	attentionMinor attention = iota
	attentionNew
	attentionChange
	// attentionMajor is for restarts, images and permissions.
	attentionMajor
	// attentionRisk is for the changes of report.Object.IsRisky.
	attentionRisk
	attentionDrift
	attentionLostField
	attentionLoss
	attentionRefusal
)

// entry is one object of a review, or a block of several objects with the same changes.
type entry struct {
	// object is empty for a block, which has members instead.
	object       report.Object
	members      []*entry
	title, facts styled
	attention    attention
	items        []item
	minor        minorCounts
	// changes and drift are the numbers of changed and of drifted fields.
	changes, drift int
	// restart is zero if the number of Pods and the strategy are unknown.
	restart plan.Finding
}

// describeObject describes one object, with all its changes.
func (o layout) describeObject(r report.Object) *entry {
	e := &entry{object: r}
	e.restart = o.restarts[e.ref()]
	if !r.HasOnlyPredecessorDrift() {
		o.addChanges(e, r, r.Changes())
	}
	if changed, ok := r.SincePredecessor(); ok {
		o.addChanges(e, changed, changed.Changes())
	}
	o.head(e)
	if o.ShowIgnored {
		o.addIgnored(e)
	}
	if e.showsMainFacts() {
		o.describeContent(e)
	}
	e.advise()
	return e
}

// addChanges adds the changes of the entry's object, or those since an object with another name.
func (o layout) addChanges(e *entry, r report.Object, changes []report.Change) {
	items, minor := o.describeChanges(r, changes)
	e.items = append(e.items, items...)
	e.minor.add(minor)
	e.changes += len(changes)
	for _, c := range changes {
		if c.Difference.Verdict == plan.VerdictDrift {
			e.drift++
		}
	}
}

func (e *entry) ref() object.Ref {
	return printers.NewRef(e.object.APIVersion, e.object.Kind, e.object.Namespace, e.object.Name)
}

func (e *entry) isBlock() bool { return e.members != nil }

// listObjects returns the members of a block, or else the entry itself.
func (e *entry) listObjects() []*entry {
	if e.isBlock() {
		return e.members
	}
	return []*entry{e}
}

// needsOwnLine reports whether the first line of an entry has facts that no block would show.
func (e *entry) needsOwnLine() bool {
	r := e.object
	return r.Op != plan.OpUpdate || e.changes == 0 || len(r.HookEvents) > 0 || r.Predecessor != nil || describeWaits(r.WaitsFor) != ""
}

// isRedundant reports whether blocks say all about an object.
func (e *entry) isRedundant() bool { return len(e.items) == 0 && !e.needsOwnLine() }

// addFact appends a text to the first line of an entry.
func (e *entry) addFact(s style, text string) {
	switch {
	case text == "":
	case len(e.facts) == 0:
		e.facts = as(s, text)
	default:
		e.facts = append(e.facts, piece{Text: ", "}, piece{text, s})
	}
}

// findFact returns the index of a text in the first line of an entry, or -1.
func (e *entry) findFact(text string) int {
	return slices.IndexFunc(e.facts, func(p piece) bool { return p.Text == text })
}

// removeFact takes a text and one comma out of the first line of an entry.
func (e *entry) removeFact(text string) {
	if at := e.findFact(text); at >= 0 {
		from := max(at-1, 0)
		e.facts = slices.Delete(e.facts, from, min(from+2, len(e.facts)))
	}
}

// addRow appends a row of names or counts.
func (e *entry) addRow(row styled) { e.items = append(e.items, item{brief: row}) }

// withCount returns the entry for a screen that has only its first line.
func (e *entry) withCount() *entry {
	out := *e
	out.items = nil
	hasCount := e.object.Op == plan.OpUpdate || (e.object.Predecessor != nil && !e.object.Missing)
	if hasCount {
		out.facts = unstyled(wording.Count(e.changes, "change"))
	}
	if hasCount && len(e.facts) > 0 {
		out.facts = slices.Concat(out.facts, unstyled(", "), e.facts)
	}
	return &out
}

func (o layout) addIgnored(e *entry) {
	for _, d := range e.object.Hidden {
		e.items = append(e.items, item{
			label:  label{{text: printers.CleanCell(d.Path)}},
			remark: piece{"ignored: " + printers.CleanCell(cmp.Or(d.Because, o.Comment(d))), styleNote},
			brief:  unstyled("files: " + printers.OneLine(d.HasDesired, d.Desired) + ", live: " + printers.OneLine(d.HasLive, d.Live)),
		})
	}
}

func (o layout) newTitle(m printers.Mark, r report.Object) styled {
	return styled{markPiece(m), {" " + o.Names.Object(printers.NewRef(r.APIVersion, r.Kind, r.Namespace, r.Name)), styleName}}
}

// head sets the first line of an entry.
func (o layout) head(e *entry) {
	r := e.object
	e.title = o.newTitle(printers.MarkForOp(r.Op), r)
	o.describeOperation(e)
	if r.Predecessor != nil {
		e.addFact("", describePredecessor(r))
	}
	if e.drift > 0 {
		e.attention = max(e.attention, attentionDrift)
		e.addFact(styleDrift, wording.Count(e.drift, "field")+" drifted")
	}
	if r.Op == plan.OpUpdate && slices.ContainsFunc(e.items, item.restartsPods) && !o.hasRestartEffect[e.ref()] {
		e.addFact("", describeRestart(e.restart))
	}
	if r.Op == plan.OpUpdate && conflicts(r) > 0 {
		e.attention = attentionDrift
		e.addFact(styleBad, "overwrites "+wording.Count(conflicts(r), "conflict"))
	}
	e.addFact("", describeWaits(r.WaitsFor))
	if len(r.HookEvents) > 0 {
		e.addFact("", printers.DescribeHook(r))
	}
}

func (o layout) describeOperation(e *entry) {
	r := e.object
	set := func(a attention, s style, fact string) {
		e.attention = a
		e.addFact(s, fact)
	}
	switch {
	case r.Op == plan.OpCreate && r.Missing:
		set(attentionDrift, styleDrift, printers.MissingNote)
	case r.Op == plan.OpCreate && (r.Similar != nil || o.showsWhole(r)):
		set(attentionNew, "", "")
	case r.Op == plan.OpCreate && r.Predecessor == nil:
		set(attentionNew, "", describeFacts(r.MainFacts()))
	case r.Op == plan.OpCreate, r.Op == plan.OpUpdate:
		set(attentionChange, "", "")
	case r.Op == plan.OpAdopt:
		set(attentionNew, "", "to adopt, no value changes")
	case r.Op == plan.OpReplace:
		set(attentionLoss, styleReplace, "replaced: "+describeLoss(r))
	case r.Op == plan.OpDelete && o.Destroys:
		set(attentionLoss, "", "")
	case r.Op == plan.OpDelete:
		set(attentionLoss, styleOld, "no longer in the files")
	case (r.Op == plan.OpRefuse || r.Op == plan.OpBlocked) && conflicts(r) > 0:
		set(attentionRefusal, styleBad, "refused: "+wording.Count(conflicts(r), "conflict"))
	case r.Op == plan.OpRefuse, r.Op == plan.OpBlocked:
		set(attentionRefusal, styleBad, "refused")
	case r.Op == plan.OpError:
		set(attentionRefusal, styleBad, "failed")
	case r.Op == plan.OpExists:
		set(attentionNew, "", "missing: the run waits until it is created")
	case r.Op == plan.OpSkip:
		set(attentionChange, "", "differs, but is never updated")
	case r.Predecessor != nil:
		set(attentionChange, "", "used again")
	default:
		set(attentionChange, "", "unchanged")
	}
}

// describeWaits returns a text such as "after Deployment store is ready", or "". A mere order of writes isn't shown.
func describeWaits(all []report.Wait) string {
	states := map[plan.Milestone]string{
		plan.UntilHalfway: "is halfway",
		plan.UntilReady:   "is ready",
		plan.UntilDeleted: "is deleted",
	}
	var texts []string
	for _, w := range all {
		state := states[w.Until]
		if state != "" {
			texts = append(texts, printers.CleanCell(w.Kind+" "+w.Name+" "+state))
		}
	}
	if len(texts) == 0 {
		return ""
	}
	return "after " + wording.List(texts, maxWaits)
}

// advise adds the reason of a refusal with its solutions, and the notes of the plan.
func (e *entry) advise() {
	r := e.object
	e.remark(styleBad, r.ReasonBesidesConflicts())
	if r.Op == plan.OpRefuse && conflicts(r) > 0 {
		tools := plan.OwnersToAdopt(r.Differences)
		argo := plan.AdviseOnArgo(tools)
		e.remark(styleNote, argo)
		e.remark(styleNote, "Keep the live value: edit the files. Overwrite it: --force-conflicts.")
		if len(tools) > 0 && argo == "" {
			e.remark(styleNote, "Take over the fields of "+strings.Join(tools, " and ")+": --adopt.")
		}
	}
	if r.Op == plan.OpBlocked && r.CountVerdict(plan.VerdictImmutable) > 0 {
		e.remark(styleNote, printers.RecreateNote(r))
	}
	if r.State != "" && r.State != "ok" {
		e.remark(styleUpdate, strings.TrimSuffix("not ready now: "+r.Info, ": "))
	}
	first := len(e.items)
	for _, note := range r.Notes {
		if note != r.Unverified { // the next line has it
			e.remark(styleNote, note)
		}
	}
	if r.Unverified != "" && r.Op != plan.OpError {
		e.remark(styleNote, "not verified by the server: "+r.Unverified)
	}
	for i := first; i < len(e.items); i++ {
		e.items[i].isShareable = e.attention < attentionLoss
	}
}

func (e *entry) remark(s style, text string) {
	for line := range strings.Lines(text) {
		e.items = append(e.items, item{remark: piece{printers.CleanCell(strings.TrimRight(line, "\r\n")), s}})
	}
}

func conflicts(r report.Object) int { return r.CountVerdict(plan.VerdictConflict) }

// showsMainFacts reports whether the entry is a new object without changes to show.
func (e *entry) showsMainFacts() bool {
	return e.object.Op == plan.OpCreate && (e.object.Predecessor == nil || e.object.Missing)
}
