package record

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fatih/color"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// HistoryKind is the kind of the result of history.
const HistoryKind = "History"

// History is the result of history.
type History struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	// Revisions are grouped by manifest, and start with the newest.
	Revisions []Revision `json:"revisions"`
}

// Revision is one revision of a manifest, without the data that only a rollback needs.
type Revision struct {
	Manifest string `json:"manifest"`
	history.Revision
}

// NewRevision returns the printable part of a revision.
func NewRevision(manifest string, r history.Revision) Revision {
	r.Settings = history.Settings{}
	r.FilesDigest = ""
	r.Leftover = nil
	r.Overrides = slices.Clone(r.Overrides)
	for i := range r.Overrides {
		r.Overrides[i].Reuse = history.Reuse{}
	}
	return Revision{Manifest: manifest, Revision: r}
}

// NewHistory creates a result. It keeps the order of the revisions.
func NewHistory(revisions []Revision) *History {
	return &History{APIVersion: plan.APIVersion, Kind: HistoryKind, Revisions: printers.OrEmpty(revisions)}
}

func (p *printer) resultColor(result history.Result) *color.Color {
	switch result {
	case history.Done:
		return nil
	case history.Partial, history.Running:
		return p.Paint.Warn
	default:
		return p.Paint.Bad
	}
}

func formatAge(at, now time.Time) string {
	if at.IsZero() {
		return ""
	}
	return duration.HumanDuration(max(now.Sub(at), 0)) + " ago"
}

// formatCommit shortens a commit as git does, and appends mark if the files differed from it.
func formatCommit(commit string, isUncommitted bool, mark string) string {
	if !isUncommitted {
		mark = ""
	}
	return fmt.Sprintf("%.7s%s", commit, mark)
}

// joinTexts joins the texts that aren't empty.
func joinTexts(separator string, texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), separator)
}

// withPrefix returns nothing for an empty text.
func withPrefix(prefix, text string) string {
	if text == "" {
		return ""
	}
	return prefix + text
}

func (r Revision) summarizeCharts() string {
	if len(r.Charts) > 1 {
		return fmt.Sprintf("%d charts", len(r.Charts))
	}
	return strings.Join(r.listCharts(), "")
}

func (r Revision) listCharts() (names []string) {
	for _, c := range r.Charts {
		names = append(names, joinTexts("-", c.Name, c.Version))
	}
	return names
}

func (r Revision) summarizeChanges() string {
	count := func(sign string, n int) string {
		if n == 0 {
			return ""
		}
		return sign + strconv.Itoa(n)
	}
	return joinTexts(" ", count("+", r.Counts.Created), count("~", r.Counts.Updated), count("-", r.Counts.Deleted))
}

// describeOperation is empty for an apply.
func (r Revision) describeOperation() string {
	switch {
	case r.Imported == history.FromRecord:
		return "imported from the record"
	case r.Imported != "":
		return "imported from " + r.Imported
	case r.RollbackTo > 0:
		return fmt.Sprintf("rollback to %d", r.RollbackTo)
	case r.Operation == "apply", r.Operation == "state sync":
		return ""
	}
	return r.Operation
}

// Describe returns the facts of a revision as escaped lines, for the top of its diff.
func (r Revision) Describe() []string {
	c := r.Counts
	unit := strings.ToLower(printers.Options{IsOfHelm: r.HelmStatus != ""}.NameUnit())
	lines := []string{fmt.Sprintf("Revision %d of %s %s: %s",
		r.Number, unit, r.Manifest, joinTexts(", ", string(r.Result), r.describeOperation()))}
	add := func(label, text string) {
		if text != "" {
			lines = append(lines, fmt.Sprintf("  %-13s%s", label+":", text))
		}
	}
	add("Applied", joinTexts(" ", formatTime(r.Time), withPrefix("by ", r.User)))
	add("Message", r.Message)
	add("Environment", r.Environment)
	add("Commit", formatCommit(r.Commit, r.Uncommitted, uncommittedMark))
	add("Job", r.JobURL)
	for _, chart := range r.Charts {
		add("Chart", joinTexts(", ", joinTexts(" ", chart.Name, chart.Version), withPrefix("app version ", chart.AppVersion), "release "+chart.Release))
	}
	for _, o := range r.Overrides {
		add("Override", "--"+o.Flag+" "+formatOverride(o)+withPrefix(", from ", o.Source.String()))
	}
	add("Objects", fmt.Sprintf("%d created, %d updated, %d deleted, %d failed",
		c.Created, c.Updated, c.Deleted, c.Failed))
	for _, d := range r.Drift {
		add("Overwrote", joinTexts(" ", d.Object+":", cmp.Or(d.Path, "its deletion"), withPrefix("by ", strings.Join(d.Managers, ", "))))
	}
	for i, line := range lines {
		lines[i] = printers.CleanCell(line)
	}
	return lines
}

// formatOverride spells a text of --set without quotes.
func formatOverride(o history.Override) string {
	text := string(o.Value)
	if unquoted, err := strconv.Unquote(text); err == nil && o.Flag != "set-json" && unquoted != "" {
		text = unquoted
	}
	if o.Value == nil && strings.HasPrefix(o.Flag, "set") {
		return o.Key + " (value not stored)"
	}
	return joinTexts("=", o.Key, o.Image+text)
}

func formatTime(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	return at.UTC().Format(time.RFC3339)
}
