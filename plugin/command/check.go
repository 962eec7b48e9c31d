package command

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/environments"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/watchdog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

type checkOptions struct {
	source       input.Source
	environments environments.Options
	fix          bool
	dryRun       string
}

func newCheck(env *cli.Env) *cobra.Command {
	o := &checkOptions{}
	cmd := &cobra.Command{
		Use:     "check [-f FILE|DIR|-] [-k DIR]",
		GroupID: groupLook,
		Short:   "Validate and build the files, without a cluster",
		Long: `Reads the files, builds every manifest, parses the conditions of tests, and checks
the objects for dependency cycles and forbidden names. It finds unknown fields and
wrong types in built-in kinds. It also checks that the providers of generated Secrets
exist, without reading their values.

Without -e, it checks every environment of the tazuna.yaml.
--environments selects some of them.
A pattern such as pr-* is checked as pr-0, without a cluster.

--dry-run also reports the objects that a cluster would refuse. The value client checks
new objects against the server's schemas. The value server also sends them as a dry
run.

--fix adds missing manifest names to the file. Comments, order and templates stay
unchanged.`,
		Args: options.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.environments.Complete(cmd); err != nil {
				return err
			}
			return o.run(cmd.Context(), env)
		},
	}
	options.AddSourceFlags(cmd, &o.source)
	o.environments.AddFlag(cmd)
	options.AddBuildOverrideFlags(cmd, &o.source)
	options.AddKeepImagesFlag(cmd, &o.source).Usage += ". Needs --dry-run"
	flags.For(cmd).BoolVar(&o.fix, "fix", false, "Add missing manifest names to the tazuna.yaml", flags.Input)
	cli.AddDryRunFlag(cmd, &o.dryRun, "none", "Also check the objects with a cluster: none, client or server")
	options.AddRecordNamespaceFlag(cmd, env)
	options.AcceptManifestArgument(cmd)
	return cmd
}

func (o *checkOptions) run(ctx context.Context, env *cli.Env) error {
	if !slices.Contains([]string{"none", "client", "server"}, o.dryRun) {
		return fmt.Errorf("--dry-run: wanted none, client or server, found %q", o.dryRun)
	}
	if o.dryRun == "none" && o.source.UsesDeployedImages() {
		return errors.New("--keep-images needs a cluster: add --dry-run=server")
	}
	if o.fix {
		if err := o.fixNames(ctx, env); err != nil {
			return err
		}
	}
	loader := env.Loader() // it keeps standard input for the second build
	if o.environments.IsSet() {
		var selected []config.Environment
		for _, name := range o.environments.Names {
			selected = append(selected, config.Environment{Name: name})
		}
		return o.checkEach(ctx, env, loader, selected)
	}
	declared := o.listImpliedEnvironments()
	err := o.check(ctx, env, loader, "")
	_, needsEnvironment := errors.AsType[*config.NoEnvironmentError](err)
	if len(declared) == 0 || (err != nil && !needsEnvironment) {
		return err
	}
	return o.checkEach(ctx, env, loader, declared)
}

// listImpliedEnvironments returns all environments of the tazuna.yaml, unless the user has chosen one or none.
func (o *checkOptions) listImpliedEnvironments() []config.Environment {
	s, err := o.source.SplitNames()
	if err != nil || s.Environment != "" || s.IsEnvironmentEmpty || s.Qualifier != nil {
		return nil
	}
	declared, _ := s.Environments() // the check explains an unreadable file
	return declared
}

// checkEach checks several environments, also after one of them has failed.
func (o *checkOptions) checkEach(
	ctx context.Context, env *cli.Env, loader *input.Loader, declared []config.Environment,
) error {
	var all []environments.Outcome
	for _, e := range declared {
		own := *o
		own.source.Environment = config.ExampleName(e.Name)
		result := environments.Outcome{Name: e.Name, Env: env}
		if e.IsPattern() {
			own.dryRun = "none"
			result.Name += " (checked as " + own.source.Environment + ")"
		}
		loader.Findings = nil
		result.Err = own.check(ctx, env, loader, "environment "+result.Name+": ")
		all = append(all, result)
	}
	return environments.JoinFailures(ctx, all)
}

// check checks one environment, and prints its result after a prefix.
func (o *checkOptions) check(ctx context.Context, env *cli.Env, loader *input.Loader, prefix string) error {
	var remarks plan.Findings
	manifests, err := run.Check(ctx, loader, o.source, o.dryRun != "none", &remarks)
	views.PrintRemarks(env, remarks)
	if err != nil {
		return err
	}
	if o.dryRun != "none" {
		policy := planner.ManifestPolicy()
		policy.DryRunCreates = o.dryRun == "server"
		planned, err := run.Plan(ctx, loader, o.source, policy)
		if err != nil {
			return err
		}
		views.PrintRemarks(env, planned.Review.Findings.Mistakes())
		if err := errors.Join(planned.Plan.Failed()...); err != nil {
			return err
		}
	}
	objects := 0
	for _, m := range manifests {
		objects += len(m.Objects)
	}
	fmt.Fprintf(env.Text(), "%s%s, %s: built without errors\n", prefix,
		wording.Count(len(manifests), "manifest"), wording.Count(objects, "object"))
	return nil
}

// fixNames adds missing names to the manifests in the file and its included files.
func (o *checkOptions) fixNames(ctx context.Context, env *cli.Env) error {
	path := input.DefaultFile
	switch {
	case o.source.Kustomize != "" || len(o.source.Files) > 1:
		return errors.New("--fix needs exactly one tazuna.yaml: name it with -f")
	case len(o.source.Files) == 1:
		path = o.source.Files[0]
	}
	is, err := (input.Source{}).IsTazunaFile(path)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return err
	case err != nil || !is:
		return fmt.Errorf("--fix needs a tazuna.yaml, but %s isn't one", path)
	}
	load := config.LoadOptions{
		Environment: o.source.Environment,
		Types:       builder.ConfigTypes(),
	}
	fixed, err := watchdog.Render(ctx, path, func() ([]config.Fixed, error) { return config.Fix(path, load) })
	if err != nil {
		return err
	}
	for _, f := range fixed {
		if err := config.WriteFixed(f); err != nil {
			return fmt.Errorf("write the fixed file: %w", err)
		}
		for _, name := range f.Names {
			env.Note("%s: added the manifest name %s", f.Path, name)
		}
		fmt.Fprintf(env.Text(), "fixed: %s\n", f.Path)
	}
	return nil
}
