package packages

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/edits"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/gobuild"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/lint"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// listGoPrograms returns the Go programs of a source tree, even if the package has mistakes.
func listGoPrograms(env *cli.Env, dir string) ([]bundle.GoProgram, error) {
	p, _, err := source.Opener{}.Inspect(dir)
	if err != nil {
		return nil, err
	}
	defer closePackage(env, p)
	if p.IsModule() {
		return nil, nil
	}
	return p.GoPrograms(), nil
}

// buildGoPrograms compiles programs into a copy of their package. The warnings name the sources that won't run.
func buildGoPrograms(
	ctx context.Context, builder gobuild.Builder, programs []bundle.GoProgram, packageCopy string,
) (warnings []string, err error) {
	for _, p := range programs {
		if p.File == "" {
			warnings = append(warnings, describeUnknownProgram(p))
			continue
		}
		err := builder.Build(ctx, p, packageCopy)
		hasGo := !errors.Is(err, gobuild.ErrNoGo)
		switch {
		case err == nil:
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case hasGo && (p.IsMissing || p.IsOutdated):
			return nil, err
		case hasGo:
			reason, _, _ := strings.Cut(err.Error(), "\n")
			warnings = append(warnings, fmt.Sprintf("the prebuilt %s runs, because its sources don't compile here: %s", p.File, reason))
		case p.IsMissing:
			warnings = append(warnings, fmt.Sprintf("the hooks in %s aren't compiled, and %v", p.Dir, err))
		case p.IsOutdated:
			warnings = append(warnings, fmt.Sprintf("%s is older than its sources, and %v", p.File, err))
		}
	}
	return warnings, nil
}

// noteOutdated prints a note for each program that is older than its sources.
func noteOutdated(env *cli.Env, programs []bundle.GoProgram) {
	isOutdated := func(p bundle.GoProgram) bool { return p.IsOutdated }
	for _, f := range lint.DescribeUnbuilt(slice.Filter(programs, isOutdated), report.Note) {
		env.Note("note: %s: %s", f.File, f.Text)
	}
}

// findGoPrograms returns the Go programs that have one of the hooks, or all programs if ids is empty.
// Only a source tree has any.
func (o *packageOptions) findGoPrograms(env *cli.Env, ids []string) ([]bundle.GoProgram, error) {
	if !source.IsDirectory(o.bundle) || !hasPackageOrModule(o.bundle) {
		return nil, nil
	}
	programs, err := listGoPrograms(env, o.bundle)
	if err != nil || len(ids) == 0 {
		return programs, err
	}
	return slice.Filter(programs, func(p bundle.GoProgram) bool {
		return slices.ContainsFunc(ids, func(id string) bool { return strings.HasPrefix(id+":", p.File+":") })
	}), nil
}

// builtCopy is a temporary copy of a package with new programs. The zero value is no copy.
type builtCopy struct {
	dir string
	// warnings name the programs that aren't built.
	warnings []string
}

func (c builtCopy) remove(env *cli.Env) {
	if err := os.RemoveAll(c.dir); err != nil {
		env.Warn(err.Error())
	}
}

// selectBuiltCopy builds programs outside the package, and selects the copy that has them. Remove the copy
// also after an error.
func (o *packageOptions) selectBuiltCopy(ctx context.Context, env *cli.Env, programs []bundle.GoProgram) (c builtCopy, err error) {
	if len(programs) == 0 {
		return c, nil
	}
	c.dir, err = os.MkdirTemp("", "tazuna-hooks-")
	if err != nil {
		return c, err
	}
	builder := gobuild.Builder{Sources: o.bundle, Cache: filepath.Join(c.dir, "go"), Env: env.Environ()}
	o.bundle = filepath.Join(c.dir, "package")
	if err := edits.Copy(builder.Sources, o.bundle); err != nil {
		return c, err
	}
	env.Note("Building the Go hooks.")
	c.warnings, err = buildGoPrograms(ctx, builder, programs, o.bundle)
	return c, err
}

// buildMissing selects a copy of the package if the Go program of a hook is missing. Without that
// program, the command would pass although the hook hasn't run.
func (o *hooksRunOptions) buildMissing(ctx context.Context, env *cli.Env, ids []string) (builtCopy, error) {
	programs, err := o.of.findGoPrograms(env, ids)
	if err != nil {
		return builtCopy{}, err
	}
	noteOutdated(env, programs)
	for _, p := range programs {
		if p.File == "" {
			env.Note("note: %s", describeUnknownProgram(p))
		}
	}
	missing := slice.Filter(programs, func(p bundle.GoProgram) bool { return p.IsMissing })
	built, err := o.of.selectBuiltCopy(ctx, env, missing)
	if err == nil && len(built.warnings) > 0 {
		err = errors.New(strings.Join(built.warnings, "\n") + ": install Go, or compile them on another machine")
	}
	return built, err
}

func describeUnknownProgram(p bundle.GoProgram) string {
	return p.Dir + " isn't built: if it has hooks, compile it into hooks/ once"
}
