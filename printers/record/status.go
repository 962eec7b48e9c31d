package record

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"
	"github.com/fatih/color"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	planreport "github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/review"
)

// StatusKind is the kind of the result of status.
const StatusKind = "Status"

// ObjectStatus is the status of one recorded object.
type ObjectStatus struct {
	StateResource
	// Status is Ready, NotReady, Missing, or Error if the object can't be read.
	Status string `json:"status"`
	// Reason explains the status. A ready object may also have one.
	Reason string `json:"reason,omitempty"`
	// Cause has a few lines from the object's Pod, its log or its events.
	Cause []string `json:"cause,omitempty"`
	// Dependents are only set with --tree.
	Dependents []Dependent `json:"dependents,omitempty"`
	// The other fields are only set if the user has named the object.
	Since   time.Time     `json:"since,omitzero"`
	Steps   []report.Step `json:"steps,omitempty"`
	Details []string      `json:"details,omitempty"`
	Next    string        `json:"next,omitempty"`
}

// Dependent is an object that another one owns. It follows its owner, whose Depth is one less.
type Dependent struct {
	Depth  int    `json:"depth"`
	Kind   string `json:"kind"`
	Name   string `json:"name"`
	Status string `json:"status"`
}

func (p *printer) dependents(all []Dependent) {
	for _, d := range all {
		p.Line("  ", printers.Paint(p.statusColor(d.Status), fmt.Sprintf("%-9s", printers.CleanCell(d.Status))),
			fmt.Sprintf(" %-20s %s", strings.Repeat("  ", d.Depth-1)+"└ "+printers.CleanCell(d.Kind), printers.CleanCell(d.Name)))
	}
}

// StatusManifest contains the objects of one manifest, sorted by state key.
type StatusManifest struct {
	Manifest string         `json:"manifest"`
	Orphan   bool           `json:"orphan,omitempty"`
	Objects  []ObjectStatus `json:"objects"`
	// LastRun is nil if the record names no run.
	LastRun *LastRun `json:"lastRun,omitempty"`
}

// Status is the result of status.
type Status struct {
	APIVersion string           `json:"apiVersion"`
	Kind       string           `json:"kind"`
	Manifests  []StatusManifest `json:"manifests"`
	// Added has the fields that people added to the objects.
	Added []planreport.AddedField `json:"added,omitempty"`
	// Ready is the number of ready objects. Total is the number of all objects.
	Ready int `json:"ready"`
	Total int `json:"total"`
}

// NewStatus creates a result and counts the objects.
func NewStatus(manifests []StatusManifest) *Status {
	s := &Status{APIVersion: plan.APIVersion, Kind: StatusKind, Manifests: printers.OrEmpty(manifests)}
	for i := range s.Manifests {
		s.Manifests[i].Objects = printers.OrEmpty(s.Manifests[i].Objects)
		for _, o := range s.Manifests[i].Objects {
			s.Total++
			if o.Status == "Ready" {
				s.Ready++
			}
		}
	}
	return s
}

// Names lists the objects that are not ready.
func (s *Status) Names() []string {
	var names []string
	for _, m := range s.Manifests {
		for _, o := range m.Objects {
			if o.Status != "Ready" {
				names = append(names, kubectlName(o.Group, o.Kind, o.Name))
			}
		}
	}
	return names
}

// Print prints the status in the original tool's layout, followed by the reason.
func (s *Status) Print(o printers.Options) error {
	p := newPrinter(o)
	for _, m := range s.Manifests {
		if len(m.Objects) > 0 && m.Objects[0].Steps != nil {
			p.explainObjects(m)
			continue
		}
		p.manifest(m.Manifest, m.Orphan)
		if len(m.Objects) == 0 {
			p.Line("  (no state)") // scripts of the original tool look for this line
			p.Note("the record lists no objects: apply the manifest first")
		} else {
			p.Line(fmt.Sprintf("  %-9s %-20s %s", "STATUS", "KIND", "NAMESPACE/NAME"))
		}
		for _, object := range m.Objects {
			p.Line("  ", p.objectStatus(object))
			p.dependents(object.Dependents)
		}
		p.lastRun(m.LastRun)
		p.Line()
	}
	review.PrintAdded(p.Printer, s.Added, printers.RemoveAddedElsewhere)
	return p.Flush()
}

