package record

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/fatih/color"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	planreport "github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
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

// Status is the result of status.
type Status struct {
	APIVersion string                 `json:"apiVersion"`
	Kind       string                 `json:"kind"`
	Manifests  []facts.ManifestStatus `json:"manifests"`
	// Previews are those of the tazuna.yaml, the oldest first.
	Previews []Preview `json:"previews,omitempty"`
	// Added has the fields that people added to the objects.
	Added []planreport.AddedField `json:"added,omitempty"`
	// WarningsNotChecked explains why objects may lack warnings.
	WarningsNotChecked string `json:"warningsNotChecked,omitempty"`
	// Ready is the number of ready objects. Total is the number of all objects.
	Ready int `json:"ready"`
	Total int `json:"total"`
	// LeftOut counts the recorded objects that -n has filtered out.
	LeftOut int `json:"leftOut,omitempty"`
}

// NewStatus creates a result and counts the objects.
func NewStatus(manifests []facts.ManifestStatus) *Status {
	s := &Status{APIVersion: plan.APIVersion, Kind: StatusKind, Manifests: printers.OrEmpty(manifests)}
	for i := range s.Manifests {
		s.Manifests[i].Objects = printers.OrEmpty(s.Manifests[i].Objects)
		s.Added = append(s.Added, s.Manifests[i].Added...)
		for _, o := range s.Manifests[i].Objects {
			s.Total++
			if o.Status == statusReady {
				s.Ready++
			}
		}
	}
	return s
}

// CountUndeployed counts the releases whose last revision Helm hasn't completed.
func (s *Status) CountUndeployed() int {
	return len(slice.Filter(s.Manifests, func(m facts.ManifestStatus) bool { return m.Helm.IsUndeployed() }))
}

// describeRelease returns an escaped text.
func describeRelease(r *facts.HelmRelease) string {
	return printers.CleanCell(joinTexts(": ", r.Status, r.Description))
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
		if hasSteps(m) {
			for _, object := range m.Objects {
				if len(object.Details) <= len(object.Cause) {
					object.Details = nil
				}
				p.explainObject(formatManifest(m), printers.CleanCell(object.Kind+" "+object.Place()), withCauseFirst(object))
			}
			if m.Helm.IsUndeployed() {
				p.Text("Helm's status: ", describeRelease(m.Helm))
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
		if m.Helm != nil {
			p.Text("  Helm's status: ", describeRelease(m.Helm))
			p.Text("  Drift: not checked. To check it: ", printers.CleanCell(m.DriftCommand))
		}
		if m.Remedies.ForRun != "" {
			p.Text("  ", printers.CleanCell(m.Remedies.ForRun))
		}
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

// describeChange returns the lines of an object, or "" if they are the same as before. before may be nil.
func (p *printer) describeChange(before, after *facts.ObjectStatus) string {
	if reflect.DeepEqual(before, after) { // that is much faster, and true for most objects
		return ""
	}
	text := p.objectStatus(*after)
	if before != nil && text == p.objectStatus(*before) {
		return ""
	}
	return text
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

func hasSteps(m facts.ManifestStatus) bool { return len(m.Objects) > 0 && m.Objects[0].Steps != nil }

// explainObject prints the steps of an object, why it isn't ready, and what to do next. name is escaped.
func (p *printer) explainObject(manifest, name string, o facts.ObjectStatus) {
	status := printers.Paint(p.statusColor(o.Status), printers.CleanCell(o.Status))
	if !o.Since.IsZero() {
		status += " for " + duration.HumanDuration(max(p.Options.Now.Sub(o.Since), 0))
	}
	p.Text(printers.Paint(p.Paint.Header, name), "  ", status, "  (", strings.ToLower(p.Options.NameUnit()), " ", printers.CleanCell(manifest), ")")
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
	former := make(map[key]*facts.ObjectStatus, before.Total)
	for _, m := range before.Manifests {
		for i, object := range m.Objects {
			former[key{formatManifest(m), object.Resource}] = &m.Objects[i]
		}
	}
	p := newPrinter(o)
	for _, m := range s.Manifests {
		for i, object := range m.Objects {
			at := key{formatManifest(m), object.Resource}
			if line := p.describeChange(former[at], &m.Objects[i]); line != "" {
				p.Line(printers.CleanCell(formatManifest(m)), ": ", line)
			}
			delete(former, at)
		}
	}
	for _, m := range before.Manifests {
		for _, object := range m.Objects {
			if _, hasLeft := former[key{formatManifest(m), object.Resource}]; hasLeft {
				p.Line(printers.CleanCell(formatManifest(m) + ": " + object.Kind + " " + object.Place() + " is no longer recorded"))
			}
		}
	}
	if s.WarningsNotChecked != before.WarningsNotChecked {
		s.printUnchecked(p)
	}
	return p.Flush()
}

// formatManifest tells a manifest from those of the same name.
func formatManifest(m facts.ManifestStatus) string {
	return formatTitle(m.Manifest, m.Environment) + withPrefix(" in ", m.RecordNamespace)
}
