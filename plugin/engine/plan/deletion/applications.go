package deletion

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// PreviewClaims asks the packages controller what a change of an Application does to its claims.
type PreviewClaims func(ctx context.Context, live, desired map[string]any) (ClaimChanges, error)

// ClaimChanges names the claims that a change of an Application deletes, and the bound ones that it leaves unused.
type ClaimChanges struct{ Deleted, Unused []string }

// ErrNoPreview is part of the error of a PreviewClaims that can't work for this user or cluster.
var ErrNoPreview = errors.New("the packages controller can't be asked")

// checkApplications finds the claims that changed Applications lose. A rollback needs a flag for them.
func checkApplications(ctx context.Context, c *check) {
	for _, o := range c.plan.Objects {
		if !kinds.IsApplication(o.Ref) || o.Op != plan.OpUpdate || c.PreviewClaims == nil {
			continue
		}
		desired := o.PredictResult()
		if !object.Equal(o.Live["spec"], desired["spec"]) {
			c.checkApplication(ctx, o, desired)
		}
	}
}

func (c *check) checkApplication(ctx context.Context, o *plan.Object, desired map[string]any) {
	claims, listErr := c.list(ctx, kinds.PersistentVolumeClaim, o.Ref.Namespace)
	isOwnClaim := func(m member) bool { return isPartOfApplication(m, o.Ref.Name) }
	if listErr == nil && !slices.ContainsFunc(claims, isOwnClaim) {
		return
	}
	needsFlag := c.Policy.GuardsUpdates && !c.Policy.PruneProtected
	changes, err := c.PreviewClaims(ctx, o.Live, desired)
	switch {
	case err == nil:
		o.Loss.Preview.IsAnswered = true
		o.Loss.Preview.Unused = changes.Unused
		lost := selectClaims(claims, o.Ref.Namespace, changes.Deleted)
		for _, m := range lost {
			o.Loss.Dependents = append(o.Loss.Dependents, newDependent(m))
		}
		if len(lost) > 0 && c.Policy.GuardsUpdates {
			refuseOrNote(o, "this change deletes "+describeClaims(lost), !needsFlag, plan.PruneProtected)
		}
	case errors.Is(err, ErrNoPreview):
		c.plan.Remarks.Add(plan.NotChecked(plan.TypeDeletion,
			"not checked: whether changed Applications lose PVCs, because %v", err))
		if c.Policy.GuardsUpdates && kinds.IsDowngrade(o.Live, desired) {
			c.judgeDowngrade(o, claims, listErr)
		}
	default:
		o.Loss.Preview.Err = err
		if needsFlag && !returnsToInstalled(o.Live, desired) {
			c.hold(o, fmt.Errorf("%w; run the command again when that is repaired. --prune-protected skips this check, and may delete the Application's PVCs", err))
		}
	}
}

// isPartOfApplication reports whether an object has the label of an Application. The claims of its StatefulSets
// and the Secrets of its release only have it in their names.
func isPartOfApplication(m member, name string) bool {
	if app, hasLabel := kinds.FindApplication(m); hasLabel {
		return app.Name == name
	}
	if m.ref.GroupKind() == kinds.Secret {
		return kinds.TrimOrdinal(m.ref.Name) == helm.SecretPrefix+m.ref.Namespace+"."+name+".v"
	}
	hasOrdinal := strings.HasSuffix(kinds.TrimOrdinal(m.ref.Name), "-")
	return m.ref.GroupKind() == kinds.PersistentVolumeClaim &&
		hasOrdinal &&
		strings.Contains(m.ref.Name, "-d8a-"+name+"-")
}

// selectClaims returns a claim for each name, also if the user can't list it.
func selectClaims(all []member, namespace string, names []string) (selected []member) {
	for _, name := range names {
		m := member{
			Unstructured: &unstructured.Unstructured{},
			ref:          object.Ref{Kind: kinds.PersistentVolumeClaim.Kind, Namespace: namespace, Name: name},
		}
		m.SetName(name)
		i := slices.IndexFunc(all, func(other member) bool { return other.ref == m.ref })
		if i >= 0 {
			m = all[i]
		}
		selected = append(selected, m)
	}
	return selected
}

// returnsToInstalled reports whether a change only gives up a version that was never installed.
func returnsToInstalled(live, desired map[string]any) bool {
	hasSameSettings := object.Equal(object.Field(live, "spec", "settings"), object.Field(desired, "spec", "settings"))
	return hasSameSettings && kinds.ReadPackageVersion(desired) == kinds.ReadInstalledVersion(live)
}

// judgeDowngrade assumes that a lower version lacks the claims of an Application.
func (c *check) judgeDowngrade(o *plan.Object, claims []member, listErr error) {
	claims = slices.DeleteFunc(claims, func(m member) bool {
		app, found := prune.FindDeletingApplication(m.Object)
		return !found || app != o.Ref
	})
	if len(claims) > 0 {
		refuseOrNote(o, "its lower version may delete "+describeClaims(claims), c.Policy.PruneProtected, plan.PruneProtected)
	}
	if c.Policy.PruneProtected {
		return
	}
	c.reportUnlistedClaims(o, "", listErr)
	if c.hasUnlistedClaims(o) {
		c.refuseUnlisted(o)
	}
}