func (p *printer) objectStatus(o ObjectStatus) string {
	text := printers.Paint(p.statusColor(o.Status), fmt.Sprintf("%-9s", printers.CleanCell(o.Status))) +
		fmt.Sprintf(" %-20s %s", printers.CleanCell(o.Kind), printers.CleanCell(o.place()))
	if o.Reason != "" {
		text += "  " + printers.Paint(p.Paint.Comment, "# "+printers.CleanCell(o.Reason))
	}
	lines := []string{text}
	for _, line := range o.Cause {
		lines = append(lines, printers.CleanCell(line))
	}
	return strings.Join(lines, "\n            ")
}

// explainObjects prints the steps of each object, why it isn't ready, and what to do next.
func (p *printer) explainObjects(m StatusManifest) {
	for _, o := range m.Objects {
		status := printers.Paint(p.statusColor(o.Status), printers.CleanCell(o.Status))
		if !o.Since.IsZero() {
			status += " for " + duration.HumanDuration(max(p.Options.Now.Sub(o.Since), 0))
		}
		p.Line(printers.Paint(p.Paint.Header, printers.CleanCell(o.Kind+" "+o.place())), "  ", status, "  (manifest ", printers.CleanCell(m.Manifest), ")")
		p.Steps(o.Steps, strings.TrimSpace(strings.Join(append([]string{o.Reason}, o.Cause...), "\n")), o.Next)
		p.dependents(o.Dependents)
		if len(o.Details) > len(o.Cause) {
			p.Line("More: ", printers.CleanParagraph(strings.Join(o.Details, "\n"), "      "))
		}
	}
}

// Screen returns the lines of the status for a terminal of this height. If they don't fit, it
// omits the ready objects first.
func (s *Status) Screen(o printers.Options, height int) ([]string, error) {
	shown, lines := *s, []string(nil)
	for range 2 {
		var text strings.Builder
		o.Out = &text
		if err := shown.Print(o); err != nil {
			return nil, err
		}
		if lines = strings.Split(ansi.Hardwrap(strings.TrimRight(text.String(), "\n"), o.TerminalColumns()-1, true), "\n"); len(lines) < height-1 {
			break
		}
		shown.Manifests = nil
		for _, m := range s.Manifests {
			if m.Objects = slices.DeleteFunc(slices.Clone(m.Objects), func(o ObjectStatus) bool { return o.Status == "Ready" }); len(m.Objects) > 0 {
				shown.Manifests = append(shown.Manifests, m)
			}
		}
	}
	last := fmt.Sprintf("%d of %s ready", s.Ready, wording.Count(s.Total, "object"))
	if room := max(height-2, 0); len(lines) > room {
		last, lines = last+", "+wording.Count(len(lines)-room, "more line"), lines[:room]
	}
	return append(lines, last), nil
}

func (r StateResource) place() string {
	if r.Namespace == "" {
		return r.Name
	}
	return r.Namespace + "/" + r.Name
}

func (p *printer) statusColor(status string) *color.Color {
	switch status {
	case "Ready":
		return p.Paint.Added
	case "NotReady":
		return p.Paint.Warn
	}
	return p.Paint.Bad
}

// PrintChanged prints a line for each object whose status or reason has changed. It
// ignores objects that are no longer in the result.
func (s *Status) PrintChanged(o printers.Options, before *Status) error {
	p := newPrinter(o)
	for _, m := range s.Manifests {
		for _, object := range m.Objects {
			if !before.has(m.Manifest, object) {
				p.Line(printers.CleanCell(m.Manifest), ": ", p.objectStatus(object))
			}
		}
	}
	return p.Flush()
}

func (s *Status) has(manifest string, o ObjectStatus) bool {
	return slices.ContainsFunc(s.Manifests, func(m StatusManifest) bool {
		return m.Manifest == manifest && slices.ContainsFunc(m.Objects, func(old ObjectStatus) bool {
			return old.StateResource == o.StateResource && old.Status == o.Status && old.Reason == o.Reason && slices.Equal(old.Cause, o.Cause)
		})
	})
}
