package environments

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/watchdog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/formats"
)

const (
	Flag = "environments"
	All  = "all"
	// maxParallelEnvironments limits the clusters that are read at the same time.
	maxParallelEnvironments = 8
)

// Options is the flag --environments.
type Options struct {
	asked []string
	// Names are the selected environments after Complete. They are empty without the flag.
	Names []string
}

// AddFlag adds --environments.
func (o *Options) AddFlag(cmd *cobra.Command) {
	flags.For(cmd).StringSliceVar(&o.asked, Flag, nil, "Run for several environments of the tazuna.yaml, such as staging,prod or all",
		flags.Selection, flags.NotInHelmDiff, flags.DependsOnManifests, flags.NotInUndo,
		flags.InShortHelp("apply", "diff", "status"), flags.Briefly("Several environments, in this order, or all"))
}

// Complete finds the environments in the tazuna.yaml.
func (o *Options) Complete(cmd *cobra.Command) (err error) {
	if cmd.Flags().Changed(Flag) {
		o.Names, err = selectEnvironments(cmd, o.asked)
	}
	return err
}

// IsSet reports whether the command runs for several environments.
func (o *Options) IsSet() bool { return len(o.Names) > 0 }

// selectEnvironments returns the names for --environments, and refuses the flags that don't suit it.
func selectEnvironments(cmd *cobra.Command, asked []string) ([]string, error) {
	if conflict := flags.FindGiven(cmd.Flags(), flags.NotWithEnvironments); conflict != nil {
		return nil, fmt.Errorf("--environments can't be used with --%s", conflict.Name)
	}
	output := ""
	if flag := cmd.Flag("output"); flag != nil {
		output = flag.Value.String()
	}
	switch output {
	case "", views.OutputMarkdown, views.OutputEvents, views.OutputWide:
	default:
		if _, err := formats.Parse(output, &printers.Environments{}); err != nil {
			return nil, fmt.Errorf("--environments can't be used with -o %s", output)
		}
	}
	declared, err := ListDeclared(cmd)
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

// ListDeclared returns the environments of the tazuna.yaml that a command line names.
func ListDeclared(cmd *cobra.Command) ([]config.Environment, error) {
	files, _ := cmd.Flags().GetStringSlice("filename") // empty if the command has no such flag
	kustomization, _ := cmd.Flags().GetString("kustomize")
	source := input.Source{Files: files, Kustomize: kustomization}
	return watchdog.Render(cmp.Or(cmd.Context(), context.Background()), input.DefaultFile, source.Environments)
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
	case slices.Equal(asked, []string{All}) && !slices.Contains(names, All):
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
