package runtime

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	planreport "github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// plannedActs has the acts of a plan that haven't taken effect yet. The zero value has none.
type plannedActs struct {
	writes map[object.Ref]plannedWrite
	// isTaken has the findings that an earlier write has brought up.
	isTaken map[*plan.Finding]bool
}

// plannedWrite has the acts that take effect with the write of one object.
type plannedWrite struct {
	isDeletion bool
	acts       []report.Act
}

// planActs describes the writes of a plan. It also returns the findings that depend on no write.
// shown is the report of the plan. Without it, the acts only name objects and fields.
func planActs(p *plan.Review, shown *planreport.Plan, masker mask.Masker) (planned plannedActs, immediate []report.Act) {
	planned.writes = map[object.Ref]plannedWrite{}
	planned.isTaken = map[*plan.Finding]bool{}
	for i, o := range p.Objects {
		if !o.Op.Writes() {
			continue
		}
		acts := describeWrite(o, masker)
		if shown != nil {
			acts[0].Object = withoutForecast(shown.Objects[i])
		}
		planned.writes[o.Ref] = plannedWrite{isDeletion: o.Op == plan.OpDelete, acts: acts}
	}
	if shown == nil {
		return planned, nil
	}
	for i, effect := range p.Findings.Effects() {
		act := describeFinding(shown.Effects[i])
		if !planned.attach(act, effect.Sources) {
			immediate = append(immediate, act)
		}
	}
	for _, remark := range shown.Remarks.WithoutDetails() {
		immediate = append(immediate, describeFinding(remark))
	}
	return planned, immediate
}

// describeWrite returns the act of a write, and then that of its restart.
func describeWrite(o *plan.Object, masker mask.Masker) []report.Act {
	var paths []string
	for _, d := range o.Differences {
		paths = append(paths, d.Path)
	}
	target := masker.Scrub(o.Ref.Brief())
	acts := []report.Act{{Verb: report.ActVerb(o.Op), Target: target, Content: masker.Scrub(joinFirst("", paths))}}
	if o.RestartsPods() {
		acts = append(acts, report.Act{Verb: report.ActRestarted, Target: target})
	}
	return acts
}

func describeFinding(f plan.Finding) report.Act {
	return report.Act{Verb: report.ActFound, Target: strings.ReplaceAll(f.Message, "\n", " "), Finding: &f}
}

// withoutForecast removes the remarks that only hold before the write.
func withoutForecast(o planreport.Object) *planreport.Object {
	o.Notes = slices.DeleteFunc(o.Notes, func(note string) bool { return note == o.Unverified })
	o.Unverified = ""
	o.State = ""
	return &o
}

// attach makes an act take effect with the first write of some objects. It returns false if none is written.
func (p plannedActs) attach(act report.Act, objects []*plan.Object) (isAttached bool) {
	for _, o := range objects {
		write, isPlanned := p.writes[o.Ref]
		if isPlanned {
			write.acts = append(write.acts, act)
			p.writes[o.Ref] = write
			isAttached = true
		}
	}
	return isAttached
}

// take returns the acts of a write that the API server has accepted. It returns each act once.
func (p plannedActs) take(w cluster.Write) []report.Act {
	write := p.writes[w.Ref]
	if write.isDeletion && !w.IsDeletion {
		return nil
	}
	delete(p.writes, w.Ref)
	var acts []report.Act
	for _, act := range write.acts {
		if act.Finding != nil && p.isTaken[act.Finding] {
			continue
		}
		p.isTaken[act.Finding] = true
		acts = append(acts, act)
	}
	return acts
}
