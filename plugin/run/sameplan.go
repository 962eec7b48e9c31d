package run

import (
	"reflect"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// sameAsShown reports whether a new plan has the same changes as the one that the user has seen. It
// also compares values of Secrets, which masked reports hide. Its unmasked reports must not leave
// the function.
func sameAsShown(shown, next *plan.Plan) bool {
	return sameChanges(comparableReport(shown), comparableReport(next))
}

// comparableReport is the report of a plan without the fields that are left to the cluster:
// they may change at any time.
func comparableReport(p *plan.Plan) *plan.Report {
	r := p.Report(mask.Masker{Show: true})
	for i, o := range p.Objects {
		r.Objects[i].Before, r.Objects[i].After = o.WithoutLeft(r.Objects[i].Before), o.WithoutLeft(r.Objects[i].After)
		r.Objects[i].Hidden = nil
	}
	return r
}

func sameChanges(a, b *plan.Report) bool {
	return reflect.DeepEqual(changedObjects(a), changedObjects(b)) && reflect.DeepEqual(a.RecordOnly, b.RecordOnly)
}

// changedObjects returns the changed objects without their readiness, which may change at any time.
func changedObjects(r *plan.Report) []plan.ObjectReport {
	var out []plan.ObjectReport
	for _, o := range r.Objects {
		if o.Op == plan.OpNone {
			continue
		}
		o.State, o.Info = "", ""
		out = append(out, o)
	}
	return out
}
