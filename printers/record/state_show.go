package record

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// StateShowKind is the kind of the result of state show.
const StateShowKind = "StateEntries"

// ShownEntry contains all information about one recorded object.
type ShownEntry struct {
	Manifest string `json:"manifest"`
	StateEntry
	// UID, ResourceVersion and Order are from the last apply. They are empty if the
	// record doesn't contain them.
	UID             string `json:"uid,omitempty"`
	ResourceVersion string `json:"resourceVersion,omitempty"`
	Order           int    `json:"order,omitempty"`
	// Live is the current state of the object: present, missing, replaced (with another
	// UID than at the last apply), or the reason why it can't be read.
	Live string `json:"live"`
	// Authors are the managers in the live object's managedFields.
	Authors []compare.Author `json:"authors,omitempty"`
	// LastApplied is the last applied object with masked secrets, or nil if it is
	// unknown.
	LastApplied map[string]any `json:"lastApplied,omitempty"`
}

// StateShow is the result of state show.
type StateShow struct {
	APIVersion string       `json:"apiVersion"`
	Kind       string       `json:"kind"`
	Entries    []ShownEntry `json:"entries"`
}

// NewStateShow creates a result from entries.
func NewStateShow(entries []ShownEntry) *StateShow {
	return &StateShow{APIVersion: plan.APIVersion, Kind: StateShowKind, Entries: printers.OrEmpty(entries)}
}

// Names lists the shown objects.
func (s *StateShow) Names() []string {
	var names []string
	for _, e := range s.Entries {
		names = append(names, kubectlName(e.Group, e.Kind, e.Name))
	}
	return names
}

// Print prints each entry with its record, the authors of the live object, and the last
// applied object as YAML.
func (s *StateShow) Print(o printers.Options) error {
	for _, e := range s.Entries {
		o.Names = o.Names.With(e.Ref())
	}
	p := newPrinter(o)
	for _, e := range s.Entries {
		if err := p.shownEntry(e); err != nil {
			return err
		}
	}
	return p.Flush()
}

func (p *printer) shownEntry(e ShownEntry) error {
	if p.Options.Terminal {
		p.Line(printers.Paint(p.Paint.Header, p.entryName(e.StateEntry)))
		p.field("Manifest", e.Manifest)
		p.field("API version", strings.TrimPrefix(e.Group+"/"+e.Version, "/"))
	} else {
		p.manifest(e.Manifest, "", false)
		p.field("Resource", e.label())
	}
	p.field("Hash", cmp.Or(e.ContentHash, e.hash()))
	if e.UID != "" {
		p.field("UID", e.UID+", resource version "+e.ResourceVersion)
	}
	p.field("Live", e.Live)
	for _, a := range e.Authors {
		p.field("Written by", authorLine(a))
	}
	if e.LastApplied == nil {
		p.field("Last applied", "unknown")
		p.Line()
		return nil
	}
	data, err := yamlio.Encode(e.LastApplied)
	if err != nil {
		return fmt.Errorf("print %s: %w", e.label(), err)
	}
	p.Line("  Last applied:")
	for line := range strings.Lines(string(data)) {
		p.Line("    ", printers.Clean(strings.TrimSuffix(line, "\n")))
	}
	p.Line()
	return nil
}

// field prints a labelled value. On a terminal, the values stand in one column.
func (p *printer) field(label, value string) {
	label += ": "
	if p.Options.Terminal {
		label = fmt.Sprintf("%-*s", len("Last applied: "), label)
	}
	p.Labelled("  "+label, printers.CleanCell(value))
}

func authorLine(a compare.Author) string {
	text := a.Manager + " (" + a.Operation
	if a.Subresource != "" {
		text += ", " + a.Subresource
	}
	text += ")"
	if a.Time != nil {
		text += " at " + a.Time.UTC().Format(time.RFC3339)
	}
	return text
}
