package packages

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/gobuild"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/lint"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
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
			warnings = append(warnings, p.Dir+" isn't built: if it has hooks, compile it into hooks/ once")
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
func noteOutdated(env *cli.Env, p *source.Package) {
	if p.Origin.Directory == "" {
		return // the files of an image have the time of their extraction
	}
	for _, f := range lint.FindOutdated(p.Bundle) {
		env.Note("note: %s: %s", f.File, f.Text)
	}
}
