package command

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/formats"
)

const (
	environmentsFlag = "environments"
	allEnvironments  = "all"
	// maxParallelEnvironments limits the clusters that are read at the same time.
	maxParallelEnvironments = 8
)

// environmentsOptions is the flag --environments.
type environmentsOptions struct {
	asked []string
	// names are the selected environments after Complete. They are empty without the flag.
	names []string
}

// addFlag adds --environments.
func (o *environmentsOptions) addFlag(cmd *cobra.Command) {
	flags.For(cmd).StringSliceVar(&o.asked, environmentsFlag, nil, "Several environments of the tazuna.yaml, or all",
		flags.Selection, flags.NotInHelmDiff, flags.NotInUndo, flags.NotWithHelm)
}

// Complete finds the environments in the tazuna.yaml.
func (o *environmentsOptions) Complete(cmd *cobra.Command) (err error) {
	if cmd.Flags().Changed(environmentsFlag) {
		o.names, err = selectEnvironments(cmd, o.asked)
	}
	return err
}

// isSet reports whether the command runs for several environments.
func (o *environmentsOptions) isSet() bool { return len(o.names) > 0 }

// selectEnvironments returns the names for --environments, and refuses the flags that don't suit it.
func selectEnvironments(cmd *cobra.Command, asked []string) ([]string, error) {
	if conflict := flags.FindGiven(cmd.Flags(), flags.NotWithEnvironments); conflict != nil {
		return nil, fmt.Errorf("--environments can't be used with --%s", conflict.Name)
	}
	output := cmd.Flag("output").Value.String()
	switch output {
	case "", views.OutputMarkdown, views.OutputEvents, views.OutputWide:
	default:
		if _, err := formats.Parse(output, &printers.Environments{}); err != nil {
			return nil, fmt.Errorf("--environments can't be used with -o %s", output)
		}
	}
	declared, err := declaredEnvironments(cmd)
	if err != nil {
		return nil, err
	}
	selected, err := pickEnvironments(declared, asked)
	if err != nil {
		return nil, err
	}
	differ := func(field func(config.Environment) string) bool {
		return slices.ContainsFunc(selected, func(e config.Environment) bool { return field(e) != field(selected[0]) })
	}
	for _, flag := range []string{"context", "cluster", "server"} {
		if cmd.Flags().Changed(flag) && differ(func(e config.Environment) string { return e.Context }) {
			return nil, fmt.Errorf("--%s would send environments with different contexts to one cluster: use -e for each", flag)
		}
	}
	selectsNamespace := cmd.Flags().Changed("namespace") && cmd.Flag("all-namespaces") == nil
	readNamespace := func(e config.Environment) string { return e.Namespace }
	if selectsNamespace && differ(readNamespace) {
		return nil, errors.New("-n would send environments with different namespaces to one namespace: use -e for each")
	}
	return config.Names(selected), nil
}

// declaredEnvironments returns the environments of the tazuna.yaml that a command line names.
func declaredEnvironments(cmd *cobra.Command) ([]config.Environment, error) {
	files, _ := cmd.Flags().GetStringSlice("filename") // empty if the command has no such flag
	kustomization, _ := cmd.Flags().GetString("kustomize")
	return input.Source{Files: files, Kustomize: kustomization}.Environments()
}

// pickEnvironments returns the environments in the order of their names. An environment may be called
// "all" too, and then the word means only that one.
func pickEnvironments(declared []config.Environment, asked []string) ([]config.Environment, error) {
	names := config.Names(declared)
	switch {
	case len(declared) == 0:
		return nil, errors.New("--environments needs a valid tazuna.yaml with spec.environments")
	case len(asked) == 0:
		return nil, errors.New("--environments: wanted names or all, found nothing")
	case slices.Equal(asked, []string{allEnvironments}) && !slices.Contains(names, allEnvironments):
		declared = slices.DeleteFunc(declared, config.Environment.IsPattern)
		if len(declared) == 0 {
			return nil, errors.New("--environments all leaves patterns out, and the file has only patterns: name the environments")
		}
		return declared, nil
	}
	var selected []config.Environment
	for n, name := range asked {
		e, found := config.FindEnvironment(declared, name)
		if !found {
			return nil, fmt.Errorf("--environments names the unknown environment %q%s",
				name, wording.DidYouMean(name, names))
		}
		if slices.Index(asked, name) < n {
			return nil, fmt.Errorf("--environments names %s twice", name)
		}
		if !slices.Contains(names, name) {
			e.Namespace = name // its template isn't expanded yet
		}
		selected = append(selected, e)
	}
	return selected, nil
}

