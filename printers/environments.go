package printers

import (
	"fmt"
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

// MaxCommentBytes is below the 65,536 characters of a comment on GitHub.
const MaxCommentBytes = 65000

// PrintSections prints each section below the names of its environments. In Markdown, they share one comment.
func PrintSections(sections []Section, markdown bool, o Options) error {
	p := NewPrinter(o)
	room := MaxCommentBytes
	for i, s := range sections {
		var body strings.Builder
		o.Out = &body
		o.Parts = len(sections)
		if s.Print != nil {
			if err := s.Print(o); err != nil {
				return err
			}
		}
		heading := "<h3>" + html.EscapeString(s.title()) + "</h3>\n"
		room -= len(heading) + body.Len() + len("\n\n")
		p.Part()
		switch {
		case !markdown:
			p.Text(Paint(p.Paint.Header, "== "+s.title()))
		case room < 0:
			p.Line(fmt.Sprintf("> **This comment is incomplete:** the last %d of %d parts are left out. Compare fewer environments at once.",
				len(sections)-i, len(sections)))
			return p.Flush()
		default:
			p.Line(heading)
		}
		p.Write(body.String())
	}
	return p.Flush()
}

func (s Section) title() string {
	title := "Environment " + CleanCell(strings.Join(s.Environments, ", "))
	if len(s.Environments) > 1 {
		title = "Equal in " + CleanCell(strings.Join(s.Environments, ", "))
	}
	if s.Print == nil {
		title += ": failed"
	}
	return title
}
