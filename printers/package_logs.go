package printers

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// controllerSource is the source of log lines from the controller itself.
const controllerSource = "controller"

// PackageLogs prints log lines with time, level, message and fields. It only prints the
// source if that isn't the controller. Fields with several lines are printed below.
func PackageLogs(lines []report.LogLine, o Options) error {
	p := newPrinter(o)
	for _, l := range lines {
		p.logLine(l)
	}
	return p.flush()
}

func (p *printer) logLine(l report.LogLine) {
	var head, text, below strings.Builder
	if l.Time != "" {
		head.WriteString(cleanCell(l.Time) + " ")
	}
	level := ""
	if l.Level != "" {
		level = fmt.Sprintf("%-5s ", cleanCell(l.Level))
	}
	if l.Source != controllerSource {
		text.WriteString(cleanCell(l.Source) + ": ")
	}
	text.WriteString(cleanParagraph(l.Message, "  "))
	for _, f := range l.Fields {
		if strings.Contains(f.Value, "\n") {
			below.WriteString("\n  " + cleanCell(f.Key) + ": " + cleanParagraph(f.Value, "    "))
			continue
		}
		text.WriteString(" " + cleanCell(f.Key) + "=" + logValue(f.Value))
	}
	color := p.paint.warn
	if l.Level == "ERROR" {
		color = p.paint.bad
	}
	if l.Level == "" || l.Level == "INFO" || l.Level == "DEBUG" {
		color = nil
	}
	p.line(head.String(), painted(color, level), text.String()+below.String())
}

// logValue quotes values that would be ambiguous.
func logValue(text string) string {
	if text == "" || strings.ContainsAny(text, " =\"\t") {
		return strconv.Quote(text)
	}
	return cleanCell(text)
}

// PackageTimeline prints log lines with the time of day, and indents the output of hooks.
func PackageTimeline(lines []report.LogLine, o Options) error {
	p := newPrinter(o)
	for _, l := range lines {
		if at, err := time.Parse(time.RFC3339, l.Time); err == nil {
			l.Time = at.Format(time.TimeOnly)
		}
		if l.Source != controllerSource {
			p.line(cleanCell(l.Time), "   ", painted(p.paint.comment, cleanCell(l.Source)+"| "), cleanCell(l.Message))
			continue
		}
		if l.Level == "INFO" {
			l.Level = ""
			if text := timelineSentence(l); text != "" {
				l.Message, l.Fields = text, nil
			}
		}
		p.logLine(l)
	}
	return p.flush()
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
