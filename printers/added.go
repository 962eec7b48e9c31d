package printers

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// HiddenValue stands for a masked value.
const HiddenValue = "(hidden)"

// AddedSection has the fields added by hand that a run treats alike.
type AddedSection struct {
	Title string
	// Objects has the fields of each object. Name is escaped.
	Objects []AddedObject
}

// AddedObject is an object with fields that were added by hand.
type AddedObject struct {
	Name   string
	Fields []report.AddedField
}

// GroupAdded sorts fields into sections, and keeps their order. flag is how the reader of this
// output spells --remove-added.
func GroupAdded(list []report.AddedField, flag string, names Names) []AddedSection {
	if len(list) > 0 {
		flag = cmp.Or(list[0].Remedy, flag)
	}
	sections := []AddedSection{
		{Title: "Added by hand (kept; " + flag + " removes them)"},
		{Title: "Added by hand (kept, even with " + flag + ")"},
		{Title: "Added by hand (this plan removes them)"},
	}
	refs := listAddedRefs(list)
	names = names.With(refs...)
	for i, f := range list {
		s := &sections[0]
		if f.Removed {
			s = &sections[2]
		} else if f.Protected != "" && f.Remedy == "" {
			s = &sections[1]
		}
		name := names.Object(refs[i])
		if len(s.Objects) == 0 || s.Objects[len(s.Objects)-1].Name != name {
			s.Objects = append(s.Objects, AddedObject{Name: name})
		}
		last := &s.Objects[len(s.Objects)-1]
		last.Fields = append(last.Fields, f)
	}
	return slices.DeleteFunc(sections, func(s AddedSection) bool { return s.Objects == nil })
}

func listAddedRefs(list []report.AddedField) []object.Ref {
	refs := make([]object.Ref, len(list))
	for i, f := range list {
		refs[i] = NewRef(f.APIVersion, f.Kind, f.Namespace, f.Name)
	}
	return refs
}

// The spellings of --remove-added below a plan, and below the output of other commands.
const (
	RemoveAddedInPlan    = "--remove-added"
	RemoveAddedElsewhere = "apply --remove-added"
)

// AddedLines returns the fields added by hand for a log, with complete paths and times.
func AddedLines(list []report.AddedField, flag string) []string {
	var lines []string
	for _, s := range GroupAdded(list, flag, Names{}) {
		lines = append(lines, s.Title)
		for _, o := range s.Objects {
			lines = append(lines, "  "+o.Name)
			for _, f := range o.Fields {
				value := HiddenValue
				if f.Value != nil {
					value = OneLine(true, f.Value)
				}
				comment := strings.TrimSuffix(withLastWrite([]compare.Author{f.Author})+"; "+CleanCell(f.Protected), "; ")
				lines = append(lines, "    "+CleanCell(f.Path)+": "+value+"  # "+comment)
			}
		}
	}
	return lines
}
