package options

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/inspect"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Coverage says what a result lacks.
type Coverage struct {
	// LeftOut counts the objects that -n has filtered out.
	LeftOut int
	// HasGap is set if the result lacks a named manifest, or has no record at all. A check then doesn't pass.
	HasGap bool
}

// ReportCoverage explains what a result with a number of records lacks.
func ReportCoverage(ctx context.Context, env *cli.Env, set *inspect.Set, shown int) Coverage {
	missing := set.CheckNamed(ctx)
	for _, err := range missing {
		env.Warn(err.Error() + ".")
	}
	leftOut := set.CountLeftOut(ctx)
	selectsNothing := shown == 0 || set.IsEmpty()
	switch {
	case leftOut > 0:
		env.Note("note: -n %s leaves out %s. Use -A for all namespaces, or name a manifest",
			set.Filter.Namespace, wording.Count(leftOut, "recorded object"))
	case selectsNothing && len(missing) == 0:
		NoteNoRecords(ctx, env, set)
	}
	return Coverage{LeftOut: leftOut, HasGap: len(missing) > 0 || selectsNothing}
}

// NoteNoRecords explains an empty result.
func NoteNoRecords(ctx context.Context, env *cli.Env, set *inspect.Set) {
	namespace := set.Filter.Namespace
	if namespace != "" && set.HasRecords() {
		env.Note("No recorded objects in namespace %s. Use -A for all namespaces.", namespace)
		return
	}
	env.Note("%s", set.DescribeEmpty(ctx))
}
