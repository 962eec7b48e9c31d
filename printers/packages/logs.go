package packages

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report/hooklog"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// controllerSource is the source of log lines from the controller itself.
const controllerSource = "controller"

// Logs prints log lines with time, level, message and fields. It only prints the
// source if that isn't the controller. Fields with several lines are printed below.
func Logs(lines []report.LogLine, o printers.Options) error {
	p := newPrinter(o)
	for _, l := range lines {
		if l.IsFromHook() {
			l.Message = formatHookOutput(l.Message)
		}
		p.logLine(l)
	}
	return p.Flush()
}

func (p *printer) logLine(l report.LogLine) {
	var head, text, below strings.Builder
	if l.Time != "" {
		head.WriteString(printers.CleanCell(l.Time) + " ")
	}
	level := ""
	if l.Level != "" {
		level = fmt.Sprintf("%-5s ", printers.CleanCell(l.Level))
	}
	if l.Source != controllerSource {
		text.WriteString(printers.CleanCell(l.Source) + ": ")
	}
	first, rest, hasMore := strings.Cut(printers.CleanParagraph(l.Message, "  "), "\n")
	text.WriteString(first)
	if hasMore {
		below.WriteString("\n" + rest)
	}
	for _, f := range l.Fields {
		if strings.Contains(f.Value, "\n") {
			below.WriteString("\n  " + printers.CleanCell(f.Key) + ": " + printers.CleanParagraph(f.Value, "    "))
			continue
		}
		text.WriteString(" " + printers.CleanCell(f.Key) + "=" + logValue(f.Value))
	}
	color := p.Paint.Warn
	if l.Level == "ERROR" {
		color = p.Paint.Bad
	}
	if l.Level == "" || l.Level == "INFO" || l.Level == "DEBUG" {
		color = nil
	}
	p.Line(head.String(), printers.Paint(color, level), text.String()+below.String())
}

func formatHookOutput(text string) string {
	return strings.ReplaceAll(hooklog.Format(text), "\t", "    ")
}

// logValue quotes values that would be ambiguous.
func logValue(text string) string {
	if text == "" || strings.ContainsAny(text, " =\"\t") {
		return strconv.Quote(text)
	}
	return printers.CleanCell(text)
}

// Timeline prints log lines with the time of day, and indents the output of hooks.
func Timeline(lines []report.LogLine, o printers.Options) error {
	p := newPrinter(o)
	for _, l := range lines {
		if at, err := time.Parse(time.RFC3339, l.Time); err == nil {
			l.Time = at.Format(time.TimeOnly)
		}
		if l.Source != controllerSource {
			source := printers.Paint(p.Paint.Comment, printers.CleanCell(l.Source)+"| ")
			for text := range strings.SplitSeq(formatHookOutput(l.Message), "\n") {
				p.Line(printers.CleanCell(l.Time), "   ", source, printers.CleanCell(text))
			}
			continue
		}
		if l.Level == "INFO" {
			l.Level = ""
			text := timelineSentence(l)
			if text != "" {
				l.Message = text
				l.Fields = nil
			}
		}
		p.logLine(l)
	}
	return p.Flush()
}

// timelineSentence returns a sentence for the controller's log lines about its main steps, and ""
// for other lines. The log itself keeps its keys for programs.
func timelineSentence(l report.LogLine) string {
	field := map[string]string{}
	for _, f := range l.Fields {
		field[f.Key] = f.Value
	}
	switch {
	case l.Message == "update":
		return "loading version " + field["version"]
	case l.Message == "removal":
		return "removing the application"
	case l.Message == "reconciliation":
		return "reconciling: " + reconcileReason(field["because"])
	case l.Message == "release" && field["upgraded"] == "true":
		return fmt.Sprintf("revision %s is applied: %s", field["revision"], field["why"])
	case l.Message == "release" && field["upgraded"] == "false":
		return fmt.Sprintf("revision %s is unchanged: %s", field["revision"], field["why"])
	}
	return ""
}

func reconcileReason(trigger string) string {
	return cmp.Or(map[string]string{
		"RequirementsMet":    "the package is loaded and may run",
		"SettingsChanged":    "the settings changed",
		"MaintenanceChanged": "spec.maintenance changed",
		"HookValuesChanged":  "a hook changed values",
		"DependencyChanged":  "a required module changed",
		"DriftDetected":      "objects are missing",
	}[trigger], trigger)
}
