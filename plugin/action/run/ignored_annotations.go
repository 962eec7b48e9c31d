package run

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// noteIgnoredAnnotations returns the standing remark about the hook and order annotations of other tools, or none.
func noteIgnoredAnnotations(objects []object.Object) (remarks plan.Findings) {
	for _, m := range rules.DescribeIgnored(objects) {
		note := plan.Caution(plan.TypeInput, "%s", m.Text).About(m.Objects...)
		note.IsStanding = true
		remarks.Add(note)
	}
	return remarks
}

// narrowIgnoredAnnotations gives that remark a short message about the objects that the plan writes.
func narrowIgnoredAnnotations(remarks plan.Findings, p *plan.Plan) plan.Findings {
	var written []object.Object
	for _, o := range p.Objects {
		if o.Op.Writes() && !o.IsRemovedFromFiles() {
			written = append(written, o.Desired)
		}
	}
	for _, m := range rules.DescribeIgnored(written) {
		for i, f := range remarks {
			if f.IsStanding {
				remarks[i].ShortMessage = m.Text
			}
		}
	}
	return remarks
}
