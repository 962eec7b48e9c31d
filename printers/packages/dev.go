package packages

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Verdict prints the outcome of a save.
func Verdict(save report.Save, o printers.Options) error {
	p := newPrinter(o)
	head := fmt.Sprintf("Save %d is ready", save.Number)
	switch {
	case save.IsOpen():
		head = fmt.Sprintf("Save %d is waiting", save.Number)
	case !save.IsReady:
		head = fmt.Sprintf("Save %d failed: %s", save.Number, formatCause(save))
	}
	p.Text(addDetails(head, save))
	for _, line := range formatAllActs(save, o) {
		p.Line(line)
	}
	return p.Flush()
}

func formatCause(save report.Save) string {
	if len(save.Files) == 0 {
		return save.Cause
	}
	return strings.Join(save.Files, ", ") + ": " + save.Cause
}

// addDetails returns an escaped paragraph.
func addDetails(head string, v report.Save) string {
	lines := []string{head}
	if v.Trouble != "" {
		lines = append(lines, v.Trouble)
	}
	lines = append(lines, v.Log...)
	for _, warning := range slices.Concat(v.BuildWarnings, v.Warnings) {
		lines = append(lines, "warning: "+warning)
	}
	return printers.CleanParagraph(strings.Join(lines, "\n"), "  ")
}

// maxActLinesAfterOutput leaves the upper part of the terminal to the output of a key.
const maxActLinesAfterOutput = 6

// DevView describes the terminal of the live screen.
type DevView struct {
	Rows    int
	HasKeys bool
	// FollowsOutput is set if a key has printed something about this save above the screen.
	FollowsOutput bool
	Cache         *ActCache
}

// DevScreen returns the live screen of "packages dev" in at most view.Rows lines. If they are too few, it
// first leaves out hooks, then the least urgent acts, and then the end of the verdict.
func DevScreen(save report.Save, o printers.Options, view DevView) []string {
	p := newPrinter(o)
	columns := o.TerminalColumns()
	head := slices.Concat([]string{p.formatTitle(save)}, printers.Wrap(p.formatSteps(save.Steps), columns, 0), []string{""})
	foot := append([]string{""}, printers.Wrap(p.formatKeys(save, view.HasKeys), columns, 0)...)
	room := max(view.Rows-len(head)-len(foot), 2)
	verdict := printers.Wrap(p.formatVerdict(save), columns, printers.Gap)
	roomForActs := max(room-len(verdict), room/3) // a long log must not hide a deletion
	if view.FollowsOutput {
		roomForActs = min(roomForActs, maxActLinesAfterOutput)
	}
	acts := fitActs(save, o, roomForActs, view)
	room -= len(acts)
	if len(verdict) > room {
		verdict = append(verdict[:room-1], "  … (l prints the rest)")
	}
	lines := slices.Concat(head, p.formatHooks(save, room-len(verdict)), verdict, acts, foot)
	for i, line := range lines {
		lines[i] = ansi.Truncate(strings.ReplaceAll(line, "\t", " "), columns, "…")
	}
	return lines[max(len(lines)-view.Rows, 0):]
}

func (p *printer) formatTitle(save report.Save) string {
	name := printers.CleanCell(strings.TrimSpace(save.Instance + "  " + save.Package))
	age := fmt.Sprintf("save %d, %s ago", save.Number, duration.ShortHumanDuration(p.Options.Now.Sub(save.Time)))
	return printers.Paint(p.Paint.Header, name) + "  " + printers.Paint(p.Paint.Comment, age)
}

func (p *printer) formatSteps(steps []readiness.Step) string {
	var line strings.Builder
	for _, s := range steps {
		line.WriteString("  " + p.Paint.Mark(printers.MarkForStep(s)) + " " + s.Name)
	}
	return line.String()
}

func (p *printer) formatVerdict(save report.Save) string {
	mark := printers.MarkProblem
	text := formatCause(save)
	switch {
	case save.IsReady:
		mark = printers.MarkDone
		text = "The application is ready."
	case save.IsOpen():
		mark = printers.MarkWaiting
		text = cmp.Or(save.Activity, "working")
	}
	lines := []string{p.Paint.Mark(mark) + " " + p.Options.Names.Shorten(addDetails(text, save))}
	for _, note := range save.Notes {
		lines = append(lines, "  "+printers.Paint(p.Paint.Comment, "note: "+printers.CleanCell(note)))
	}
	return strings.Join(lines, "\n")
}

func (p *printer) formatKeys(save report.Save, hasKeys bool) string {
	if !hasKeys {
		return printers.Paint(p.Paint.Comment, "Ctrl-C quits.")
	}
	keys := diffKey + " diff  u queue  s snapshots  v values  r render  l log  q quit"
	if slices.ContainsFunc(save.Hooks, func(h report.HookRow) bool { return h.Run > 0 }) {
		keys = "b debug a hook  " + keys
	}
	return printers.Paint(p.Paint.Comment, keys)
}

// formatHooks returns at most room lines, including an empty one at the end.
func (p *printer) formatHooks(save report.Save, room int) []string {
	hooks := slices.Clone(save.Hooks)
	if len(hooks) == 0 || room < 3 {
		return nil
	}
	end := []string{""}
	if len(hooks) >= room {
		slices.SortStableFunc(hooks, func(a, b report.HookRow) int { return cmp.Compare(rankHookRow(a), rankHookRow(b)) })
		hooks = hooks[:room-2]
		end = []string{fmt.Sprintf("  and %d more", len(save.Hooks)-len(hooks)), ""}
	}
	var hookWidth, bindingWidth int
	for i := range hooks {
		h := &hooks[i]
		h.Hook = printers.MiddleCut(printers.CleanCell(h.Hook), p.Options.TerminalColumns()*2/5)
		h.Binding = printers.MiddleCut(printers.CleanCell(h.Binding), p.Options.TerminalColumns()/4)
		hookWidth = max(hookWidth, ansi.StringWidth(h.Hook))
		bindingWidth = max(bindingWidth, ansi.StringWidth(h.Binding))
	}
	var lines []string
	for _, h := range hooks {
		mark, facts := describeHook(h)
		lines = append(lines, fmt.Sprintf("  %s %-*s  %-*s  %s", p.Paint.Mark(mark), hookWidth, h.Hook, bindingWidth, h.Binding, facts))
	}
	return append(lines, end...)
}

func rankHookRow(h report.HookRow) int {
	mark, _ := describeHook(h)
	return slices.Index([]printers.Mark{printers.MarkProblem, printers.MarkWaiting, printers.MarkDone, printers.MarkPending}, mark)
}

func describeHook(h report.HookRow) (mark printers.Mark, facts string) {
	switch {
	case h.State == report.HookRunning:
		return printers.MarkWaiting, "running"
	case h.Error != "" && h.MayFail:
		return printers.MarkProblem, "failed (allowed): " + printers.CleanCell(headline(h.Cause.Message))
	case h.RetryIn > 0:
		return printers.MarkProblem, "retry in " + h.RetryIn.Round(time.Second).String()
	case h.Error != "":
		return printers.MarkProblem, "failed"
	case h.State == report.HookWaiting:
		return printers.MarkPending, "not run yet"
	}
	return printers.MarkDone, wording.Count(h.Objects, "object") + "  " + h.Took
}
