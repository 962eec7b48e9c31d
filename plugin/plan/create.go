package plan

import (
	"context"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/check"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

// decideCreate plans an object that doesn't exist, and checks it. Its fields are compared
// with the schema of its kind. The server is asked if DryRunCreates is set, or if the
// schema alone can't decide. An object with a fault becomes an *InvalidError.
func (p Planner) decideCreate(ctx context.Context, w *candidate, ready prepared) error {
	o := w.out
	o.Op, o.Status, o.after = OpCreate, ready.status, ready.desired
	o.Missing = w.recorded && w.entry.UID != "" && w.entry.ContentHash != ""
	if n := o.Strategy.ReplicasOnCreation; n != nil {
		o.Send, o.after = fields.Set(o.Send, replicasPath(), *n), fields.Set(o.after, replicasPath(), *n)
	}
	faults := p.faults(w)
	whyNoDryRun := w.whyNoDryRun()
	switch {
	case len(faults) > 0 && (whyNoDryRun != "" || faults[0].Certain):
		o.Op, o.Err = OpError, p.invalidFields(o, faults)
		return nil
	case whyNoDryRun != "" && p.DryRunCreates:
		o.Unverified = whyNoDryRun
		return nil
	case whyNoDryRun != "" || !p.DryRunCreates && len(faults) == 0:
		return nil
	}
	result, err := p.dryRunCreate(ctx, o, o.Send)
	if err != nil {
		return p.createRefused(w, faults, err)
	}
	_, o.after = compare.Sides(nil, comparable(result.Object), ready.desired, nil, w.schema, true)
	return nil
}

// faults checks the object against the schema of its kind. If some faults are certain, it returns
// only those. It skips kinds without patch support, because their third-party servers often have
// incomplete schemas. It also skips the status, which is written separately and only causes
// warnings.
func (p Planner) faults(w *candidate) []check.Fault {
	o := w.out
	if p.IgnoreSchema || o.MappingKnown && o.Mapping.OnlyPut() {
		return nil
	}
	var certain []check.Fault
	all := check.Fields(withoutStatus(o.Send), w.schemaAtWrite(), object.BuiltIn(o.Ref.Group))
	for _, f := range all {
		if f.Certain {
			certain = append(certain, f)
		}
	}
	if len(certain) > 0 {
		return certain
	}
	return all
}

// whyNoDryRun returns the reason why the server can't be asked about a new object yet, or "".
func (w *candidate) whyNoDryRun() string {
	switch {
	case !w.out.MappingKnown:
		return "its CustomResourceDefinition is created by the same run"
	case w.newNamespace:
		return "the namespace doesn't exist yet, so only the schema is checked"
	default:
		return ""
	}
}

// createRefused handles the server's refusal of a new object. faults are the uncertain faults from
// the schema check.
func (p Planner) createRefused(w *candidate, faults []check.Fault, err error) error {
	o := w.out
	if errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	o.Unverified = o.unanswered(err)
	switch {
	case o.Unverified != "" && len(faults) > 0:
		o.Op, o.Unverified, o.Err = OpError, "", p.invalidFields(o, faults)
	case o.Unverified != "":
	case w.local != nil && (apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)):
		o.Unverified = "the server refuses it, but this run also applies its CustomResourceDefinition: " + o.answer(err)
	case curable(err):
		o.Unverified = "the server refuses it for now, but may accept it after other objects are applied: " + o.answer(err)
	default:
		o.Op, o.Err = OpError, o.invalidAnswer(err)
	}
	return nil
}
