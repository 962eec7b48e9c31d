package review

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const (
	definitionKind = "CustomResourceDefinition"
	// maxWaits limits the awaited objects in the first line of an entry.
	maxWaits = 2
)

// attention orders the entries of a review by how closely a reviewer should read them.
type attention int

const (
	attentionNew attention = iota
	attentionChange
	attentionShared
	attentionDrift
	attentionLoss
	attentionRefusal
)

// entry is one object of a review, or the changes that several objects share.
type entry struct {
	// object is empty for shared changes.
	object       report.Object
	title, facts styled
	attention    attention
	items        []item
	drift        int
	// restartedPods is 0 if their number is unknown. isRecreate is set if they stop before the new ones start.
	restartedPods int
	isRecreate    bool
}

// item is a changed field of an entry. Without a label, it is only a remark.
type item struct {
	label  string
	change report.Change
	// brief replaces the values.
	brief  styled
	remark piece
	// asLines shows the values as removed and added lines, even if they fit on one line.
	asLines bool
	// shareable says that it may be shown once for all objects that have it.
	shareable bool
	// folds is the number of changes that the item stands for, or 0 for an ordinary item.
	folds int
}

// describeObject describes one object.
func (o layout) describeObject(r report.Object) entry {
	e := entry{object: r}
	changes := r.Changes()
	descriptions := 0
	for _, c := range changes {
		if c.Difference.Verdict == plan.VerdictDrift {
			e.drift++
		}
		if r.Kind == definitionKind && isDescription(c) && c.IsRoutine() && !deprecates(c) {
			descriptions++
			continue
		}
		e.items = append(e.items, o.describeChange(r, c))
	}
	if descriptions > 0 {
		e.remark(styleNote, wording.Count(descriptions, "description")+" changed (--view text shows them)")
	}
	for _, d := range r.Hidden {
		if o.ShowIgnored {
			e.items = append(e.items, item{
				label:  printers.CleanCell(strings.TrimPrefix(d.Path, ".")),
				remark: piece{"ignored: " + printers.CleanCell(cmp.Or(d.Because, o.Comment(d))), styleNote},
				brief:  unstyled("files: " + printers.OneLine(d.HasDesired, d.Desired) + ", live: " + printers.OneLine(d.HasLive, d.Live)),
			})
		}
	}
	o.head(&e, changes)
	if len(r.HookEvents) > 0 {
		e.addFact(printers.DescribeHook(r))
	}
	o.addPredecessor(&e)
	e.advise()
	return e
}

// addFact appends a text to the first line of an entry.
func (e *entry) addFact(text string) {
	if slices.ContainsFunc(e.facts, func(p piece) bool { return p.Text != "" }) {
		text = ", " + text
	}
	e.facts = append(e.facts, piece{Text: text})
}

func isDescription(c report.Change) bool {
	path := formatPath(c.Path)
	return strings.HasSuffix(path, ".description") && strings.Contains(path, ".openAPIV3Schema.") &&
		!strings.HasSuffix(path, ".properties.description") && !strings.Contains(path, ".default.")
}

// deprecates reports whether a text newly calls its field deprecated.
func deprecates(c report.Change) bool {
	says := func(side fields.Value) bool {
		return strings.Contains(strings.ToLower(fmt.Sprint(side.V)), "deprecated")
	}
	return says(c.After) && !says(c.Before)
}

func (o layout) describeChange(r report.Object, c report.Change) item {
	it := item{
		label:     shortenPath(c.Path, r.Kind),
		change:    c,
		remark:    o.remarkOn(c.Difference),
		shareable: r.Op == plan.OpUpdate && c.IsRoutine(),
	}
	if n := len(c.Path); n > 2 && c.Path[n-3].Name == "env" {
		it.label = strings.TrimSuffix(it.label, ".value")
	}
	if isCiphertext(r, c) {
		it.brief = describeCiphertext(c)
	}
	if c.Difference.Added && !c.After.OK { // the section of added fields has the value
		it.brief = as(styleOld, "- added by hand")
	}
	if c.Reordered {
		it.label += ", order"
	}
	if o.Explain && c.Difference.Because != "" {
		it.remark = piece{strings.TrimPrefix(it.remark.Text+"; "+printers.CleanCell(c.Difference.Because), "; "), cmp.Or(it.remark.Style, styleNote)}
	}
	n := len(c.Path)
	if r.Kind == definitionKind && c.Before.OK != c.After.OK && n > 1 && c.Path[n-2].Name == "properties" {
		it.brief = as(styleNew, "+ field")
		if c.Before.OK {
			it.brief = as(styleOld, "- field")
		}
	}
	return it
}

// isCiphertext reports whether a change is about the encrypted values of a SealedSecret. Each has hundreds of random characters.
func isCiphertext(r report.Object, c report.Change) bool {
	return r.Kind == "SealedSecret" && len(c.Path) >= 2 && c.Path[0].Name == "spec" && c.Path[1].Name == "encryptedData"
}

func describeCiphertext(c report.Change) styled {
	switch {
	case !c.Before.OK:
		return as(styleNew, "+ (encrypted)")
	case !c.After.OK:
		return as(styleOld, "- (encrypted)")
	}
	return as(styleUpdate, "changed (encrypted)")
}

