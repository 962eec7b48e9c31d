package effects

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// checkDeletedClaims reports the claims that a change deletes. A deletion has passed the guard of --prune-protected,
// so only a destroyed volume is news. For an update, the warning is the only guard, so a forgotten
// annotation must not accept it.
func (cv *clusterView) checkDeletedClaims(ctx context.Context, c *view.Change) (out []finding) {
	for _, ref := range c.ListLostClaims() {
		isGuarded := c.Op == plan.OpDelete || slices.Contains(cv.plan.HookDeletions, c.Object)
		claim, policy, err := cv.readReclaimPolicy(ctx, ref)
		switch {
		case err == nil && claim == nil: // a StatefulSet may never have created it
		case policy != "" && policy != "Retain":
			f := warn(ref, "is deleted, and its volume (%s) is destroyed: the reclaim policy isn't Retain", readSize(claim))
			f.needsFlag = !isGuarded
			out = append(out, f.causedBy(c))
		case !isGuarded:
			f := warn(ref, "is deleted%s", describeDeletion(ref, c))
			f.needsFlag = true
			out = append(out, f.causedBy(c))
		case err != nil:
			out = append(out, notChecked(ref, "a destroyed volume", err).causedBy(c))
		}
	}
	return out
}

// readReclaimPolicy returns a claim, and the policy that its volume has after the run. An unbound claim has no policy.
func (cv *clusterView) readReclaimPolicy(ctx context.Context, ref object.Ref) (claim map[string]any, policy string, err error) {
	claim, err = cv.FindBefore(ctx, ref)
	if !kinds.IsBound(claim) {
		return claim, "", err
	}
	volume, err := cv.FindAfter(ctx, newRef(kinds.PersistentVolume, "", fields.TextAt(claim, "spec", "volumeName")))
	return claim, fields.TextAt(volume, "spec", "persistentVolumeReclaimPolicy"), err
}

// describeDeletion returns the end of the message about a claim that an update deletes.
func describeDeletion(claim object.Ref, c *view.Change) string {
	switch {
	case claim == c.Ref:
		return " and recreated"
	case slices.Contains(c.ListScaledClaims(), claim):
		return ", because " + c.Ref.Brief() + " loses its replica and has whenScaled: Delete"
	}
	return ", because " + c.Ref.Brief() + " is recreated"
}
