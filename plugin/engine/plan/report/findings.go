package report

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// addFindings masks the findings of a plan, and sorts them into the lists of the report.
func (b builder) addFindings(r *Plan, findings plan.Findings) {
	r.Effects = b.effects(findings.Effects())
	for i := range r.Effects {
		r.Effects[i].Sources = nil
	}
	r.SetRemarks(b.remarks(findings.Remarks()))
	r.hasOtherDifference = slices.ContainsFunc(r.Remarks, func(f plan.Finding) bool { return f.IsDifference })
}

func (b builder) remarks(list plan.Findings) plan.Findings {
	out := slices.Clone(list)
	for i, f := range out {
		out[i].Message = b.masker.Scrub(f.Message)
		out[i].Predicate = b.masker.Scrub(f.Predicate)
		out[i].ShortMessage = b.masker.Scrub(f.ShortMessage)
	}
	return out
}

// MaskFindings masks the messages of some findings of a plan. The effects come first.
func MaskFindings(p *plan.Plan, findings plan.Findings) plan.Findings {
	if len(findings) == 0 { // most runs need no masker here
		return nil
	}
	b := newBuilder(p, p.Masker)
	return slices.Concat(b.effects(findings.Effects()), b.remarks(findings.Remarks()))
}

func (b builder) obstacles(list plan.Obstacles) plan.Obstacles {
	out := slices.Clone(list)
	for i, o := range out {
		out[i].Message = b.masker.Scrub(o.Message)
	}
	return out
}

// SetFailOn sets the values of --fail-on, and marks the findings that they accept.
func (r *Plan) SetFailOn(values failon.List) {
	r.FailOn = values
	r.Effects = plan.Findings(r.Effects).Accept(values)
	r.SetRemarks(r.Remarks.Accept(values))
}

// SetRemarks replaces the remarks, and the lists of their messages.
func (r *Plan) SetRemarks(remarks plan.Findings) {
	r.Remarks = remarks
	isWarning := func(f plan.Finding) bool { return f.Severity == plan.SeverityWarning }
	r.Warnings = append(remarks.Mistakes(), slice.Filter(r.Effects, isWarning)...).Messages()
	r.Notes = remarks.Notes().Messages()
}

// ListFindings returns the effects and the remarks.
func (r *Plan) ListFindings() plan.Findings { return slices.Concat(r.Effects, r.Remarks) }

// CountWarnings returns the number of findings that are warnings.
func (r *Plan) CountWarnings() int {
	return len(slice.Filter(r.ListFindings(), func(f plan.Finding) bool { return f.Weight() == plan.SeverityWarning }))
}

// WithoutDetails returns the report for a reader who hasn't asked for explanations.
func (r *Plan) WithoutDetails() *Plan {
	out := *r
	out.SetRemarks(r.Remarks.WithoutDetails())
	out.Hooks = slices.Clone(r.Hooks)
	for i, hook := range out.Hooks {
		out.Hooks[i].setFindings(hook.findings.WithoutDetails())
	}
	out.Objects = slices.Clone(r.Objects)
	for i, o := range out.Objects {
		if len(o.findings) > 0 {
			out.Objects[i].setFindings(o.findings.WithoutDetails())
		}
		out.Objects[i].hideServerCounter()
		if o.awaitsParent {
			out.Objects[i].Unverified = ""
		}
	}
	return &out
}

// WithShortDisclaimer returns the report with one line in place of the remarks that are disclaimers.
func (r *Plan) WithShortDisclaimer() *Plan {
	isDisclaimer := func(f plan.Finding) bool { return f.IsDisclaimer }
	first := slices.IndexFunc(r.Remarks, isDisclaimer)
	if first < 0 {
		return r
	}
	out := *r
	out.Disclaimer = r.Remarks[first].ShortMessage
	out.SetRemarks(slice.Reject(r.Remarks, isDisclaimer))
	return &out
}

func (o *Object) setFindings(findings plan.Findings) {
	o.findings = findings
	o.Notes = findings.Messages()
}

// isServerCounter reports whether a difference is the number that the server raises with each template of a DaemonSet.
func isServerCounter(d plan.Difference) bool {
	return d.Verdict == plan.VerdictServer && d.Path == ".metadata.annotations.deprecated.daemonset.template.generation"
}

func (o *Object) hideServerCounter() {
	i := slices.IndexFunc(o.Differences, isServerCounter)
	if i < 0 {
		return
	}
	at := o.Differences[i].At
	countAnnotations := func(body map[string]any) int { return len(fields.MapAt(body, "metadata", "annotations")) }
	if countAnnotations(o.Before) == 1 && countAnnotations(o.After) == 1 {
		at = at[:len(at)-1]
	}
	o.Before = fields.Remove(o.Before, at)
	o.After = fields.Remove(o.After, at)
	o.Differences = slice.Reject(o.Differences, isServerCounter)
}

// TitleObstacles returns a sentence about the lasting obstacles, without its full stop.
func (r *Plan) TitleObstacles() string {
	stops := r.Obstacles.With(plan.OutcomeStop, plan.OutcomeAsk)
	switch {
	case len(stops) == 0:
		return r.Operation + " will leave some objects as they are"
	case stops[0].Type == plan.ObstacleFailOn:
		return "--fail-on will refuse this plan"
	}
	return r.Operation + " --yes will refuse this plan"
}
