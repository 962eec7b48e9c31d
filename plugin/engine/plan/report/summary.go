package report

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"

// Summary counts the operations and waits of a report.
type Summary struct {
	Create    int `json:"create"`
	Delete    int `json:"delete"`
	Update    int `json:"update"`
	Noop      int `json:"noop"`
	Exists    int `json:"exists"`
	Adopt     int `json:"adopt"`
	Replace   int `json:"replace"`
	Refused   int `json:"refused"`
	Blocked   int `json:"blocked"`
	Skip      int `json:"skip"`   // differ, and are never updated
	Failed    int `json:"failed"` // could not be planned
	Hidden    int `json:"hidden"` // differences that are not shown by default
	Leftover  int `json:"leftover"`
	Reconcile int `json:"waitReconcile"`
	WaitGone  int `json:"waitDelete"`
	WaitNoop  int `json:"waitNoop"`
	// Omitted is the number of changed objects that apply or destroy leaves out.
	Omitted int `json:"omitted,omitempty"`
	// RecordOnly is the number of manifests where only the record would be written.
	RecordOnly int `json:"recordOnly"`
}

func summarise(r *Plan) Summary {
	var s Summary
	for _, o := range r.Objects {
		s.countOp(o.Op)
		switch o.WaitTo {
		case "reconcile":
			s.Reconcile++
		case "delete":
			s.WaitGone++
		default:
			s.WaitNoop++
		}
		s.Hidden += len(o.Hidden)
	}
	s.Leftover = len(r.Leftover)
	s.RecordOnly = len(r.RecordOnly)
	return s
}

func (s *Summary) countOp(op plan.Op) {
	switch op {
	case plan.OpCreate:
		s.Create++
	case plan.OpUpdate:
		s.Update++
	case plan.OpDelete:
		s.Delete++
	case plan.OpAdopt:
		s.Adopt++
	case plan.OpReplace:
		s.Replace++
	case plan.OpRefuse:
		s.Refused++
	case plan.OpBlocked:
		s.Blocked++
	case plan.OpExists:
		s.Exists++
	case plan.OpSkip:
		s.Skip++
	case plan.OpError:
		s.Failed++
	default:
		s.Noop++
	}
}

// SummarisesItsOps reports whether the summary counts the operations of the objects.
func (r *Plan) SummarisesItsOps() bool {
	s := r.Summary
	want := summarise(r)
	return s.Create == want.Create && s.Update == want.Update && s.Delete == want.Delete
}
