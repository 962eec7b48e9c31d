package info

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// ChartListKind is the kind of a ChartList. Its API version is plan.APIVersion.
const ChartListKind = "ChartList"

// ChartItem is a chart that a manifest renders.
type ChartItem struct {
	Manifest  string `json:"manifest"`
	Release   string `json:"release"`
	Namespace string `json:"namespace,omitempty"`
	Chart     string `json:"chart"`
	// Repository is the address of a chart repository.
	Repository string `json:"repository,omitempty"`
	// Version is the version or constraint in the file, or empty for the highest
	// version. For a chart on disk, it is the chart's own version.
	Version string `json:"version,omitempty"`
	// Latest is the highest version that isn't a pre-release. It is empty if the latest
	// versions weren't requested or the chart is on disk.
	Latest string `json:"latest,omitempty"`
	// Outdated is set if Latest is higher than Version allows.
	Outdated bool `json:"outdated,omitempty"`
	// Error is the reason why Latest is unknown.
	Error string `json:"error,omitempty"`
	File  string `json:"file"`
	Line  int    `json:"line,omitempty"`
}

// ChartList is the result of chart list.
type ChartList struct {
	APIVersion string      `json:"apiVersion"`
	Kind       string      `json:"kind"`
	Charts     []ChartItem `json:"charts"`
	// latest is set if the latest versions were requested.
	latest bool
}

// NewChartList creates a result and keeps the order of the charts. latest reports
// whether the latest versions were requested.
func NewChartList(items []ChartItem, latest bool) *ChartList {
	return &ChartList{APIVersion: plan.APIVersion, Kind: ChartListKind, Charts: printers.OrEmpty(items), latest: latest}
}

// Names lists the charts as chart/RELEASE. If the latest versions were requested, it
// only lists outdated charts.
func (l *ChartList) Names() []string {
	var names []string
	for _, c := range l.Charts {
		if !l.latest || c.Outdated {
			names = append(names, "chart/"+c.Release)
		}
	}
	return names
}

// Print prints the charts as a table with the original tool's columns.
func (l *ChartList) Print(o printers.Options) error {
	p := printers.NewPrinter(o)
	rows := [][]string{{"CHART", "RELEASE", "FILE", "VERSION"}}
	if l.latest {
		rows[0] = append(rows[0], "LATEST")
	}
	for _, c := range l.Charts {
		row := []string{c.Chart, c.Release, c.File, orDash(c.Version)}
		if l.latest {
			row = append(row, c.newest())
		}
		rows = append(rows, row)
	}
	widths := make([]int, len(rows[0]))
	for _, row := range rows {
		for i := range row {
			row[i] = printers.CleanCell(row[i])
			widths[i] = max(widths[i], utf8.RuneCountInString(row[i]))
		}
	}
	for i, row := range rows {
		var cells []string
		for j, cell := range row {
			cells = append(cells, fmt.Sprintf("%-*s", widths[j], cell))
		}
		text := strings.TrimRight(strings.Join(cells, "  "), " ")
		if i > 0 && l.Charts[i-1].Outdated {
			text = p.Paint.Warn.Sprint(text)
		}
		p.Line(text)
	}
	return p.Flush()
}

func (c ChartItem) newest() string {
	if c.Error != "" {
		return "(error)"
	}
	return orDash(c.Latest)
}

func orDash(text string) string {
	if text == "" {
		return "-"
	}
	return text
}
