package printers

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

const maxDifferentKeys = 4

// DifferenceLines returns the block below a cause. d may be nil. The lines aren't escaped.
func DifferenceLines(d *facts.Differences) []string {
	if d == nil || (d.IsEmpty() && len(d.NotChecked) == 0) {
		return nil
	}
	lines := []string{"Different from what was applied:"}
	if d.ReadyRevision > 0 {
		lines[0] = fmt.Sprintf("Different from revision %d, in which it was ready:", d.ReadyRevision)
	}
	shown, rest := d.Split()
	for _, item := range shown {
		parts := []string{nameDifference(item), describeValues(item), describeAction(item)}
		lines = append(lines, "  "+strings.Join(slice.Reject(parts, func(part string) bool { return part == "" }), "  "))
	}
	if len(rest) > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more: %s", len(rest), d.More))
	}
	if len(d.NotChecked) == 0 {
		return lines
	}
	unchecked := "not checked: " + strings.Join(d.NotChecked, ", ")
	if len(shown) == 0 {
		return []string{"differences " + unchecked}
	}
	return append(lines, "  "+unchecked)
}

func nameDifference(d facts.Difference) string { return cmp.Or(d.Path, d.Kind+" "+d.Name) }

func describeValues(d facts.Difference) string {
	before := cmp.Or(d.ShownBefore, d.Before)
	after := cmp.Or(d.ShownAfter, d.After)
	switch {
	case len(d.Keys) > 0:
		return wording.List(d.Keys, maxDifferentKeys)
	case before != "" && after != "":
		return before + " → " + after
	}
	return before + after
}

func describeAction(d facts.Difference) string {
	if d.Type == facts.InDigest {
		return "same tag, but ready Pod " + d.Name + " runs another digest"
	}
	if d.Type == facts.InDependency {
		return d.Action + describeAuthor(d) + ", behind Service " + d.Service
	}
	return d.Action + describeAuthor(d)
}

func describeAuthor(d facts.Difference) string {
	switch {
	case d.Revision > 0:
		return fmt.Sprint(" by revision ", d.Revision)
	case d.Type == facts.InAdmission && d.Author != "":
		return " by admission (" + d.Author + ")"
	case d.Type == facts.InAdmission:
		return " by admission"
	case d.Author != "":
		return " by " + d.Author + " (" + d.Time.UTC().Format(time.RFC3339) + ")"
	}
	return " in the cluster"
}
