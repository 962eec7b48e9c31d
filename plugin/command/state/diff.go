package state

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/record"
)

type diffOptions struct {
	source   input.Source
	output   cli.Output
	exitCode bool
}

func newDiff(env *cli.Env) *cobra.Command {
	o := &diffOptions{}
	cmd := &cobra.Command{
		Use:   "diff",
		Short: "Compare the desired objects with the records, without reading live objects",
		Long: `Lists objects as added, modified or removed, compared with the record of their
manifest. It writes nothing. Use diff to compare with the live objects too.`,
		Args: options.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.Run(cmd.Context(), env) },
	}
	options.AddSourceFlags(cmd, &o.source)
	options.AddClusterOverrideFlags(cmd, &o.source)
	options.AddAllNamespaces(cmd, new(bool))
	options.HideFlags(cmd, "all-namespaces") // the command always shows all objects: -n is the namespace for the build
	o.output.AddFlag(cmd, &record.StateDiff{})
	flags.For(cmd).BoolVar(&o.exitCode, "exit-code", false, "Exit with 1 when there are differences", flags.Output)
	options.AddRecordNamespaceFlag(cmd, env)
	options.AcceptManifestArgument(cmd)
	return cmd
}

// Run builds the files, and prints how they differ from the records.
func (o *diffOptions) Run(ctx context.Context, env *cli.Env) error {
	diff, err := run.CompareWithRecords(ctx, env.Loader(), o.source)
	if err != nil {
		return err
	}
	differs := false
	var list []record.StateDiffManifest
	views.PrintRemarks(env, diff.Remarks.WithoutDetails())
	for _, found := range diff.Manifests {
		m := record.StateDiffManifest{Manifest: found.Manifest}
		for _, c := range found.Changes {
			m.Changes = append(m.Changes, record.StateChange{
				Resource:    facts.NewResource(c.Key),
				Status:      string(c.Type),
				ContentHash: c.Hash,
				Was:         c.Was,
			})
		}
		differs = differs || len(m.Changes) > 0
		list = append(list, m)
	}
	noteOrphans(env, diff.Orphans)
	if err := views.PrintResult(env, o.output, record.NewStateDiff(list)); err != nil {
		return err
	}
	if differs && o.exitCode {
		return &cli.ExitError{Code: cli.ExitFailed}
	}
	return nil
}

// maxOrphanNames limits the names that noteOrphans prints.
const maxOrphanNames = 5

// noteOrphans prints the records whose manifests aren't in the file.
func noteOrphans(env *cli.Env, names []state.Address) {
	if len(names) > 0 {
		env.Note("note: the cluster has records of manifests that aren't in this file: %s. `state list` shows their objects",
			wording.List(names, maxOrphanNames))
	}
}
