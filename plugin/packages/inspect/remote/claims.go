package remote

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	planreport "github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
)

// PreviewClaims asks the controller what a change of an Application does to its claims.
func PreviewClaims(ctx context.Context, c debug.Client, live, desired map[string]any) (none deletion.ClaimChanges, _ error) {
	differs := func(key string) bool { return fields.TextAt(live, "spec", key) != fields.TextAt(desired, "spec", key) }
	if _, isDeckhouse := c.Transport.(Platform); isDeckhouse {
		return none, fmt.Errorf("%w: Deckhouse can't compare versions", deletion.ErrNoPreview)
	}
	if differs("packageName") || differs("packageRepositoryName") {
		return none, fmt.Errorf("%w about another package or repository", deletion.ErrNoPreview)
	}
	wanted := debug.Wanted{Version: kinds.ReadPackageVersion(desired), Settings: map[string]any{}}
	maps.Copy(wanted.Settings, fields.MapAt(desired, "spec", "settings"))
	installed := kinds.ReadInstalledVersion(live)
	if kinds.UpdatesItself(desired) && !kinds.IsHigherVersion(wanted.Version, installed) {
		wanted.Version = installed
	}
	app := object.RefOf(live)
	preview, err := c.Diff(ctx, api.InstanceName(app.Namespace, app.Name), wanted, false)
	if err != nil {
		return none, ExplainNoPreview(err)
	}
	return listClaimChanges(preview)
}

func listClaimChanges(preview *planreport.Plan) (deletion.ClaimChanges, error) {
	hasFailed := func(o planreport.Object) bool { return o.Op == plan.OpError }
	if len(preview.Leftover) > 0 || slices.ContainsFunc(preview.Objects, hasFailed) {
		return deletion.ClaimChanges{}, errors.New(`the packages controller can't compare all objects: see "packages diff"`)
	}
	deleted := sets.New[string]()
	for _, o := range preview.Objects {
		deleted.Insert(o.LostClaims...)
	}
	unused := sets.New[string]()
	for _, e := range preview.Effects {
		isAboutData := e.Type == failon.DataEffect && e.Severity == plan.SeverityWarning
		if isAboutData && e.Object.Kind == kinds.PersistentVolumeClaim.Kind {
			unused.Insert(e.Object.Name)
		}
	}
	return deletion.ClaimChanges{Deleted: sets.List(deleted), Unused: sets.List(unused.Difference(deleted))}, nil
}

// ExplainNoPreview wraps deletion.ErrNoPreview unless a later attempt may reach the controller.
func ExplainNoPreview(err error) error {
	var none *NoControllerError
	var notHeld *debug.NotHeldError
	isDenied := cluster.JudgeRead(err) == cluster.ReadDenied
	if errors.As(err, &none) {
		for _, absent := range none.Absent {
			var request *cluster.Error
			if absent.IsDown || (errors.As(absent, &request) && cluster.IsFailedRead(request)) {
				return fmt.Errorf("ask the packages controller: %w", absent)
			}
			isDenied = isDenied || cluster.JudgeRead(absent) == cluster.ReadDenied
		}
	}
	switch {
	case isDenied:
		return fmt.Errorf("%w with your permissions", deletion.ErrNoPreview)
	case none != nil:
		return fmt.Errorf("%w: none runs in namespace %s", deletion.ErrNoPreview, controller.DefaultSystemNamespace)
	case errors.As(err, &notHeld):
		return fmt.Errorf("%w: it hasn't loaded the Application", deletion.ErrNoPreview)
	}
	return fmt.Errorf("ask the packages controller: %w", err)
}
