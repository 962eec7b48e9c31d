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
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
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

// spare changes a stage so that it deletes no claim that must stay. A StatefulSet gives up its claims first. Any
// other operation leaves the plan, because an operator may delete its claims without an owner reference too.
// spare returns these operations.
func (k *claimKeeper) spare(ctx context.Context, st *stage) (spared []*plan.Object, _ error) {
	for _, o := range st.plan.Objects {
		if o.Op == plan.OpReplace && st.rules[o.Ref].Deletes(nelm.BeforeCreation) { // the planner didn't know that
			if err := k.findDependents(ctx, st, o); err != nil {
				return nil, err
			}
		}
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
			forgetDependents(o, claims)
		case mustKeep:
			spared = append(spared, o)
			k.warnAboutOwner(o)
		}
	}
	st.plan.Objects = slice.Reject(st.plan.Objects, func(o *plan.Object) bool { return slices.Contains(spared, o) })
	return spared, nil
}

// findDependents walks a deletion that no plan has checked.
func (k *claimKeeper) findDependents(ctx context.Context, st *stage, o *plan.Object) error {
	if !deletion.MayHoldData(o.Ref) || isClaim(o.Ref) {
		return nil
	}
	settings := planner.Planner{Cluster: k.Cluster, Policy: newPolicy(k.id, st)}
	o.Loss.Dependents = nil
	if err := settings.NewGate(pods.NewReader(k.Cluster), nil).DescribeHook(ctx, st.plan, o); err != nil {
		return fmt.Errorf("look for the PVCs of %s: %w", o.Ref.Brief(), err)
	}
	return nil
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
func forgetDependents(o *plan.Object, claims []string) {
	o.Loss.Dependents = slice.Reject(o.Loss.Dependents, func(d plan.Dependent) bool {
		return isClaim(d.Ref()) && slices.Contains(claims, d.Name)
	})
	o.Findings = slice.Reject(o.Findings, func(f plan.Finding) bool { return f.Type == plan.TypeDeletion })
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
