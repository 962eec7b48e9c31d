package instance

import (
	"context"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render/values"
)

// Cluster is where hooks read objects and apply their changes.
type Cluster interface {
	hook.Source
	hook.Sink
}

// Options configures Load.
type Options struct {
	Namespace, Name string
	// Hooks sets the permissions, environment and limits of hooks.
	Hooks HookOptions
	// Catalogues list the resources that the project offers, or nil if unknown.
	Catalogues map[string]schema.Catalogue
	// Masker is that of the process.
	Masker mask.Masker
	// Tracker outlives the loaded package. It may be nil.
	Tracker *mask.Tracker
	// ShowsSecrets unmasks the contents of HookResult.ValueActs.
	ShowsSecrets bool
}

// HookOptions are passed to hook.Loader and hook.Runner.
type HookOptions struct {
	Namespaces binding.Rule
	Env        []string
	LogLevel   string
	TempDir    string
	Limits     hook.Limits
	// FailsOnPanic is that of hook.Runner.
	FailsOnPanic bool
}

// Instance is a loaded package. It is safe for concurrent use.
type Instance struct {
	shared  *Shared
	bundles *BundleCache
	set     *hook.Set
	runner  *hook.Runner
	pace    *hook.Pace
	sources *values.Sources
	id      hook.Instance
	masker  mask.Masker
	tracker *mask.Tracker

	showsSecrets bool

	// effects is a lock for changes of settings or values.
	effects chan struct{}

	mu         sync.Mutex
	given      map[string]any // the user's settings without defaults
	settings   map[string]any
	values     map[string]any
	patches    output.ValuesPatch
	checked    string // digest of the settings that the check programs accepted
	configured bool
	started    bool
	active     []*Reservation // in the order of their start
}

// Load reads the bundle in a directory and runs its hooks to get their configuration. If a
// hook can't be loaded, it returns a *hook.LoadError. version overrides the version in
// package.yaml.
func Load(ctx context.Context, bundles *BundleCache, dir, version string, o Options) (*Instance, error) {
	shared, err := bundles.Take(ctx, dir, version)
	if err != nil {
		return nil, err
	}
	id := hook.Instance{Namespace: o.Namespace, Name: o.Name}
	loader := hook.Loader{
		Instance:   id,
		Namespaces: o.Hooks.Namespaces,
		Env:        o.Hooks.Env,
		LogLevel:   o.Hooks.LogLevel,
		Limits:     o.Hooks.Limits,
	}
	set, err := loader.Load(ctx, shared.Package.Dir)
	if err != nil {
		return nil, joinErrors(err, bundles.Give(shared))
	}
	pace := &hook.Pace{} // counts the hooks of this load only
	return &Instance{
		shared:  shared,
		bundles: bundles,
		set:     set,
		pace:    pace,
		id:      id,
		effects: make(chan struct{}, 1),
		runner: &hook.Runner{
			Instance:     id,
			Namespaces:   o.Hooks.Namespaces,
			Env:          o.Hooks.Env,
			LogLevel:     o.Hooks.LogLevel,
			TempDir:      o.Hooks.TempDir,
			Limits:       o.Hooks.Limits,
			FailsOnPanic: o.Hooks.FailsOnPanic,
			Pace:         pace,
			Masker:       o.Masker,
			Tracker:      o.Tracker,
		},
		masker:       o.Masker,
		tracker:      o.Tracker,
		showsSecrets: o.ShowsSecrets,
		sources: &values.Sources{
			Schemas:     shared.Schemas,
			Conversions: shared.Package.Conversions,
			Static:      shared.Static,
			Catalogues:  o.Catalogues,
		},
	}, nil
}

// Close releases the files. Nothing of the instance may run any more.
func (i *Instance) Close() error { return i.bundles.Give(i.shared) }

// Definition returns the content of package.yaml.
func (i *Instance) Definition() bundle.Definition { return i.shared.Package.Definition }

// Dir returns the directory of the bundle.
func (i *Instance) Dir() string { return i.shared.Package.Dir }

// Digests returns the digests of the package's images.
func (i *Instance) Digests() map[string]string { return i.shared.Package.Digests }

// Hooks returns the hooks of the package.
func (i *Instance) Hooks() *hook.Set { return i.set }

// Pace returns the limits on how often hooks may run.
func (i *Instance) Pace() *hook.Pace { return i.pace }

// HasTemplates reports whether the package has templates.
func (i *Instance) HasTemplates() bool { return i.shared.Template != nil }

// Warnings returns the warnings about the bundle and its hooks. Each begins with a file
// name.
func (i *Instance) Warnings() []string {
	var all []string
	for _, f := range i.shared.Warnings {
		all = append(all, f.String())
	}
	for _, f := range i.set.Warnings {
		all = append(all, f.String())
	}
	return all
}

// IsConfigured reports whether Configure has succeeded.
func (i *Instance) IsConfigured() bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.configured
}

// Settings returns the effective settings, or nil before Configure. Don't change them.
func (i *Instance) Settings() map[string]any {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.settings
}

// Values returns the current values. Don't change them.
func (i *Instance) Values() map[string]any {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.values
}
