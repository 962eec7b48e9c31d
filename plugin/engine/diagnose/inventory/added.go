package inventory

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/added"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// FindAdded returns the fields that people added to the live object of an entry. It reads the schema of
// the kind only if it finds such fields without one.
func (c Comparison) FindAdded(ctx context.Context, rec *state.Record, e state.Entry, f Found) ([]report.AddedField, error) {
	if f.Object == nil || f.Object.GetDeletionTimestamp() != nil || !added.IsTouchedByHand(f.Object.Object, c.Rules) {
		return nil, nil
	}
	list, err := c.findAdded(ctx, rec, e, f)
	if err != nil {
		return nil, fmt.Errorf("%s: fields added by hand are not checked: %w", e.Key.Ref(), err)
	}
	return c.maskAdded(&plan.Object{
		Manifest: rec.Manifest,
		Ref:      e.Key.Ref(),
		Key:      e.Key,
		Live:     f.Object.Object,
		Added:    list,
		Masking:  plan.Masking{Recorded: e.MaskRules(), Unknown: e.Secrecy == state.HiddenUnknown},
	}), nil
}

func (c Comparison) findAdded(
	ctx context.Context, rec *state.Record, e state.Entry, f Found,
) ([]plan.AddedField, error) {
	search := added.Search{Live: f.Object.Object, Rules: c.Rules, Manager: fieldManager(rec), RecordedUID: e.UID}
	body := e.LastApplied()
	if body != nil {
		strategy, err := rules.StrategyOf(body)
		if err != nil {
			return nil, err
		}
		if strategy.LeftAlone() {
			return nil, nil
		}
		search.Desired = compare.Normalize(body)
	}
	list, err := search.Find()
	if err != nil {
		return nil, err
	}
	if len(list) == 0 {
		return nil, nil
	}
	if search.Desired == nil {
		// Only if our fields match the hash, no person has taken over a field of the files.
		same, reason, err := c.newHashed(rec).IsUnchanged(ctx, f.Mapping, f.Object, e)
		if !same {
			if err != nil {
				return nil, err
			}
			return nil, errors.New(reason)
		}
	}
	search.Schema, err = c.Client.Schema(ctx, f.Mapping.GVK)
	if err != nil {
		return nil, err
	}
	return search.Find()
}

func (c Comparison) maskAdded(o *plan.Object) []report.AddedField {
	if len(o.Added) == 0 {
		return nil
	}
	masker := o.Masker(c.Rules)
	masker.Show = c.ShowAdded
	list := report.NewAdded(o, masker)
	for i := range list {
		list[i].Remedy = c.AddedRemedy
	}
	return list
}

func (c Comparison) newHashed(rec *state.Record) takeover.Hashed {
	return takeover.Hashed{Reader: c.Client, Hasher: c.Hasher, Manager: fieldManager(rec)}
}

func fieldManager(rec *state.Record) string {
	return cmp.Or(rec.FieldManager, plan.DefaultFieldManager)
}
