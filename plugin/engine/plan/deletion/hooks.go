package deletion

import (
	"cmp"
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// MayHoldData reports whether the deletion of a hook must pass CheckHook. Other hooks are deleted as in Helm.
func MayHoldData(ref object.Ref) bool {
	return prune.IsProtected(ref) || ref.GroupKind() == kinds.StatefulSet || isCustom(ref)
}

// LosesData reports whether a deletion that has passed CheckHook removes a claim, a volume or a Namespace.
func LosesData(o *plan.Object) bool { return prune.IsProtected(o.Ref) || len(o.ListLostClaims()) > 0 }

// HookReport describes the deletion of a hook's live object.
type HookReport struct {
	// Reason says why the delete policy must spare the object. It may be empty.
	Reason string
	// Loss has what goes with the object.
	Loss     plan.Loss
	Findings plan.Findings
}

// CheckHook judges o, the deletion or replacement of a hook's live object. run is the plan around the hook. A failed
// read is an error, since no later run would repeat the hook.
func (g Gate) CheckHook(ctx context.Context, run *plan.Plan, o *plan.Object) (HookReport, error) {
	isMarked := prune.HasKeepMark(o.Live) || prune.HasKeepMark(o.Request.Send)
	switch {
	case !prune.IsProtected(o.Ref):
	case isMarked:
		return HookReport{Reason: "it has a keep mark"}, nil
	case !g.Policy.PruneProtected:
		return HookReport{Reason: "deleting it needs --prune-protected"}, nil
	case o.Ref.Kind == kinds.PersistentVolume.Kind && fields.TextAt(o.Live, "status", "phase") == "Bound":
		return HookReport{Reason: "a PVC is bound to it"}, nil
	}
	c, alone := g.walkHook(ctx, run, o)
	checkClaims(ctx, c)
	protected := c.censuses[alone].describeProtected(false)
	used := findUsage(ctx, c)[alone].describe()
	report := c.describeHook(o, alone)
	report.Reason = cmp.Or(alone.Reason, protected, used, c.explainUsedNamespace(alone))
	return report, c.failures[alone]
}

// DescribeHook is CheckHook for a deletion that nothing can prevent, because Helm makes it.
func (g Gate) DescribeHook(ctx context.Context, run *plan.Plan, o *plan.Object) (HookReport, error) {
	c, alone := g.walkHook(ctx, run, o)
	return c.describeHook(o, alone), c.failures[alone]
}

func (c *check) describeHook(o, alone *plan.Object) HookReport {
	loss := o.Loss
	loss.Dependents = alone.Loss.Dependents
	loss.MayLoseClaims = alone.Loss.MayLoseClaims
	loss.Contents = alone.Loss.Contents
	return HookReport{Loss: loss, Findings: c.plan.Remarks}
}

// walkHook returns the check of a plan that only deletes a copy of o. The hook
// may run before any other change, so all other objects count as they are.
func (g Gate) walkHook(ctx context.Context, run *plan.Plan, o *plan.Object) (c *check, alone *plan.Object) {
	alone = new(*o)
	alone.Desired = object.Object{}
	alone.Loss.Dependents = nil
	alone.SetOp(plan.OpDelete, "")
	g.Created = nil
	g.Policy.KeepUsed = false // its Secrets and ConfigMaps are made again
	g.Policy.PruneDependents = false
	c = newCheck(ctx, g, &plan.Plan{Manifests: run.Manifests, Objects: []*plan.Object{alone}})
	walk(ctx, c)
	describeCascades(ctx, c)
	return c, alone
}

// explainUsedNamespace returns why a hook's Namespace is in use, or "".
func (c *check) explainUsedNamespace(o *plan.Object) string {
	inside := c.cascades[o]
	if inside.isPartial {
		return "not all kinds of objects in it can be listed"
	}
	ofHooks := c.spreadToOwned(inside, func(m member) bool {
		return m.ref.Kind == kinds.Job.Kind && m.GetAnnotations()[helm.HookAnnotation] != ""
	})
	for _, m := range inside.members {
		if c.isRecorded(m.ref) || (kinds.IsWorkload(m.ref) && !ofHooks.Has(m.GetUID())) {
			return "it contains " + m.ref.String()
		}
	}
	return ""
}

// NoteRegeneratedSecret returns a note if a hook gives new values to a Secret that Pods use.
func (g Gate) NoteRegeneratedSecret(ctx context.Context, o *plan.Object) (notes plan.Findings) {
	if o.Op != plan.OpReplace || object.Equal(o.Live["data"], object.FoldStringData(o.Request.Send)["data"]) {
		return nil
	}
	users, err := newLosses(g.Pods, &plan.Plan{}).findUsingPods(ctx, o.Ref)
	if len(users) > 0 {
		text := "a hook regenerates " + o.Ref.String() + " with other values, and " + describeUsers(users)
		if o.Manifest != "" { // a prediction of Helm has none
			text = "manifest " + o.Manifest + ": " + text
		}
		notes.Add(plan.Note(plan.TypeHook, "%s", text).In(o.Manifest).About(o.Ref))
	} else if err != nil {
		notes.Add(plan.NotChecked(plan.TypeHook,
			"not checked: whether Pods use %s, which a hook regenerates, because they can't be listed", o.Ref).About(o.Ref))
	}
	return notes
}

// CheckHookAccount returns the reason why a hook must not delete its ServiceAccount, or "".
func (g Gate) CheckHookAccount(ctx context.Context, run *plan.Plan, account object.Ref) string {
	users, err := newLosses(g.Pods, run).findUsingPods(ctx, account)
	switch {
	case len(users) > 0:
		return describeUsers(users) + ", and a deletion would revoke its tokens"
	case err != nil:
		return "Pods can't be listed, and a deletion would revoke their tokens"
	}
	return ""
}
