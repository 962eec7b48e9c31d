package deletion

import (
	"context"
	"slices"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Policy has the options of the gate. The first two are the user's choices.
type Policy struct {
	// PruneProtected allows deleting Namespaces, CRDs, volumes and claims, also as dependents of
	// another object.
	PruneProtected bool
	// PruneDependents allows deleting an owner, a Namespace or a CRD even if that also deletes
	// objects that are desired, that another record lists, that an annotation keeps, or that others use.
	PruneDependents bool
	// KeepUsed keeps objects that other objects or running Pods refer to.
	KeepUsed bool
	// GuardsUpdates lets only PruneProtected allow an update that deletes claims. Otherwise the warning data covers it.
	GuardsUpdates bool
	// KeepsMarkedSecrets renews the mark of a desired Secret, which an undone run has removed.
	KeepsMarkedSecrets bool
	// AdvisesForget names the command that keeps a protected object.
	AdvisesForget bool
}

// Gate checks the deletions and replacements of one plan.
type Gate struct {
	Cluster KindLister
	Pods    *pods.Reader
	Policy  Policy
	// Desired has the objects of all manifests, also of those that aren't part of the run.
	Desired []object.Object
	// Missing has the recorded workloads that have left the files, and that no longer exist. Live is their last apply.
	Missing []*plan.Object
	// SparesClaim reports whether the caller takes the deletion of a live PVC out of the plan. It may be nil.
	SparesClaim func(claim map[string]any) bool
	// Selector is that of the planner's policy.
	Selector string
	// Created has the Namespaces that only exist for the other objects of their records.
	Created []state.CreatedNamespace
	// Hooks may delete their earlier Pods before a PVC is replaced. So only Recheck counts those Pods.
	Hooks []object.Ref
	// Stages has the order of the manifests. It may be empty.
	Stages []order.Stage
	// PreviewClaims may be nil. Changed Applications are then not checked.
	PreviewClaims PreviewClaims
	// FindHolder returns the manifest outside the run whose record lists an object, or "".
	FindHolder func(ctx context.Context, ref object.Ref) (string, error)
	// Commands has the commands of each manifest. It may be nil.
	Commands map[string]plan.ManifestCommands
	// FieldManager is the manager of the run's applies.
	FieldManager string
	// IsByHand reports whether a field manager is a person's tool.
	IsByHand func(manager, operation string) bool
}

// check is a plan in the gate.
type check struct {
	Gate
	plan *plan.Plan
	// cascades are the result of walk, and censuses that of describeCascades.
	cascades map[*plan.Object]cascade
	censuses map[*plan.Object]*sortedMembers
	// dataDeleters has the objects whose controllers may delete data.
	dataDeleters map[*plan.Object]kinds.DataDeleter
	// failures has the failed read that holds an operation.
	failures map[*plan.Object]error
	// byproducts has the objects of controllers that are deleted with the Namespace of a preview.
	byproducts map[*plan.Object][]object.Ref
	// leftOver has the deletions that the gate has taken out of the plan.
	leftOver []*plan.Object
	// These functions keep their first result.
	listKinds       func() ([]cluster.Mapping, []error)
	listOwnedInPlan func() map[string][]member
}

func newCheck(ctx context.Context, g Gate, p *plan.Plan) *check {
	return &check{
		Gate:            g,
		plan:            p,
		cascades:        map[*plan.Object]cascade{},
		censuses:        map[*plan.Object]*sortedMembers{},
		dataDeleters:    map[*plan.Object]kinds.DataDeleter{},
		byproducts:      map[*plan.Object][]object.Ref{},
		failures:        map[*plan.Object]error{},
		listOwnedInPlan: sync.OnceValue(func() map[string][]member { return indexOwned(p) }),
		listKinds: sync.OnceValues(func() ([]cluster.Mapping, []error) {
			return g.Cluster.RefreshNamespacedKinds(ctx)
		}),
	}
}

// Check changes the plan. It keeps, holds or refuses objects, and adds notes.
func (g Gate) Check(ctx context.Context, p *plan.Plan) {
	c := newCheck(ctx, g, p)
	steps := []func(context.Context, *check){checkApplications, checkScaledClaims}
	if slices.ContainsFunc(p.Objects, isChecked) {
		steps = append(steps,
			orphanStatefulSets,     // a replaced StatefulSet leaves its claims behind
			noteLostFields,         // a replacement drops the fields of other managers
			walkAndReadUsers,       // what goes with each object
			checkCreatedNamespaces, // forgotten or left over: it contains objects of others
			findDataDeleters,
			describeCascades,
			checkClaims,          // refused: it takes claims along, or may do so
			checkCascades,        // refused: it takes objects along that must stay
			keepUsed,             // left over: others still need it. It follows the refusals, since refused users stay
			checkReplacedVolumes, // refused: its deletion would never end
			markFinalized,        // it goes before the controller of its objects
			keepSecrets,          // kept: it may have the password to a PVC that stays
		)
	}
	steps = append(steps, takeBackSecrets, adviseKeeping)
	for _, step := range steps {
		step(ctx, c)
		settle(c, nil)
	}
}

// isChecked reports whether the run wants to delete a live object, even if that is refused so far.
func isChecked(o *plan.Object) bool {
	return o.Live != nil && (o.IsRemovedFromFiles() || o.Op == plan.OpReplace)
}

// isCascading reports whether the run deletes an object together with its dependents.
func isCascading(o *plan.Object) bool {
	return (o.Op == plan.OpDelete || o.Op == plan.OpReplace) && o.Strategy.Propagation != metav1.DeletePropagationOrphan
}

// findCascading returns the objects that the run deletes with their dependents, by uid.
func findCascading(p *plan.Plan) map[types.UID]*plan.Object {
	out := map[types.UID]*plan.Object{}
	for _, o := range p.Objects {
		if isCascading(o) && o.UID != "" {
			out[o.UID] = o
		}
	}
	return out
}

// refuseOrNote refuses an operation with the flag that allows it. If it is allowed, or refused
// already, the text becomes a note.
func refuseOrNote(o *plan.Object, text string, allowed bool, flag plan.Remedy) {
	if allowed || !o.Op.Writes() {
		o.AddFinding(plan.Note(plan.TypeDeletion, "%s", text))
		return
	}
	o.RefuseUnless(flag, describeRemedy(text, flag))
}

func describeRemedy(loss string, flag plan.Remedy) string {
	return loss + "; allow it with " + string(flag)
}

// isCustom reports whether an operator may create other objects for an object.
func isCustom(ref object.Ref) bool { return !kinds.IsBuiltIn(ref.Group) }

// maxNames limits the names in one message.
const maxNames = 3
