package plan

import (
	"slices"
	"strings"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// FieldVerdict is the result of the three-way comparison for one path (docs/reference/diff.md).
type FieldVerdict string

// Verdicts of a path.
const (
	VerdictSame        FieldVerdict = "same"
	VerdictChange      FieldVerdict = "change"      // the files have a new value
	VerdictDrift       FieldVerdict = "drift"       // the applied value was changed in the cluster
	VerdictRemove      FieldVerdict = "remove"      // removed from the files, no other owner
	VerdictRelease     FieldVerdict = "release"     // removed from the files, but another manager or a default keeps it
	VerdictConflict    FieldVerdict = "conflict"    // another manager owns it with another value
	VerdictServer      FieldVerdict = "server"      // only the server's dry-run changes it
	VerdictIneffective FieldVerdict = "ineffective" // the server reverts the desired value
	VerdictLeft        FieldVerdict = "left"        // a rule leaves it to the cluster
	VerdictImmutable   FieldVerdict = "immutable"   // the server refuses to change it
)

// Difference describes one path of one object. HasLive and HasDesired distinguish a missing value
// from null. Live and Desired are only masked in a report.
type Difference struct {
	// At is the path. It identifies an item of a list by the keys that the schema defines.
	At fieldpath.Path `json:"-"`
	// Path is At as text.
	Path       string           `json:"path"`
	Verdict    FieldVerdict     `json:"verdict"`
	Live       any              `json:"live,omitempty"`
	Desired    any              `json:"desired,omitempty"`
	HasLive    bool             `json:"hasLive"`
	HasDesired bool             `json:"hasDesired"`
	Authors    []compare.Author `json:"authors,omitempty"`
	// AuthorUnknown is set if managedFields doesn't show who changed the value. For example,
	// a deleted field has no owner.
	AuthorUnknown bool `json:"authorUnknown,omitempty"`
	// Because is the reason for the verdict.
	Because string `json:"because,omitempty"`
	// Origin is the position of the field as FILE:LINE, or FILE if the line is unknown. For a field
	// that the file lacks, the line is that of the mapping or list around it.
	Origin string `json:"origin,omitempty"`
	// RestartsPods is set if writing the difference starts a rollout.
	RestartsPods bool `json:"-"`
	// IsByHand is set if writing the difference overwrites an edit that a person has made since the last apply.
	IsByHand bool `json:"-"`
	// LosesSecret is set if writing the difference overwrites a value of a Secret that others have written.
	LosesSecret bool `json:"-"`
	// Added is set in a report if the field was added by hand.
	Added bool `json:"-"`
}

// Under reports whether a path lies at or below a prefix, as users write it:
// with or without the leading dot.
func (d Difference) Under(prefix string) bool {
	want := "." + strings.TrimPrefix(prefix, ".")
	return prefix == "" || d.Path == want || strings.HasPrefix(d.Path, want+".") || strings.HasPrefix(d.Path, want+"[")
}

// IsForeign reports whether another user or a controller has set the live value.
func (d Difference) IsForeign() bool {
	return d.Verdict == VerdictDrift || d.Verdict == VerdictConflict
}

// OwnersToAdopt names the deploying tools that own fields with a conflict.
// --adopt takes these fields over.
func OwnersToAdopt(list []Difference) []string {
	var out []string
	for _, d := range list {
		for _, a := range d.Authors {
			if d.Verdict == VerdictConflict && (a.IsServerSideTool() || a.Manager == kinds.ArgoManager) {
				out = append(out, a.Manager)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Explanation has a verdict for every path of an object, also for unchanged paths.
type Explanation struct {
	Basis Basis
	// Paths have no values. Files and Applied have them, unmasked and unchanged by rules.
	Paths          []ExplainedPath
	Files, Applied map[string]any
}

// ExplainedPath is one path in the files or the last apply.
type ExplainedPath struct {
	Difference
	// Applied is the last-applied value, if it is known.
	Applied    any  `json:"applied,omitempty"`
	HasApplied bool `json:"hasApplied"`
	// Owners are all managers of the path, including this tool.
	Owners []compare.Author `json:"owners,omitempty"`
}

// Basis is the source of the last-applied values of an object.
type Basis string

// Sources of the last-applied values, best first.
const (
	BasisUnchanged  Basis = "the record: the files are as they were applied last"
	BasisRecord     Basis = "the record's copy of the last apply"
	BasisKapp       Basis = "the annotation " + compare.KappOriginal
	BasisAnnotation Basis = "the annotation " + compare.KubectlLastApplied
	BasisHelm       Basis = "the manifest of its Helm release"
	BasisFields     Basis = "managedFields alone: which fields are ours is known, what they were is not"
)
