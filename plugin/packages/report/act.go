package report

import (
	"crypto/sha256"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	planreport "github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
)

// ActVerb is the kind of an Act. The write of an apply has its plan.Op as the verb.
type ActVerb string

// The other kinds of acts.
const (
	ActDeleted ActVerb = "deleted"
	ActWrote   ActVerb = "wrote"
	ActSet     ActVerb = "set"
	// ActDropped is a value that a hook has set in the previous save, but not in this one.
	ActDropped ActVerb = "no longer sets"
	// ActRestarted is a workload whose Pod template an apply has changed.
	ActRestarted ActVerb = "restarted"
	// ActFound is a finding about the writes of an apply.
	ActFound ActVerb = "found"
)

// Act is a change that has taken effect, or a finding about such changes. All its parts are masked.
// Only "packages dev --show-secrets" unmasks Object, and the Content of a hook's act.
type Act struct {
	// Hook is "" for an act of the apply.
	Hook string
	Verb ActVerb
	// Target is an object, the path of a value, or the message of a finding.
	Target string
	// Content is the change of the value, or the written fields. It may be "".
	Content string
	// Object is set for a write of an apply in "packages dev", and Finding for ActFound.
	Object  *planreport.Object
	Finding *plan.Finding
	// Digest identifies the unmasked new value of ActSet. Never print or store it.
	Digest [sha256.Size]byte
}

// Replaces reports whether an earlier act is outdated by this one. Two applies may change different
// fields of one object, and both acts then count.
func (a Act) Replaces(earlier Act) bool {
	hasSameTarget := a.Hook == earlier.Hook && a.Verb == earlier.Verb && a.Target == earlier.Target
	return hasSameTarget && (a.Hook != "" || a.Content == earlier.Content)
}
