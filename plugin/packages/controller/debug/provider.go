package debug

import (
	"context"
	"errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/schedule"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/live"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// ErrNotLoaded means that the package of an application isn't loaded, or not loaded yet.
var ErrNotLoaded = errors.New("the application's package is not loaded")

// Provider gives access to the runtime of a controller. Names are NAMESPACE.INSTANCE. The
// server masks all results, so the Provider needn't. Its methods must be safe for
// concurrent use and must not wait for running tasks.
type Provider interface {
	// Names lists the applications.
	Names() []string
	// Instance returns the state of one application. ok is false if it doesn't exist.
	Instance(name string) (i report.Instance, ok bool)
	// Snapshots returns the objects that its hooks see, or nil while the package isn't
	// loaded.
	Snapshots(name string) map[string]map[string]live.State
	// FindExcluded asks the cluster for objects that the selectors of a binding exclude. It returns
	// nil if the binding isn't watched.
	FindExcluded(ctx context.Context, name, hook, binding string) *report.Excluded
	// Render renders its templates with the current values. It returns ErrNotLoaded,
	// render.ErrNoChart or an error of the templates.
	Render(ctx context.Context, name string) (*render.Result, error)
	// Diff compares the rendered objects with the cluster. It returns ErrNotLoaded,
	// render.ErrNoChart, or an error of the settings, bundle or templates. Even with an
	// error, the Comparison may hold SecretSettings.
	Diff(ctx context.Context, name string, w Wanted) (Comparison, error)
	// Hide returns the secrets to mask for an application.
	Hide(name string) Hide
	// Runs returns recorded runs of its hooks, already masked: one, or all if number is 0.
	Runs(name string, number int) ([]report.RecordedRun, error)
	// Journal returns the latest log lines, or nil if none are kept.
	Journal() *journal.Journal
	// Queues returns the queues of one instance, or all queues if name is "".
	Queues(name string) queue.Dump
	// Platform returns the values that templates see as .Platform.
	Platform(ctx context.Context) (map[string]any, error)
	// Scheduler returns the dependency graph.
	Scheduler() schedule.Dump
}

// Wanted selects the version and settings to compare. The zero value means the current
// Application.
type Wanted struct {
	// Version of the package. If "", it is the version of the Application.
	Version string
	// Settings replace those of the Application. If nil, the Application's settings are
	// used.
	Settings map[string]any
}

// Comparison is the result of Diff.
type Comparison struct {
	Plan *plan.Review
	// SecretSettings are the values that the schemas mark in the wanted settings. The application
	// doesn't have these settings, so a query must not add them to its masker.
	SecretSettings []any
}

// Hide holds the secrets to mask for an application.
type Hide struct {
	// Values masks settings or values according to the schemas of the package. If nil,
	// nothing is masked, as for a package without schemas.
	Values func(values map[string]any) map[string]any
	// Secrets hold values that must not appear in any text, such as those that the schemas
	// mark. They have the form of a Secret's data (mask.AsSecret).
	Secrets []map[string]any
	// Masker is that of the application, or else that of the process. The other fields add to it.
	Masker mask.Masker
}
