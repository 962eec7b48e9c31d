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

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/saved"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// listFlagsToSave returns the flags for a saved plan that the user has set, without the secrets in URLs.
func listFlagsToSave(cmd *cobra.Command) map[string][]string {
	values := map[string][]string{}
	for _, f := range slice.Filter(flags.ListGiven(cmd.Flags()), flags.IsSaved) {
		values[f.Name] = maskURLs(flags.ReadValue(f))
	}
	return values
}

func maskURLs(values []string) []string {
	masked := make([]string, len(values))
	for i, value := range values {
		masked[i] = filepath.ToSlash(mask.URL(value)) // another system may apply the plan
	}
	return masked
}

// describeSavedPlan says how to go on. It prints no value of a flag, since that may be secret.
func describeSavedPlan(env *cli.Env, planned *run.ReleasePlan, path string) string {
	if len(planned.Review.Obstacles.Failing()) > 0 { // the error has the way on
		return "Saved the plan, but apply would refuse it."
	}
	command := []string{"apply", "--plan", path}
	advice := "run"
	for _, v := range planned.ListUnsavedValues() {
		command = append(command, "--"+v.Flag, v.Key+"=VALUE")
		advice = "fill in the same values, and run"
	}
	return fmt.Sprintf("Saved the plan. To apply it, %s: %s", advice, env.Commands().Plugin(command...))
}

// readPlan reads a saved plan and sets the flags with which it was created.
func readPlan(cmd *cobra.Command, path string) (*run.SavedPlan, error) {
	file, err := saved.Read(path)
	if err != nil {
		return nil, err
	}
	given := listFlagsToSave(cmd)
	for name, value := range given {
		if err := checkAgainstPlan(cmd.Flag(name), value, file.Flags); err != nil {
			return nil, cli.Exit(cli.ExitRefused, err)
		}
	}
	for name, value := range file.Flags {
		f := cmd.Flag(name)
		if f == nil || !flags.IsSaved(f) {
			return nil, fmt.Errorf("%s: flag %s isn't allowed in a saved plan", path, name)
		}
		if failOn, isFailOn := f.Value.(options.FailOnValue); isFailOn {
			if err := failOn.Prepend(strings.Join(value, ",")); err != nil {
				return nil, fmt.Errorf("%s: flag %s: %w", path, name, err)
			}
			continue
		}
		if _, isGiven := given[name]; isGiven {
			continue
		}
		if slices.ContainsFunc(value, mask.IsMaskedURL) {
			return nil, fmt.Errorf("%s doesn't store the login or the query of a URL: pass --%s again, with the complete form of %q",
				path, name, value)
		}
		if err := flags.WriteValue(f, value); err != nil {
			return nil, fmt.Errorf("%s: flag %s: %w", path, name, err)
		}
	}
	return &run.SavedPlan{File: file, Path: path}, nil
}

// checkAgainstPlan refuses a value of the command line that differs from that in a saved plan.
func checkAgainstPlan(f *pflag.Flag, value []string, stored map[string][]string) error {
	was, isStored := stored[f.Name]
	switch {
	case flags.Has(f, flags.DefaultFromPlan):
		return nil
	case !isStored:
		return fmt.Errorf("the plan was saved without --%s: omit the flag, or save a new plan", f.Name)
	case !slices.Equal(value, was):
		return fmt.Errorf("--%s is set to %q, but the plan was saved with %q: omit the flag, or save a new plan",
			f.Name, value, was)
	}
	return nil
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
