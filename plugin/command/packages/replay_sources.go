package packages

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// checkSources returns an error if the user has selected no package. The cluster names an image, but
// only the user may decide to run its programs.
func (o *replayOptions) checkSources(ctx context.Context, env *cli.Env, args []string) error {
	if o.hasBundleFlag || hasPackageOrModule(".") {
		return nil
	}
	const missing = "the current directory has no package.yaml: use --bundle to select the package's sources"
	instance, err := o.client.Instance(ctx, o.name)
	if err != nil {
		return fmt.Errorf("%s. The running version is unknown: %w", missing, err)
	}
	image := suggestImageFlags(instance)
	if image == nil {
		return errors.New(missing)
	}
	command := slices.Concat([]string{"packages", "hooks", "replay", o.name}, args[1:], image, o.listGivenFlags())
	return fmt.Errorf("%s. To download the running version, and run its hook on this machine:\n  %s", missing, env.Commands().Plugin(command...))
}

// suggestImageFlags returns the flags that select the running version, or nil unless it is from a registry.
func suggestImageFlags(i *report.Instance) []string {
	repository := strings.TrimSuffix(i.Repository.Repository, "/")
	image := repository + "/" + i.Definition.Name + ":" + i.Definition.Version
	ref, err := registry.ParseReference(image)
	if err != nil || ref.IsLayout() {
		return nil
	}
	if strings.EqualFold(i.Repository.Scheme, "http") {
		return []string{"--bundle", image, "--registry-plain-http"}
	}
	return []string{"--bundle", image}
}

// listGivenFlags returns the user's flags that select the controller, the input and the debugger.
func (o *replayOptions) listGivenFlags() (given []string) {
	add := func(name, value string) {
		if value != "" {
			given = append(given, name, value)
		}
	}
	add("--via", o.ask.via)
	add("--socket", o.ask.socket)
	add("--system-namespace", o.ask.systemNamespace)
	add("--values", o.values)
	if o.ask.secrets {
		given = append(given, "--show-secrets")
	}
	if o.hooks.debug != "" {
		given = append(given, strings.TrimSuffix("--debug="+o.hooks.debug, "="+debugOn))
	}
	return given
}

// buildOutdated selects a copy of the package with a new program, if the Go program of a hook is missing or
// older than its sources.
func (o *replayOptions) buildOutdated(ctx context.Context, env *cli.Env, id string) (builtCopy, error) {
	programs, err := o.of.findGoPrograms(env, []string{id})
	if err != nil {
		return builtCopy{}, err
	}
	needsBuild := func(p bundle.GoProgram) bool { return p.IsMissing || p.IsOutdated }
	built, err := o.of.selectBuiltCopy(ctx, env, slice.Filter(programs, needsBuild))
	for _, warning := range built.warnings {
		env.Warn(warning)
	}
	return built, err
}
