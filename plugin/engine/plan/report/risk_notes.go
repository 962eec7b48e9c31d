package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxRiskNames limits the names in one note.
const maxRiskNames = 3

const lostFieldsFormat = "loses the field %s"

// risk is a part of a note. The notes of an object join the names of equal risks.
type risk struct {
	kind plan.Risk
	// format has one %s for the names, unless name is empty.
	format, name string
}

// WithRisks returns the report with a note for each change that deserves a look. It only reads masked values.
func (r *Plan) WithRisks() *Plan {
	var notes plan.Findings
	for _, o := range r.WithHooks() {
		risks := o.listRisks()
		if r.Operation == state.OperationRollback && !o.mayHaveData() { // a lower version is its purpose
			risks = slice.Reject(risks, func(found risk) bool { return found.kind == plan.RiskLowerVersion })
		}
		notes.Add(o.describeRisks(risks)...)
	}
	if len(notes) == 0 {
		return r
	}
	out := *r
	out.SetRemarks(slices.Concat(r.Remarks, notes))
	return &out
}

// mayHaveData reports whether an object is a workload with a PVC, or a custom resource.
func (o Object) mayHaveData() bool {
	ref := o.ref()
	return !kinds.IsBuiltIn(ref.Group) || len(kinds.ListClaimUses(ref, o.After)) > 0
}

func (o Object) ref() object.Ref {
	return object.Ref{Group: schema.FromAPIVersionAndKind(o.APIVersion, o.Kind).Group, Kind: o.Kind, Namespace: o.Namespace, Name: o.Name}
}

// listRisks only names the privileges and the mistakes of a first installation, since all of it is new.
func (o Object) listRisks() []risk {
	switch {
	case o.Op == plan.OpDelete || o.Op == plan.OpSkip || o.Missing || o.After == nil:
		return nil
	case o.Similar != nil:
		return o.SinceSimilar().listChangeRisks()
	case o.Before != nil:
		return o.listChangeRisks()
	}
	if changed, hasPredecessor := o.SincePredecessor(); hasPredecessor {
		return changed.listChangeRisks()
	}
	risks := slices.Concat(o.listNewPrivileges(), o.listLowLimits())
	if o.IsAddition {
		risks = append(risks, o.listNewHosts()...)
	}
	if o.IsAddition && (len(o.ListPermissions()) > 0 || o.isBinding()) {
		risks = append(risks, risk{kind: plan.RiskPermission, format: "grants new permissions"})
	}
	return risks
}

func (o Object) listChangeRisks() []risk {
	risks := slices.Concat(o.listNewPrivileges(), o.listOpenings(), o.listNewHosts(), o.findNewServiceType(), o.listLowLimits())
	for _, key := range o.emptiedKeys {
		risks = append(risks, newEmptiedRisk(key))
	}
	isOpened := slices.ContainsFunc(risks, func(r risk) bool { return r.kind == plan.RiskOpened })
	for _, c := range o.Changes() {
		if r, isRisk := o.findRisk(c); isRisk && (r.kind != plan.RiskPolicy || !isOpened) {
			risks = append(risks, r)
		}
	}
	return risks
}

func (o Object) describeRisks(risks []risk) (notes plan.Findings) {
	names := map[risk][]string{}
	seen := map[risk]bool{}
	var order []risk
	for _, r := range risks {
		key := risk{kind: r.kind, format: r.format}
		if _, isKnown := names[key]; !isKnown {
			order = append(order, key)
			names[key] = nil
		}
		if r.name != "" && !seen[r] {
			seen[r] = true
			names[key] = append(names[key], r.name)
		}
	}
	for _, r := range order {
		text := r.format
		if r.format == lostFieldsFormat && len(names[r]) > 1 { // the names of a schema are long
			text = fmt.Sprintf("loses %d fields", len(names[r]))
		} else if len(names[r]) > 0 {
			text = strings.Replace(text, "%s", wording.List(names[r], maxRiskNames), 1)
		}
		note := plan.Finding{Type: plan.TypeRisk, Severity: plan.SeverityInfo, Risk: r.kind}.In(o.Manifest).About(o.ref())
		note.SetPredicate(text)
		notes.Add(note)
	}
	return notes
}
