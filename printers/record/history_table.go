package record

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// maxRowImages limits the images of one row.
const maxRowImages = 3

// Change is the revision that a run has stored for one manifest, with the images that it has changed.
type Change struct {
	Revision
	Images []string
}

// historyColumn is a column of a list of revisions. It is omitted if it is empty in all rows.
type historyColumn struct {
	title string
	text  func(Change) string
	// isOfRun is set if only the first row of a run has the cell.
	isOfRun bool
	// mayFold is set if a text that all rows share stands once below the table.
	mayFold bool
}

const (
	titleResult = "RESULT"
	titleChart  = "CHART"
)

// listColumns returns the columns for one manifest, or for the timeline of several.
func listColumns(o printers.Options, isTimeline bool) []historyColumn {
	qualifier := "ENVIRONMENT"
	if o.IsOfHelm {
		qualifier = "STORED IN"
	}
	revision := []historyColumn{
		{title: strings.ToUpper(o.NameUnit()), mayFold: true, text: func(c Change) string { return c.Manifest }},
		{title: "REVISION", text: func(c Change) string { return strconv.Itoa(c.Number) }},
	}
	run := []historyColumn{
		{title: "APPLIED", isOfRun: true, text: func(c Change) string { return formatAge(c.Time, o.Now) }},
		{title: "BY", isOfRun: true, mayFold: true, text: func(c Change) string { return c.User }},
		{title: qualifier, isOfRun: true, mayFold: true, text: func(c Change) string { return c.Environment }},
	}
	content := []historyColumn{
		{title: titleResult, text: func(c Change) string { return string(c.Result) }},
		{title: "STATUS", mayFold: true, text: func(c Change) string { return c.HelmStatus }},
		{title: "COMMIT", mayFold: true, text: func(c Change) string { return formatCommit(c.Commit, c.Uncommitted, "+") }},
		{title: titleChart, mayFold: true, text: Change.summarizeCharts},
		{title: "CHANGES", text: Change.summarizeChanges},
		{title: "IMAGES", text: Change.summarizeImages},
		{title: "MESSAGE", mayFold: true, text: func(c Change) string { return joinTexts(": ", c.describeOperation(), c.Message) }},
	}
	if isTimeline {
		return slices.Concat(run, revision, content)
	}
	return slices.Concat(revision, run, content)
}

// PrintRevisions prints a row for each revision of one manifest. It names the manifest unless the user has named it.
func PrintRevisions(o printers.Options, changes []Change, isNamed bool) error {
	columns := listColumns(o, false)
	if isNamed {
		columns = columns[1:]
	}
	return printRuns(o, columns, slices.Collect(slices.Chunk(changes, 1)))
}

// PrintTimeline prints a row for each manifest of each run.
func PrintTimeline(o printers.Options, runs [][]Change) error {
	return printRuns(o, listColumns(o, true), runs)
}

func printRuns(o printers.Options, columns []historyColumn, runs [][]Change) error {
	all := slices.Concat(runs...)
	if len(all) == 0 {
		return nil
	}
	p := newPrinter(o)
	columns, shared := foldColumns(columns, all)
	table := &printers.Table{}
	for _, column := range columns {
		table.Header = append(table.Header, column.title)
	}
	for _, run := range runs {
		for i := range run {
			table.Rows = append(table.Rows, p.formatHistoryRow(columns, all[len(table.Rows):], i == 0))
		}
	}
	p.Table(table)

	var notes []string
	if len(shared) > 0 {
		notes = append(notes, "All revisions: "+strings.Join(shared, ", "))
	}
	if slices.ContainsFunc(all, func(c Change) bool { return c.Uncommitted }) {
		notes = append(notes, "A + after a commit marks uncommitted changes.")
	}
	if len(notes) > 0 {
		p.Line()
	}
	for _, note := range notes {
		p.Text(printers.Paint(p.Paint.Comment, printers.CleanCell(note)))
	}
	return p.Flush()
}

// foldColumns returns the columns that tell the rows apart, and the texts that all rows share.
func foldColumns(columns []historyColumn, all []Change) (kept []historyColumn, shared []string) {
	for _, column := range columns {
		first := column.text(all[0])
		isConstant := !slices.ContainsFunc(all, func(c Change) bool { return column.text(c) != first })
		switch {
		case isConstant && first == "":
		case isConstant && column.mayFold && len(all) > 1:
			shared = append(shared, strings.ToLower(column.title)+" "+first)
		default:
			kept = append(kept, column)
		}
	}
	return kept, shared
}

// formatHistoryRow returns the cells for the first of the changes. The others are older.
func (p *printer) formatHistoryRow(columns []historyColumn, changes []Change, startsRun bool) []printers.Cell {
	c := changes[0]
	cells := make([]printers.Cell, len(columns))
	for i, column := range columns {
		isRepeated := (column.isOfRun && !startsRun) || (column.title == titleChart && c.keepsCharts(changes[1:]))
		if !isRepeated {
			cells[i].Text = cmp.Or(printers.CleanCell(column.text(c)), "-")
		}
		if column.title == titleResult {
			cells[i].Color = p.resultColor(c.Result)
		}
	}
	return cells
}

// keepsCharts reports whether the revision before has the same charts and versions.
func (c Change) keepsCharts(older []Change) bool {
	i := slices.IndexFunc(older, func(o Change) bool { return o.Manifest == c.Manifest && o.Environment == c.Environment })
	return i >= 0 && len(c.Charts) > 0 && slices.Equal(c.listCharts(), older[i].listCharts())
}

// summarizeImages leaves out the registry, and shortens a hash. Several images with one tag are counted.
func (c Change) summarizeImages() string {
	var versions []string
	images := map[string][]string{}
	for _, image := range wording.ShortenHashes(c.Images...) {
		short := path.Base(image)
		version := short[strings.IndexAny(short, ":@")+1:]
		if images[version] == nil {
			versions = append(versions, version)
		}
		images[version] = append(images[version], short)
	}
	var texts []string
	for _, version := range versions {
		text := images[version][0]
		if len(images[version]) > 1 {
			text = version + " (" + wording.Count(len(images[version]), "image") + ")"
		}
		texts = append(texts, text)
	}
	return wording.List(texts, maxRowImages)
}
