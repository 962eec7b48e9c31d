package printers

import (
	"html"
	"strings"
)

// Environments has the results of one command in several environments.
type Environments struct {
	APIVersion   string              `json:"apiVersion"`
	Kind         string              `json:"kind"`
	Environments []EnvironmentResult `json:"environments"`
}

// EnvironmentResult is the result that the command has for one environment with -e.
type EnvironmentResult struct {
	Environment string `json:"environment"`
	ExitCode    int    `json:"exitCode"`
	Error       string `json:"error,omitempty"`
	// Report is nil if the command has failed before it had a result.
	Report any `json:"report,omitempty"`
}

// Section is the part of an output that is about some environments.
type Section struct {
	Environments []string
	// Print is nil if the command has failed there.
	Print func(Options) error
}

// PrintSections prints each section below the names of its environments.
func PrintSections(sections []Section, markdown bool, o Options) error {
	p := NewPrinter(o)
	o.Parts = len(sections)
	for _, s := range sections {
		title := "Environment " + CleanCell(strings.Join(s.Environments, ", "))
		if len(s.Environments) > 1 {
			title = "Equal in " + CleanCell(strings.Join(s.Environments, ", "))
		}
		if s.Print == nil {
			title += ": failed"
		}
		if p.Part(); markdown {
			p.Line("<h3>", html.EscapeString(title), "</h3>\n")
		} else {
			p.Text(Paint(p.Paint.Header, "== "+title))
		}
		if err := p.Flush(); err != nil {
			return err
		}
		if s.Print == nil {
			continue
		}
		if err := s.Print(o); err != nil {
			return err
		}
	}
	return nil
}
