package runtime

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/live"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/drift"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// Bundles downloads packages. Catalogs implements it.
type Bundles interface {
	// Bundle downloads a version of a package. The caller must close it.
	Bundle(ctx context.Context, from api.RegistrySpec, name, version string) (*source.Package, error)
}

// Releases applies and deletes objects. *release.Service implements it.
type Releases interface {
	Upgrade(ctx context.Context, r release.Request) (release.Outcome, error)
	Preview(ctx context.Context, r release.Request) (*plan.Review, error)
	Restore(ctx context.Context, namespace, instance string) (release.Restored, error)
	Uninstall(ctx context.Context, namespace, instance string, waits func([]release.Waiting)) error
	Suspend(ctx context.Context, namespace, instance string, waits func([]release.Waiting)) (kept []string, err error)
	SavedValues(ctx context.Context, of release.Request) (release.Saved, error)
	Installed(ctx context.Context) ([]release.Found, error)
	HasClaims(ctx context.Context, namespace, instance string) (bool, error)
	Latest(ctx context.Context, namespace, instance string) (*release.Revision, error)
}

// Drift finds missing objects. *drift.Monitor implements it and reports to Runtime.Missing.
type Drift interface {
	Expect(name string, objects []drift.Object)
	Forget(name string)
	Pause(name string) (resume func())
	Run(ctx context.Context)
}

// Orphans deletes objects that remain after a release was uninstalled. *orphans.Purger
// implements it.
type Orphans interface {
	// Purge deletes an application's objects of the listed kinds. list is the value
	// orphanResources.
	Purge(ctx context.Context, namespace, instance string, list any) error
}

// Health reports the condition status.Scaled of applications. *health.Monitor implements
// it. The caller who creates it also starts and stops it.
type Health interface {
	Watch(namespace, instance string)
	Forget(namespace, instance string)
}

// Hooks connects hooks to the cluster.
type Hooks interface {
	hook.Sink
	// Monitor creates the watches for a set of hooks. It passes triggered runs to events,
	// and the errors of filters to filters.
	Monitor(set *hook.Set, events func(hook.Pending), filters live.FilterFunc) Monitor
}

// Monitor watches the objects and schedules of hooks. *live.Monitor implements it.
type Monitor interface {
	hook.Source
	Start(ctx context.Context) error
	Arm()
	Stop()
	Ran(hook string)
	Warnings() []string
	State() map[string]map[string]live.State
	FindExcluded(ctx context.Context, hook, binding string) *report.Excluded
}

// Cluster answers the questions of templates about the cluster.
type Cluster interface {
	Capabilities(ctx context.Context) (chart.Capabilities, error)
	Lookup(ctx context.Context, apiVersion, kind, namespace, name string) (map[string]any, error)
	// Namespaced reports whether a kind is namespaced. known is false if the cluster
	// doesn't serve the kind.
	Namespaced(ctx context.Context, gk schema.GroupKind, version string) (namespaced, known bool, err error)
}
