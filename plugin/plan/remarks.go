package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// Remarks collects warnings and notes for the user, each once.
type Remarks struct{ Warnings, Notes []string }

// AddWarning adds a warning.
func (r *Remarks) AddWarning(format string, args ...any) {
	r.Warnings = appendOnce(r.Warnings, fmt.Sprintf(format, args...))
}

// AddNote adds the explanation of something that may surprise the user.
func (r *Remarks) AddNote(format string, args ...any) {
	r.Notes = appendOnce(r.Notes, fmt.Sprintf(format, args...))
}

func appendOnce(lines []string, line string) []string {
	if slices.Contains(lines, line) {
		return lines
	}
	return append(lines, line)
}

// PrependRemarks puts remarks from before the comparison in front of those of the plan.
func (p *Plan) PrependRemarks(r Remarks) {
	scrub := func(texts []string) (out []string) {
		for _, text := range texts {
			out = append(out, mask.Masker{Secrets: p.Secrets}.Scrub(text))
		}
		return out
	}
	p.Warnings = append(scrub(r.Warnings), p.Warnings...)
	p.Notes = append(scrub(r.Notes), p.Notes...)
}

// Actor names the owner of the rights with which a plan is made. Its zero value is the reader of the plan.
type Actor string

// Controller is the Actor for applications.
const Controller Actor = "the controller"

// DescribeDenial returns a text such as "you may not list Pods".
func (a Actor) DescribeDenial(request string) string {
	return cmp.Or(string(a), "you") + " may not " + request
}
