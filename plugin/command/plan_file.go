package command

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/saved"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

const (
	namespaceFlag       = "namespace"
	changeNamespaceFlag = "change-namespace"
)

// newerPlanFlags are missing in the plans of older versions, even if the user has set them.
var newerPlanFlags = []string{namespaceFlag, recordNamespaceFlag, changeNamespaceFlag}

// planFlagNames returns the flags that a saved plan depends on. They decide what is
// built and what may be changed.
func planFlagNames() []string {
	c := &cobra.Command{}
	addSourceFlags(c, &input.Source{})
	addPlanFlags(c, &planner.Policy{})
	addOverrideFlags(c, &planner.Policy{})
	names := append(slices.Clone(newerPlanFlags), override.FlagImage, keepImagesFlag, imagesFromFlag, override.FlagValues) // values of --set may be secret
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Name != "refresh" { // refresh doesn't change the resulting plan
			names = append(names, f.Name)
		}
	})
	return names
}

// planFlagsOf returns the flags for a saved plan that the user has set, without the secrets in URLs.
func planFlagsOf(cmd *cobra.Command) map[string][]string {
	out := map[string][]string{}
	for _, name := range planFlagNames() {
		f := cmd.Flags().Lookup(name)
		if f != nil && f.Changed {
			out[name] = maskURLs(flagValue(f))
		}
	}
	return out
}

func maskURLs(values []string) []string {
	masked := make([]string, len(values))
	for i, value := range values {
		masked[i] = filepath.ToSlash(mask.URL(value)) // another system may apply the plan
	}
	return masked
}

func flagValue(f *pflag.Flag) []string {
	if list, ok := f.Value.(pflag.SliceValue); ok {
		return list.GetSlice()
	}
	return []string{f.Value.String()}
}

// describeSavedPlan says how to go on. It prints no value of a flag, since that may be secret.
func describeSavedPlan(env *cli.Env, planned *run.Planned, path string) string {
	obstacle := planned.DescribeObstacle()
	if obstacle != "" {
		return fmt.Sprintf("Saved the plan, but apply would refuse %s\nResolve that, and save a new plan.", obstacle)
	}
	command := shell.NewCommand(env.Name, "apply", "--plan", path)
	command = append(command, env.Host().ClusterFlags(host.Defaults{})...)
	advice := "run"
	for _, v := range planned.ListUnsavedValues() {
		command = append(command, "--"+v.Flag, v.Key+"=VALUE")
		advice = "fill in the same values, and run"
	}
	return fmt.Sprintf("Saved the plan. To apply it, %s: %s", advice, command)
}

// readPlan reads a saved plan and sets the flags with which it was created. If the user
// sets one of these flags too, the value must be equal.
func readPlan(cmd *cobra.Command, path string) (*run.SavedPlan, error) {
	f, err := saved.Read(path)
	if err != nil {
		return nil, err
	}
	given := planFlagsOf(cmd)
	for name, value := range given {
		_, was := f.Flags[name]
		if (!was && slices.Contains(newerPlanFlags, name)) || name == failOnFlag { // --fail-on doesn't change the plan
			continue
		} else if !was {
			return nil, cli.Exit(cli.ExitRefused, fmt.Errorf("the plan was saved without --%s: omit the flag, or save a new plan", name))
		}
		// Plans of older versions have complete URLs.
		if was := maskURLs(f.Flags[name]); !slices.Equal(value, was) {
			return nil, cli.Exit(cli.ExitRefused, fmt.Errorf("--%s is set to %q, but the plan was saved with %q: omit the flag, or save a new plan",
				name, value, was))
		}
	}
	known := planFlagNames()
	for name, value := range f.Flags {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("%s: flag %s isn't allowed in a saved plan", path, name)
		}
		if isReplaced(name, given) {
			continue
		}
		if slices.ContainsFunc(value, mask.IsMaskedURL) {
			return nil, fmt.Errorf("%s doesn't store the login or the query of a URL: pass --%s again, with the complete form of %q",
				path, name, value)
		}
		if err := setFlag(cmd.Flags().Lookup(name), value); err != nil {
			return nil, fmt.Errorf("%s: flag %s: %w", path, name, err)
		}
	}
	return &run.SavedPlan{File: f, Path: path}, nil
}

// isReplaced reports whether the command line replaces a flag of a saved plan. A --fail-on that only accepts
// warnings adds to the saved values.
func isReplaced(name string, given map[string][]string) bool {
	values, isGiven := given[name]
	if isGiven && name == failOnFlag {
		return !input.IsOnlyAccepting(strings.Split(values[0], ","))
	}
	return isGiven
}

// explainPlanMistake replaces the error of an apply that has a saved plan without its files, or a
// saved plan as its file.
func explainPlanMistake(err error, planFile string, files []string) error {
	switch {
	case planFile != "" && errors.Is(err, input.ErrNoInput):
		return errors.New("--plan needs the files from which the plan was made: run it in the same checkout")
	case err != nil && len(files) == 1 && isSavedPlan(files[0]):
		return fmt.Errorf("%s is a saved plan: use --plan instead of -f", files[0])
	}
	return err
}

func isSavedPlan(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // a pipe can't be read twice
		return false
	}
	_, err := saved.Read(path)
	return err == nil
}

func setFlag(f *pflag.Flag, value []string) error {
	if f == nil {
		return errors.New("this command has no such flag")
	}
	f.Changed = true
	if list, ok := f.Value.(pflag.SliceValue); ok {
		return list.Replace(value)
	}
	return f.Value.Set(strings.Join(value, ","))
}