// remarkOn returns a remark with the facts that the values of a change don't show.
func (o layout) remarkOn(d plan.Difference) piece {
	switch d.Verdict {
	case plan.VerdictDrift:
		return piece{"drift: " + cmp.Or(o.authors(d.Authors), printers.DescribeUnknownAuthor(d)), styleDrift}
	case plan.VerdictConflict:
		return piece{"conflict: owner " + cmp.Or(o.authors(d.Authors), "unknown"), styleBad}
	case plan.VerdictImmutable:
		return piece{"immutable", styleBad}
	case plan.VerdictChange:
		if o.DescribeForeignAuthors(d) != "" {
			return piece{"live value set by " + printers.FormatManagers(d.Authors), styleNote}
		}
	}
	return piece{o.Comment(d), styleNote}
}

// authors names managers with the age of their last write.
func (o layout) authors(all []compare.Author) string {
	var parts []string
	for _, a := range all {
		text := printers.FormatAuthor(a)
		if a.Time != nil {
			text += ", " + duration.ShortHumanDuration(max(o.Now.Sub(*a.Time), 0)) + " ago"
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, "; ")
}

func (o layout) newTitle(m printers.Mark, r report.Object) styled {
	return styled{markPiece(m), {" " + o.Names.Object(printers.NewRef(r.APIVersion, r.Kind, r.Namespace, r.Name)), styleName}}
}

// describeRestart returns a part of a heading. restart is zero if the plan has no such effect.
func describeRestart(restart plan.Finding) string {
	switch {
	case !restart.IsRecreate:
		return cmp.Or(printers.CleanCell(restart.Predicate()), "restarts Pods")
	case restart.RestartedPods == 0:
		return "stops its Pods first (Recreate)"
	}
	return "stops " + wording.Count(restart.RestartedPods, "Pod") + " first (Recreate)"
}

// head sets the first line of an entry.
func (o layout) head(e *entry, changes []report.Change) {
	r := e.object
	e.title = o.newTitle(printers.MarkForOp(r.Op), r)
	set := func(a attention, facts styled) {
		e.attention = a
		e.facts = facts
	}
	switch r.Op {
	case plan.OpCreate:
		set(attentionNew, unstyled(describeNew(r)))
		if r.Missing {
			e.attention = attentionDrift
			e.facts = as(styleDrift, printers.MissingNote)
		}
	case plan.OpUpdate:
		set(attentionChange, unstyled(wording.Count(len(changes), "change")))
		e.countDrift(" (%d drifted)")
		if slices.ContainsFunc(changes, func(c report.Change) bool { return c.Difference.RestartsPods }) {
			restart := o.restarts[printers.NewRef(r.APIVersion, r.Kind, r.Namespace, r.Name)]
			e.restartedPods = restart.RestartedPods
			e.isRecreate = restart.IsRecreate
			e.facts = append(e.facts, piece{Text: ", " + describeRestart(restart)})
		}
		n := conflicts(r)
		if n > 0 {
			e.attention = attentionDrift
			e.facts = append(e.facts, piece{", overwrites " + wording.Count(n, "conflict"), styleBad})
		}
	case plan.OpAdopt:
		set(attentionNew, unstyled("to adopt, no value changes"))
	case plan.OpReplace:
		set(attentionLoss, as(styleReplace, "replaced: "+describeLoss(r)))
	case plan.OpDelete:
		set(attentionLoss, as(styleOld, "no longer in the files"))
		if o.Destroys {
			e.facts = nil
		}
	case plan.OpRefuse, plan.OpBlocked:
		set(attentionRefusal, as(styleBad, "refused"))
		if conflicts(r) > 0 {
			e.facts[0].Text += ": " + wording.Count(conflicts(r), "conflict")
		}
	case plan.OpError:
		set(attentionRefusal, as(styleBad, "failed"))
	case plan.OpExists:
		set(attentionNew, unstyled("missing: the run waits until it is created"))
	case plan.OpSkip:
		set(attentionChange, unstyled("differs, but is never updated"))
	default:
		set(attentionChange, unstyled("unchanged"))
	}
	if r.Op != plan.OpUpdate {
		e.countDrift(", %d drifted")
	}
	text := describeWaits(r.WaitsFor)
	if text != "" {
		e.addFact(text)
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

// countDrift adds the number of drifted fields to the first line, if there are any.
func (e *entry) countDrift(format string) {
	if e.drift > 0 {
		e.attention = max(e.attention, attentionDrift)
		e.facts = append(e.facts, piece{fmt.Sprintf(format, e.drift), styleDrift})
	}
}

// advise adds the reason of a refusal with its solutions, and the notes of the plan.
func (e *entry) advise() {
	r := e.object
	e.remark(styleBad, r.ReasonBesidesConflicts())
	if r.Op == plan.OpRefuse && conflicts(r) > 0 {
		e.remark(styleNote, "Keep the live value: edit the files. Overwrite it: --force-conflicts.")
		tools := plan.OwnersToAdopt(r.Differences)
		if len(tools) > 0 {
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
		e.items[i].shareable = e.attention < attentionLoss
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
