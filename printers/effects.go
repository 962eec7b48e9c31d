package printers

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// EffectsTitle is the heading of the effects in every view.
const EffectsTitle = "Effects"

const (
	// maxMinorEffects limits the lines that aren't warnings, for each severity.
	maxMinorEffects = 8
	maxFoldedNames  = 3
)

// EffectLine is one effect, or several equal ones. Text is escaped.
type EffectLine struct {
	Severity plan.Severity
	Text     string
}

// Sign returns "!" for a warning, "?" for a question without an answer, and otherwise a blank.
func (l EffectLine) Sign() string {
	switch l.Severity {
	case plan.SeverityWarning:
		return string(MarkProblem)
	case plan.SeverityNotChecked:
		return string(MarkUnknown)
	}
	return " "
}

// FoldEffects returns the lines of the block. It keeps all warnings, and counts the other lines if
// there are many. A limited role skips the same checks in every run, so these share a line unless listsAll is set.
func FoldEffects(list []plan.Finding, names Names, listsAll bool) []EffectLine {
	var out []EffectLine
	isDenied := func(e plan.Finding) bool { return e.IsDenied }
	denied := slice.Filter(list, isDenied)
	foldsDenied := !listsAll && len(foldEqualEffects(denied, names)) > 1
	if foldsDenied {
		list = slice.Reject(list, isDenied)
	}
	for _, severity := range []plan.Severity{plan.SeverityWarning, plan.SeverityInfo, plan.SeverityNotChecked} {
		texts := foldEqualEffects(slice.Filter(list, func(e plan.Finding) bool { return e.Weight() == severity }), names)
		more := len(texts) - maxMinorEffects
		if more > 1 && severity != plan.SeverityWarning {
			texts = append(texts[:maxMinorEffects], fmt.Sprintf("… and %d more lines (-o json lists all effects)", more))
		}
		for _, text := range texts {
			out = append(out, EffectLine{severity, CleanCell(text)})
		}
	}
	if foldsDenied {
		out = append(out, EffectLine{plan.SeverityNotChecked, describeDenied(denied)})
	}
	return out
}

func describeDenied(list []plan.Finding) string {
	var types []string
	for _, e := range list {
		if !slices.Contains(types, e.Type) {
			types = append(types, e.Type)
		}
	}
	return "not checked, since you lack permissions: " + strings.Join(types, ", ") + " (--explain lists them)"
}

func foldEqualEffects(list []plan.Finding, names Names) []string {
	var predicates []string
	objects := map[string][]string{}
	for _, e := range list {
		predicate := e.Predicate
		if e.Accepted {
			predicate += " (accepted)"
		}
		if objects[predicate] == nil {
			predicates = append(predicates, predicate)
		}
		objects[predicate] = append(objects[predicate], names.Object(object.Ref(e.Object)))
	}
	var out []string
	for _, predicate := range predicates {
		if len(objects[predicate]) > 1 {
			out = append(out, "Each of "+wording.List(objects[predicate], maxFoldedNames)+" "+predicate)
			continue
		}
		out = append(out, objects[predicate][0]+" "+predicate)
	}
	return out
}

// EffectLines returns the block for a log, or nil.
func EffectLines(list []plan.Finding, listsAll bool) []string {
	if len(list) == 0 {
		return nil
	}
	lines := []string{EffectsTitle}
	for _, l := range FoldEffects(list, Names{}, listsAll) {
		lines = append(lines, "  "+l.Sign()+" "+l.Text)
	}
	return lines
}
