package deletion

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// Policy has the user's choices about deletions.
type Policy struct {
	// PruneProtected allows deleting Namespaces, CRDs, volumes and claims, also as dependents of
	// another object.
	PruneProtected bool
	// PruneDependents allows deleting an owner, a Namespace or a CRD even if that also deletes
	// objects that are desired, that another record lists, or that an annotation keeps.
	PruneDependents bool
	// KeepUsed keeps objects that other objects or running Pods refer to.
	KeepUsed bool
	// Destroys says that the run deletes whole manifests.
	Destroys bool
	// Restores is set for a rollback. A claim then keeps its size, and a downgrade of an Application is checked.
	Restores bool
}

// Gate checks the deletions and replacements of one plan.
type Gate struct {
	Cluster pods.Client
	Pods    *pods.Reader
	Policy  Policy
	// Desired has the objects of all manifests, also of those that aren't part of the run.
	Desired []object.Object
	// Implicit has the Namespaces that only exist for the objects of a chart.
	Implicit []object.Ref
	// FindHolder returns the manifest outside the run whose record lists an object, or "".
	FindHolder func(ctx context.Context, ref object.Ref) (string, error)
	// FieldManager is the manager of the run's applies.
	FieldManager string
}

// check is a plan in the gate.
type check struct {
	Gate
	plan *plan.Plan
}

// Check changes the plan. It keeps or refuses objects, and adds notes.
func (g Gate) Check(ctx context.Context, p *plan.Plan) {
	c := &check{Gate: g, plan: p}
	checkDowngrades(ctx, c)
	if !slices.ContainsFunc(p.Objects, isChecked) {
		return
	}
	for _, step := range []func(context.Context, *check){
		orphanStatefulSets, // a replaced StatefulSet leaves its claims behind
		noteLostFields,     // a replacement drops the fields of other managers
		checkClaims,        // refused: it takes claims along
		checkCascades,      // refused: it takes objects along that must stay
		keepUsed,           // left over: others still need it. It comes last, since refused users stay
	} {
		step(ctx, c)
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
func refuseOrNote(o *plan.Object, text string, allowed bool, flag string) {
	if allowed || !o.Op.Writes() {
		o.Notes = append(o.Notes, text)
		return
	}
	o.SetOp(plan.OpRefuse, text+"; allow it with "+flag)
}

// noteUnchecked tells the user once that a question has no answer.
func (c *check) noteUnchecked(question string, err error) {
	why := "they can't be read"
	if apierrors.IsForbidden(err) {
		why = "you may not list them"
	}
	if text := "not checked: " + question + ", because " + why; !slices.Contains(c.plan.Notes, text) {
		c.plan.Notes = append(c.plan.Notes, text)
	}
}

// maxNames limits the names in one message.
const maxNames = 3
