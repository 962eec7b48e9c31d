package command

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/packages"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// packagesApplier applies the objects of "packages install". It deletes objects that
// only an earlier version had, but never a CustomResourceDefinition.
type packagesApplier struct {
	*writeOptions
	env *cli.Env
}

func newPackagesApplier(env *cli.Env) *packagesApplier {
	a := &packagesApplier{writeOptions: newWriteOptions("packages install"), env: env}
	a.run.Plan.Prune = true
	return a
}

// AddFlags adds the flags of apply that are useful for "packages install".
func (a *packagesApplier) AddFlags(cmd *cobra.Command) {
	a.view.AddTextFlags(cmd)
	a.addFlags(cmd)
	f := flags.For(cmd)
	cli.AddDryRunFlag(cmd, &a.dryRun, "none", "Dry run: none, client (only show the diff), server (also validate new objects)")
	f.BoolVar(&a.wait, "wait", true, "Wait for the controller to be ready", flags.Waiting)
	f.BoolVar(&a.run.Plan.ForceConflicts, "force-conflicts", false, "Overwrite conflicting fields of other managers",
		flags.Changes)
}

// DryRun returns the value of --dry-run.
func (a *packagesApplier) DryRun() string { return a.dryRun }

// Apply applies objects under their records.
func (a *packagesApplier) Apply(ctx context.Context, manifests []packages.Manifest) error {
	a.run.Source.Generated = []input.Generated{}
	for _, m := range manifests {
		a.run.Source.Generated = append(a.run.Source.Generated, input.Generated{
			Name:   m.Name,
			Origin: "packages install",
			YAML:   m.YAML,
		})
	}
	if err := a.Complete(); err != nil {
		return err
	}
	if err := a.Validate(); err != nil {
		return err
	}
	return a.applyFiles(ctx, a.env)
}

// packagesRemover deletes the objects and records of "packages install".
type packagesRemover struct {
	*writeOptions
	env *cli.Env
}

func newPackagesRemover(env *cli.Env) *packagesRemover {
	r := &packagesRemover{writeOptions: newWriteOptions("packages uninstall"), env: env}
	r.run.Source.Generated = []input.Generated{} // no files are read
	r.run.Plan.PruneProtected = true
	return r
}

// AddFlags adds the flags of destroy that are useful for "packages uninstall".
func (r *packagesRemover) AddFlags(cmd *cobra.Command) {
	r.acceptViewFlags(cmd)
	r.view.Table = true // the content of deleted objects isn't useful
	r.addFlags(cmd)
	cli.AddDryRunFlag(cmd, &r.dryRun, "none", "Dry run: none, client (only show the deletions)")
}

// acceptViewFlags accepts flags for the text of a diff, which earlier versions had
// here. They are hidden, because a deletion only shows a table.
func (r *packagesRemover) acceptViewFlags(cmd *cobra.Command) {
	all := &cobra.Command{}
	r.view.AddTextFlags(all)
	for _, name := range []string{"view", "context-lines", "line-numbers", "explain", "show-ignored", "pager"} {
		cmd.Flags().AddFlag(all.Flags().Lookup(name))
		options.HideFlags(cmd, name)
	}
}

// DryRun returns the value of --dry-run.
func (r *packagesRemover) DryRun() string { return r.dryRun }

// Recorded returns the objects in the record of a manifest, and whether the record
// exists.
func (r *packagesRemover) Recorded(ctx context.Context, manifest string) ([]object.Ref, bool, error) {
	client, err := r.env.Connect()
	if err != nil {
		return nil, false, err
	}
	record, err := (&state.Store{Client: client, LazyBodies: true}).NewReader().Find(ctx, manifest, "")
	if err != nil {
		return nil, false, err
	}
	refs := make([]object.Ref, 0, len(record.Entries))
	for _, e := range record.Entries {
		refs = append(refs, e.Key.Ref())
	}
	return refs, record.Exists, nil
}

// Remove deletes the objects of a record and then the record.
func (r *packagesRemover) Remove(ctx context.Context, manifest string, agreed bool) error {
	r.run.Source.Manifests = []string{manifest}
	r.run.Agreed = r.run.Agreed || agreed
	if err := r.Complete(); err != nil {
		return err
	}
	if err := r.Validate(); err != nil {
		return err
	}
	return r.destroy(ctx, r.env, false)
}
