package record

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// maxTimelineImages limits the images of one row.
const maxTimelineImages = 3

// Change is the revision that a run has stored for one manifest, with the images that it has changed.
type Change struct {
	Revision
	Images []string
}

// timelineColumn is a column of the timeline. The cells about a run are only in its first row.
type timelineColumn struct {
	title      string
	isOptional bool
	isOfRun    bool
	text       func(Change) string
}

func timelineColumns(now time.Time) []timelineColumn {
	return []timelineColumn{
		{title: "APPLIED", isOfRun: true, text: func(c Change) string { return formatAge(c.Time, now) }},
		{title: "BY", isOfRun: true, text: func(c Change) string { return c.User }},
		{title: "ENVIRONMENT", isOfRun: true, isOptional: true, text: func(c Change) string { return c.Environment }},
		{title: "MANIFEST", text: func(c Change) string { return c.Manifest }},
		{title: "REVISION", text: func(c Change) string { return strconv.Itoa(c.Number) }},
		{title: "RESULT", text: func(c Change) string { return string(c.Result) }},
		{title: "COMMIT", isOptional: true, text: func(c Change) string { return formatCommit(c.Commit, c.Uncommitted, "+") }},
		{title: "CHART", isOptional: true, text: Change.summarizeCharts},
		{title: "CHANGES", text: Change.summarizeChanges},
		{title: "IMAGES", isOptional: true, text: Change.summarizeImages},
		{title: "MESSAGE", isOptional: true, text: func(c Change) string { return joinTexts(": ", c.describeOperation(), c.Message) }},
	}
}

// PrintTimeline prints a table with one row for each manifest of each run.
func PrintTimeline(o printers.Options, runs [][]Change) error {
	p := newPrinter(o)
	all := slices.Concat(runs...)
	columns := slice.Reject(timelineColumns(o.Now), func(column timelineColumn) bool {
		return column.isOptional && !slices.ContainsFunc(all, func(c Change) bool { return column.text(c) != "" })
	})
	table := &printers.Table{}
	for _, column := range columns {
		table.Header = append(table.Header, column.title)
	}
	for _, run := range runs {
		for i, c := range run {
			table.Rows = append(table.Rows, p.formatTimelineRow(columns, c, i == 0))
		}
	}
	p.Table(table)
	if slices.ContainsFunc(all, func(c Change) bool { return c.Uncommitted }) {
		p.explainUncommitted()
	}
	return p.Flush()
}

func (p *printer) formatTimelineRow(columns []timelineColumn, c Change, isFirst bool) []printers.Cell {
	cells := make([]printers.Cell, len(columns))
	for i, column := range columns {
		if isFirst || !column.isOfRun {
			cells[i].Text = cmp.Or(printers.CleanCell(column.text(c)), "-")
		}
		if column.title == "RESULT" {
			cells[i].Color = p.resultColor(c.Result)
		}
	}
	return cells
}

// summarizeImages leaves out the registry, and shortens a digest.
func (c Change) summarizeImages() string {
	var names []string
	for _, image := range c.Images {
		name, digest, _ := strings.Cut(path.Base(image), "@")
		names = append(names, joinTexts("@", name, fmt.Sprintf("%.19s", digest)))
	}
	return wording.List(names, maxTimelineImages)
}
