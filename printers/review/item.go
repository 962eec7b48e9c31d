package review

import (
	"cmp"
	"strings"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// item is a changed field of an entry. Without a label, it is a remark, or a row with the brief text.
type item struct {
	label  label
	change report.Change
	// brief replaces the values.
	brief  styled
	remark piece
	// asLines shows the values as removed and added lines, even if they fit on one line.
	asLines bool
	// hunk is set if the item is one part of a changed text.
	hunk *hunk
	// fields can replace the item of a text in JSON. document is the label of such a text, if the item's label continues it.
	fields   []item
	document string
	// isShareable says that the item may be shown once for all objects that have it.
	isShareable bool
	// isLostField is set for a field or a version that a CRD loses.
	isLostField bool
	// isRisky is that of report.Object.
	isRisky bool
	// isSpec is set for a field in the spec of a new object.
	isSpec bool
	// details has rows with the lines, parents or positions of a repeated change, if its places differ in them.
	details []string
	// where has rows with the places of a repeated change, if its label and its entry don't name them.
	where []string
	// hasExceptions is set if some objects of its block lack the change.
	hasExceptions bool
	// hasHeading is set if the places stand above the item and its neighbours.
	hasHeading bool
}

func (it item) isField() bool { return it.label != nil }

func (it item) isImage() bool { return it.change.IsImage() }

// isText reports whether the item changes lines of a text that exists on both sides.
func (it item) isText() bool {
	before, after, hasTexts := it.change.Texts()
	return hasTexts && before != after && it.brief == nil && (isMultiline(it.change.Before) || isMultiline(it.change.After))
}

// describeChanges returns the items of an object. It counts the minor changes of a CRD instead, and names its tighter rules.
func (o layout) describeChanges(r report.Object, changes []report.Change) ([]item, minorCounts) {
	var items []item
	var counts minorCounts
	var tighter []report.TighterRule
	labels := newLabeler(r)
	for _, c := range changes {
		if o.isFullView {
			items = append(items, o.describeChange(labels, c))
			continue
		}
		if class := r.ClassifyMinor(c); class != report.NotMinor {
			counts[class]++
			continue
		}
		if rules := r.ListTighterRules(c); rules != nil {
			tighter = append(tighter, rules...)
			continue
		}
		items = append(items, o.describeDocument(labels, o.describeChange(labels, c))...)
	}
	if tighter != nil {
		items = append(items, o.describeTighterRules(tighter))
	}
	return items, counts
}

func (o layout) describeChange(labels labeler, c report.Change) item {
	r := labels.object
	it := item{
		label:       labels.newLabel(c.Path),
		change:      c,
		remark:      o.remarkOn(c.Difference),
		isShareable: r.Op == plan.OpUpdate && c.IsRoutine(),
		isLostField: r.LosesField(c),
		isRisky:     r.IsRisky(c),
	}
	switch {
	case c.Difference.Added && !c.After.OK: // the section of added fields has the value
		it.brief = as(styleOld, "- added by hand")
	case c.IsRenaming():
		it.brief = styled{{Text: "renamed from "}, {formatValue(c.Before), styleOld}}
	case c.ItemKey != "":
		it.label = labels.newLabel(c.Path[:len(c.Path)-1]).with("[]").with(formatKey(c.ItemKey))
	case c.Reordered:
		it.label = it.label.with(", order")
	case c.IsPermission:
		it.brief = describePermission(c)
	case isCiphertext(r, c):
		it.brief = describeCiphertext(c)
	case c.IsChecksum() && c.IsRoutine():
		it.brief = as(styleNote, "changed")
	case c.Path.IsVariable():
		it.change = unwrapVariables(c)
	default:
		it.brief = describeSchemaPart(r, c)
	}
	if it.isText() {
		it.label = labels.newTextLabel(c.Path)
	}
	if o.Explain && c.Difference.Because != "" {
		it.addRemark(printers.CleanCell(c.Difference.Because))
	}
	return it
}

func (it *item) addRemark(text string) {
	if text == "" {
		return
	}
	it.remark = piece{strings.TrimPrefix(it.remark.Text+"; "+text, "; "), cmp.Or(it.remark.Style, styleNote)}
}

// describePermission never cuts the sentence, since its end has names and the API group.
func describePermission(c report.Change) styled {
	switch {
	case c.After.OK && c.IsCovered:
		return styled{{Text: "+ " + formatValue(c.After)}, {"  no gain: a wildcard or a wider rule already allowed it", styleNote}}
	case c.After.OK:
		return as(styleNew, "+ "+formatValue(c.After))
	case c.IsCovered:
		return styled{{Text: "- " + formatValue(c.Before)}, {"  no loss: a wildcard or a wider rule still allows it", styleNote}}
	}
	return as(styleOld, "- "+formatValue(c.Before))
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
