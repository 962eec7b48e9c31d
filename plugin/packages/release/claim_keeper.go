package release

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// claimKeeper takes the deletion of claims out of the stages of one action. Every stage passes it before it runs.
type claimKeeper struct {
	*Service
	id identity
	// isFinal is set if the Application is deleted. Then only a keep mark keeps a claim.
	isFinal bool
	// kept names the claims that Deckhouse would have deleted. dropped has those that the templates no longer have.
	kept, dropped sets.Set[string]
	// warnings name the other objects that stay or change because of claims.
	warnings []string
}

func (s *Service) newClaimKeeper(id identity) *claimKeeper {
	return &claimKeeper{Service: s, id: id, kept: sets.New[string](), dropped: sets.New[string]()}
}

// keepClaims returns the rule that spares the claims of a stage that must stay. A StatefulSet gives up its claims first.
// Any other operation leaves the plan, because an operator may delete its claims without an owner reference too.
func (k *claimKeeper) keepClaims(st *stage) planner.Rule {
	return func(ctx context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
		for _, o := range d.Plan.Objects {
			claims, err := k.selectKept(ctx, o.NameLostClaims())
			if err != nil {
				return nil, err
			}
			k.kept.Insert(claims...)
			if o.Op == plan.OpDelete {
				k.dropped.Insert(claims...)
			}
			mustKeep := len(claims) > 0 || (o.Loss.MayLoseClaims && !k.isFinal)
			switch {
			case canDetachClaims(o) && (mustKeep || !k.isFinal):
				st.detached = append(st.detached, o)
				decided = append(decided, forgetDependents(o, claims)...)
			case mustKeep:
				st.spared = append(st.spared, o)
				k.warnAboutOwner(o)
				decided = append(decided, planner.TakeOut(o))
			}
		}
		return decided, nil
	}
}

// findDependents returns the rule that walks the deletions which the gate hasn't seen.
func findDependents(isUnchecked func(*plan.Object) bool) planner.Rule {
	return func(ctx context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
		for _, o := range d.Plan.Objects {
			if !isUnchecked(o) || !deletion.MayHoldData(o.Ref) || isClaim(o.Ref) {
				continue
			}
			gate := d.NewGate()
			gate.Desired = nil // a delete policy spares nothing for them
			report, err := gate.DescribeHook(ctx, d.Plan, o)
			if err != nil {
				return nil, fmt.Errorf("look for the PVCs of %s: %w", o.Ref.Brief(), err)
			}
			decided = append(decided, planner.SetLoss(o, report.Loss), planner.Remark(report.Findings...))
		}
		return decided, nil
	}
}

// selectKept returns the claims that must stay. An unreadable claim counts as bound.
func (k *claimKeeper) selectKept(ctx context.Context, names []string) (kept []string, _ error) {
	for _, name := range names {
		claim, err := k.Cluster.Get(ctx, newCoreMapping(claimKind), k.id.namespace, name)
		switch {
		case apierrors.IsNotFound(err):
		case apierrors.IsForbidden(err):
			if !k.isFinal {
				kept = append(kept, name)
			}
		case err != nil:
			return nil, fmt.Errorf("check whether a PVC has data: %w", err)
		case mustStay(claim.Object, k.isFinal):
			kept = append(kept, name)
		}
	}
	return kept, nil
}

func mustStay(claim map[string]any, isFinal bool) bool {
	return prune.HasKeepMark(claim) || (kinds.IsBound(claim) && !isFinal)
}

func (k *claimKeeper) warnAboutOwner(o *plan.Object) {
	if !isClaim(o.Ref) {
		k.warnings = append(k.warnings, fmt.Sprintf("%s stays as it is, because its change may delete PVCs", o.Ref.Brief()))
	}
}

// forgetDependents keeps the views of a plan from announcing the deletion of claims that stay.
func forgetDependents(o *plan.Object, claims []string) planner.Decision {
	loss := o.Loss
	loss.Dependents = slice.Reject(loss.Dependents, func(d plan.Dependent) bool {
		return isClaim(d.Ref()) && slices.Contains(claims, d.Name)
	})
	return planner.Decision{planner.SetLoss(o, loss), planner.DropNotes(o, plan.TypeDeletion)}
}

// listClaims returns the claims of the release's namespace, or none if the controller may not list them.
func (s *Service) listClaims(ctx context.Context, id identity) ([]*unstructured.Unstructured, error) {
	claims, err := s.Cluster.List(ctx, newCoreMapping(claimKind), cluster.ListOptions{Namespace: id.namespace})
	if cluster.IsFailedRead(err) {
		return nil, fmt.Errorf("list the PVCs: %w", err)
	}
	return slice.Filter(claims, func(u *unstructured.Unstructured) bool { return u.GetDeletionTimestamp() == nil }), nil
}

func isClaim(ref object.Ref) bool { return ref.GroupKind() == kinds.PersistentVolumeClaim }

// declaresClaims reports whether an object is a claim, or creates some from a template.
func declaresClaims(o object.Object) bool {
	return isClaim(o.Ref()) || len(kinds.ListClaimPrefixes(o.Body)) > 0
}
