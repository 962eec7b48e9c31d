package record

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fatih/color"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	planreport "github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/review"
)

// StatusKind is the kind of the result of status.
const StatusKind = "Status"

// These are the values of ObjectStatus.Status.
const (
	statusReady    = "Ready"
	statusNotReady = "NotReady"
	statusMissing  = "Missing"
	statusError    = "Error"
)

func (p *printer) dependents(all []facts.Dependent) {
	for _, d := range all {
		p.Line("  ", printers.Paint(p.statusColor(d.Status), fmt.Sprintf("%-9s", printers.CleanCell(d.Status))),
			fmt.Sprintf(" %-20s %s", strings.Repeat("  ", d.Depth-1)+"└ "+printers.CleanCell(d.Kind), printers.CleanCell(d.Name)),
			withPrefix("  ", printers.CleanCell(describePod(d.PodFacts, p.Options.Now))))
	}
}

// StatusManifest contains the objects of one manifest, sorted by state key.
type StatusManifest struct {
	Manifest string `json:"manifest"`
	// Environment is only set if the manifest has several.
	Environment string `json:"environment,omitempty"`
	// RecordNamespace is only set for a record that -n or -A has found in a team's namespace.
	RecordNamespace string `json:"recordNamespace,omitempty"`
	// Name and Flags select the record and the cluster in a suggested command. Name defaults to Manifest.
	Name    string               `json:"-"`
	Flags   string               `json:"-"`
	Orphan  bool                 `json:"orphan,omitempty"`
	Objects []facts.ObjectStatus `json:"objects"`
	// Locked is the mark of "state lock".
	Locked *state.Freeze `json:"locked,omitempty"`
	// Record is for PrintWide.
	Record *state.Record `json:"-"`
	// LastRun is nil if the record names no run.
	LastRun *LastRun `json:"lastRun,omitempty"`
	// DriftUnknown is the reason why more objects may have drifted. Notes name other facts that
	// aren't checked. Both are for the Overview.
	DriftUnknown string   `json:"-"`
	Notes        []string `json:"-"`
}

// Status is the result of status.
type Status struct {
	APIVersion string           `json:"apiVersion"`
	Kind       string           `json:"kind"`
	Manifests  []StatusManifest `json:"manifests"`
	// Previews are those of the tazuna.yaml, the oldest first.
	Previews []Preview `json:"previews,omitempty"`
	// Added has the fields that people added to the objects.
	Added []planreport.AddedField `json:"added,omitempty"`
	// WarningsNotChecked explains why objects may lack warnings.
	WarningsNotChecked string `json:"warningsNotChecked,omitempty"`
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
			if o.Status == statusReady {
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
			if o.Status != statusReady {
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
		if m.isExplanation() {
			for _, object := range m.Objects {
				if len(object.Details) <= len(object.Cause) {
					object.Details = nil
				}
				p.explainObject(m.title(), printers.CleanCell(object.Kind+" "+object.Place()), withCauseFirst(object))
			}
			continue
		}
		p.manifest(m.Manifest, m.Environment, m.Orphan)
		if m.RecordNamespace != "" {
			p.Line("  Record namespace: ", printers.CleanCell(m.RecordNamespace))
		}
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
		if m.Locked != nil {
			p.Note(m.Locked.String())
		}
		p.Line()
	}
	s.printUnchecked(p)
	review.PrintAdded(p.Printer, s.Added, printers.RemoveAddedElsewhere)
	p.printPreviews(s.Previews)
	return p.Flush()
}

func (p *printer) objectStatus(o facts.ObjectStatus) string {
	o = withCauseFirst(o)
	text := printers.Paint(p.statusColor(o.Status), fmt.Sprintf("%-9s", printers.CleanCell(o.Status))) +
		fmt.Sprintf(" %-20s %s", printers.CleanCell(o.Kind), printers.CleanCell(o.Place()))
	if o.Reason != "" {
		text += "  " + printers.Paint(p.Paint.Comment, "# "+printers.CleanCell(o.Reason))
	}
	lines := []string{text}
	for _, line := range slices.Concat(o.Cause, listRemarks(o, p.Options.Now)) {
		lines = append(lines, printers.CleanCell(line))
	}
	if o.Note != "" {
		lines = append(lines, o.Note)
	}
	return strings.Join(lines, "\n            ")
}

func (m StatusManifest) isExplanation() bool { return len(m.Objects) > 0 && m.Objects[0].Steps != nil }

// explainObject prints the steps of an object, why it isn't ready, and what to do next. name is escaped.
func (p *printer) explainObject(manifest, name string, o facts.ObjectStatus) {
	status := printers.Paint(p.statusColor(o.Status), printers.CleanCell(o.Status))
	if !o.Since.IsZero() {
		status += " for " + duration.HumanDuration(max(p.Options.Now.Sub(o.Since), 0))
	}
	p.Text(printers.Paint(p.Paint.Header, name), "  ", status, "  (manifest ", printers.CleanCell(manifest), ")")
	why := slices.Concat([]string{o.Reason}, o.Cause, listRemarks(o, p.Options.Now), []string{o.Note})
	p.Steps(o.Steps, strings.TrimSpace(strings.Join(why, "\n")), o.Next)
	p.dependents(o.Dependents)
	if len(o.Details) > 0 {
		p.Labelled("More: ", strings.Join(o.Details, "\n"))
	}
}

func (p *printer) statusColor(status string) *color.Color {
	switch status {
	case statusReady:
		return p.Paint.Added
	case statusNotReady:
		return p.Paint.Warn
	}
	return p.Paint.Bad
}

// PrintChanged prints a line for each object whose status, reason or warnings have changed, or that has
// left its record.
func (s *Status) PrintChanged(o printers.Options, before *Status) error {
	type key struct {
		manifest string
		facts.Resource
	}
	former := map[key]facts.ObjectStatus{}
	for _, m := range before.Manifests {
		for _, object := range m.Objects {
			former[key{m.title(), object.Resource}] = object
		}
	}
	p := newPrinter(o)
	for _, m := range s.Manifests {
		for _, object := range m.Objects {
			at := key{m.title(), object.Resource}
			if line := p.objectStatus(object); line != p.objectStatus(former[at]) {
				p.Line(printers.CleanCell(m.title()), ": ", line)
			}
			delete(former, at)
		}
	}
	for _, m := range before.Manifests {
		for _, object := range m.Objects {
			if _, hasLeft := former[key{m.title(), object.Resource}]; hasLeft {
				p.Line(printers.CleanCell(m.title() + ": " + object.Kind + " " + object.Place() + " is no longer recorded"))
			}
		}
	}
	if s.WarningsNotChecked != before.WarningsNotChecked {
		s.printUnchecked(p)
	}
	return p.Flush()
}

// title tells a manifest from those of the same name.
func (m StatusManifest) title() string {
	return formatTitle(m.Manifest, m.Environment) + withPrefix(" in ", m.RecordNamespace)
}