// outcome is the result of a command in one environment.
type outcome struct {
	name string
	env  *cli.Env
	// report is the result for -o, or nil.
	report any
	err    error
}

// inEnvironments calls do for several environments at a time, each with its own Env.
func inEnvironments(env *cli.Env, names []string, do func(i int, env *cli.Env) error) []outcome {
	all := make([]outcome, len(names))
	var group errgroup.Group
	group.SetLimit(maxParallelEnvironments)
	for i, name := range names {
		all[i] = outcome{name: name, env: env.For(name)}
		group.Go(func() error {
			all[i].err = do(i, all[i].env)
			return nil // an error doesn't stop the others
		})
	}
	_ = group.Wait()
	return all
}

// readEnvironments runs a command that only reads in each environment, and prints all results.
func readEnvironments(
	ctx context.Context, env *cli.Env, names []string, output cli.Output, read func(env *cli.Env, name string) error,
) error {
	all := inEnvironments(env, names, func(i int, env *cli.Env) error { return read(env, names[i]) })
	var sections []printers.Section
	for i, o := range all {
		all[i].report = o.env.Result.Value
		sections = append(sections, printers.Section{Environments: []string{o.name}, Print: o.env.Result.Print})
	}
	printText := func(p printers.Options) error { return printers.PrintSections(sections, false, p) }
	if err := env.PrintResult(output, toResults(ctx, all), printText); err != nil {
		return err
	}
	return joinFailures(ctx, all)
}

// toResults returns the outcomes as data.
func toResults(ctx context.Context, all []outcome) *printers.Environments {
	out := &printers.Environments{APIVersion: plan.APIVersion, Kind: "Environments"}
	for _, o := range all {
		code, message := cli.ExitCode(ctx, o.err)
		out.Environments = append(out.Environments, printers.EnvironmentResult{
			Environment: o.name,
			ExitCode:    code,
			Error:       o.env.Scrub(message),
			Report:      o.report,
		})
	}
	return out
}

// joinFailures returns an error with the messages of all environments and the worst exit code. A failed
// comparison is worse than a finding, as in a single environment.
func joinFailures(ctx context.Context, all []outcome) error {
	order := []int{cli.ExitOK, cli.ExitFailed, cli.ExitRefused, cli.ExitDiffFailed, cli.ExitInterrupted}
	worst := &cli.ExitError{}
	var messages []string
	for _, o := range all {
		code, message := cli.ExitCode(ctx, o.err)
		if slices.Index(order, code) > slices.Index(order, worst.Code) {
			worst.Code = code
		}
		if message == "" {
			continue
		}
		if _, namesEnvironment := errors.AsType[*input.ContextError](o.err); !namesEnvironment {
			message = "environment " + o.name + ": " + message
		}
		messages = append(messages, message)
	}
	if len(messages) > 0 {
		worst.Err = errors.New(strings.Join(messages, "\n"))
	}
	if worst.Code == cli.ExitOK {
		return nil
	}
	return worst
}

// printPlans prints the plans of several environments. A change that is equal in several is shown
// once. A plan is nil if its environment has failed.
func printPlans(ctx context.Context, env *cli.Env, view *views.Options, all []outcome, plans []*report.Plan) error {
	var names []string
	for i, r := range plans {
		names = append(names, all[i].name)
		if r != nil {
			all[i].report = r
			view.PrintMessages(all[i].env, r)
		}
	}
	if view.Output.Format() != nil && view.Output.Value != views.OutputMarkdown {
		return env.PrintResult(view.Output, toResults(ctx, all), nil)
	}
	return view.PrintSections(ctx, env, names, plans)
}
