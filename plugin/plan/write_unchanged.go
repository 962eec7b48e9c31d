package plan

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"

// unchangedNote is the note for unchanged objects that are written anyway.
const unchangedNote = "it is unchanged, but written again (--always-write)"

// WriteUnchanged makes the plan also write unchanged objects, as the original tool does on every
// apply. It skips objects that others create, objects that are never updated, and finished Jobs. No
// live value changes, but the write takes over fields that another manager spelled differently. The
// plan must be made with Planner.Refresh and Planner.KeepEvidence.
func (p *Plan) WriteUnchanged() {
	for _, o := range p.Objects {
		if o.Op != OpNone || o.Live == nil || o.Send == nil || o.evidence == nil || o.Finished || o.Strategy.LeftAlone() || o.Strategy.Update == rules.UpdateSkip {
			continue
		}
		if o.Mapping.OnlyPut() {
			o.Send = merged(o.Live, o.Send, *o.evidence)
		}
		o.Op, o.Force = OpUpdate, true
		o.Notes = append(o.Notes, unchangedNote)
	}
}
