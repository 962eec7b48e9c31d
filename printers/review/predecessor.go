package review

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// addPredecessor adds the changes since the predecessor. A new object then shows only these.
func (o layout) addPredecessor(e *entry) {
	r := e.object
	if r.Predecessor == nil {
		return
	}
	name := printers.CleanCell(r.Predecessor.Name)
	if changed, ok := r.SincePredecessor(); ok {
		changes := changed.Changes()
		count := wording.Count(len(changes), "change")
		switch {
		case r.Op == plan.OpNone:
			e.facts = unstyled("used again, " + count + " from " + name)
		case r.Op != plan.OpCreate || r.Missing:
			e.remark(styleNote, "takes the place of "+name+", with "+count)
		}
		for _, c := range changes {
			it := o.describeChange(changed, c)
			it.shareable = false
			e.items = append(e.items, it)
		}
	}
	if r.Op == plan.OpCreate && !r.Missing {
		e.attention = attentionChange
		e.facts = unstyled(wording.Count(fieldsIn(e.items), "change") + ", new name (was " + name + ")")
	}
}

// foldConsequences replaces the renamed references and the changed checksums of an entry with one item.
// Their cause is the change of another object.
func (e *entry) foldConsequences(successors report.Successors) {
	var own []item
	var names, checksums []string
	folded := item{shareable: true}
	for _, it := range e.items {
		c := it.change
		switch {
		case it.label == "" || it.remark.Text != "" || !c.IsRoutine():
			own = append(own, it)
			continue
		case successors.IsRename(e.object.Namespace, c):
			names = append(names, formatValue(c.After))
		case c.IsChecksum():
			checksums = append(checksums, printers.CleanCell(c.Path[len(c.Path)-1].Name))
		default:
			own = append(own, it)
			continue
		}
		folded.shareable = folded.shareable && it.shareable
		folded.change.Difference.RestartsPods = folded.change.Difference.RestartsPods ||
			it.change.Difference.RestartsPods
	}
	folded.folds = len(names) + len(checksums)
	if folded.folds == 0 {
		return
	}
	var labels, texts []string
	if len(names) > 0 {
		labels = append(labels, wording.Count(len(names), "reference"))
		verb := "now point to "
		if len(names) == 1 {
			verb = "now points to "
		}
		texts = append(texts, verb+strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ", "))
	}
	if len(checksums) > 0 {
		labels = append(labels, wording.Count(len(checksums), "checksum"))
		texts = append(texts, strings.Join(checksums, ", ")+" changed")
	}
	folded.label = strings.Join(labels, ", ")
	folded.brief = as(styleNote, strings.Join(texts, "; "))
	at := slices.IndexFunc(own, func(it item) bool { return it.label == "" }) // remarks stay last
	if at < 0 {
		at = len(own)
	}
	e.items = slices.Insert(own, at, folded)
}
