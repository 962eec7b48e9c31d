package report

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"

// NewPast returns the report of changes that have been made. Both lists must be parts of other reports,
// which have masked them.
func NewPast(objects []Object, findings plan.Findings) *Plan {
	r := &Plan{APIVersion: plan.APIVersion, Kind: Kind, Objects: objects, Effects: findings.Effects(), IsPast: true}
	r.SetRemarks(findings.Remarks())
	r.Summary = summarise(r)
	return r
}
