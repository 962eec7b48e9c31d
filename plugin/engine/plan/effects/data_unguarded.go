package effects

import (
	"context"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// checkUnguardedData reports all data that a change by Helm deletes. Our own apply would need --prune-protected for
// it, and Helm has no such guard. So a PVC counts whatever happens to its volume.
func (cv *clusterView) checkUnguardedData(ctx context.Context, c *view.Change) (out []finding) {
	advice := cv.adviseKeeping(c)
	switch {
	case len(c.Loss.Contents.Objects) > 0:
		out = append(out, warn(c.Ref, "is deleted by Helm with %s%s", describeContents(c), advice).causedBy(c))
	case c.Loss.Contents.IsPartial:
		unknown := inform(c.Ref, "is deleted by Helm, and is not checked for data: its objects can't be listed")
		unknown.severity = plan.SeverityNotChecked
		unknown.isOptional = true
		out = append(out, unknown.causedBy(c))
	}
	for _, ref := range c.ListLostClaims() {
		if slices.Contains(c.Loss.Contents.Objects, ref) {
			continue
		}
		claim, err := cv.FindBefore(ctx, ref)
		switch {
		case err != nil:
			out = append(out, notChecked(ref, "lost data", err).causedBy(c))
		case claim == nil: // a StatefulSet may never have created it
		case ref == c.Ref:
			out = append(out, warn(ref, "(%s) is deleted by Helm%s", readSize(claim), advice).causedBy(c))
		default:
			out = append(out, warn(ref, "(%s) is deleted when Helm %ss %s%s", readSize(claim), c.Op, c.Ref.Brief(), advice).causedBy(c))
		}
	}
	if loss := cv.describeGuardedLoss(c); loss != "" && !slices.ContainsFunc(out, isWarning) {
		out = append(out, warn(c.Ref, "is deleted by Helm%s%s", loss, advice).causedBy(c))
	}
	return out
}

// describeGuardedLoss says why a guard would refuse a deletion in a release of ours, or returns "".
func (cv *clusterView) describeGuardedLoss(c *view.Change) string {
	switch {
	case c.Op != plan.OpDelete && c.Op != plan.OpReplace:
		return ""
	case c.Loss.Contents.IsEmpty && (c.Is(kinds.Namespace) || kinds.IsDefinition(c.Ref)):
		return ""
	case c.Is(kinds.Namespace):
		return " with all objects in it"
	case kinds.IsDefinition(c.Ref):
		return " with all objects of its kind"
	case prune.IsProtected(c.Ref):
		return ", which may destroy its data"
	case slices.Contains(cv.plan.GuardedDeletions, c.Ref):
		return ", and may take along objects that a deletion guard would keep"
	}
	return ""
}

// describeContents returns a text such as "2 PVCs (shop/a, shop/b)".
func describeContents(c *view.Change) string {
	noun := "PVC"
	if kinds.IsDefinition(c.Ref) {
		noun = "object"
	}
	var names []string
	for _, ref := range slices.SortedFunc(slices.Values(c.Loss.Contents.Objects), object.CompareRefs) {
		names = append(names, strings.TrimPrefix(ref.Namespace+"/"+ref.Name, "/"))
	}
	return wording.Count(len(names), noun) + " (" + wording.List(names, maxNames) + ")"
}

// adviseKeeping returns the end of the message about a change that deletes data.
func (cv *clusterView) adviseKeeping(c *view.Change) string {
	switch {
	case slices.Contains(cv.plan.HookDeletions, c.Object):
		return ", because of the delete policy of a hook with that name"
	case c.Op != plan.OpDelete:
		return ""
	case cv.hooks[c.Ref] != nil:
		return ", because it becomes a hook. To prevent that, leave it an ordinary object of the chart"
	}
	return ". To prevent that, leave the " + c.Ref.Kind + " in the chart, or annotate the live one with " + helm.ResourcePolicyAnnotation + "=keep"
}
