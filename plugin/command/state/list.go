package state

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/record"
)

type listOptions struct {
	records options.Records
	output  cli.Output
}

func newList(env *cli.Env) *cobra.Command {
	o := &listOptions{}
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List applied objects by manifest",
		Long: `Lists the records of the file's manifests, and of manifests that the file doesn't name.
Without a file, it lists every record in the cluster. It also shows the last run of each
manifest. It writes nothing.`,
		Args: options.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.Run(cmd.Context(), env) },
	}
	o.records.AddFlags(cmd)
	o.output.AddFlag(cmd, &record.StateList{})
	options.AddRecordNamespaceFlag(cmd, env)
	options.AcceptManifestArgument(cmd)
	return cmd
}

// Run prints the entries of the records.
func (o *listOptions) Run(ctx context.Context, env *cli.Env) error {
	set, err := o.records.Find(ctx, env)
	if err != nil {
		return err
	}
	var list []record.StateManifest
	for i, at := range set.LoadOrphans(ctx) {
		orphan := i >= len(set.Records)
		rec, err := set.Read(ctx, at)
		if err != nil && orphan { // another program may have created it
			env.Warn(err.Error())
			continue
		}
		if err != nil {
			return err
		}
		if set.IsFilteredOut(rec) {
			continue
		}
		m := toStateManifest(rec)
		last := set.DescribeLastRun(ctx, rec)
		m.Environment = set.ShownEnvironment(at)
		m.Orphan = orphan
		m.LastRun = facts.NewLastRun(last, set.Target(at).Command)
		list = append(list, m)
	}
	result := record.NewStateList(list)
	result.LeftOut = options.ReportCoverage(ctx, env, set, len(list)).LeftOut
	return views.PrintResult(env, o.output, result)
}

func toStateManifest(rec *state.Record) record.StateManifest {
	m := record.StateManifest{
		Manifest:      rec.Manifest,
		Project:       rec.Project,
		GitCommitHash: rec.GitCommitHash,
		Notes:         rec.Notes,
	}
	if !rec.LastSyncedAt.IsZero() {
		m.LastSyncedAt = rec.LastSyncedAt.UTC().Format(time.RFC3339)
	}
	for _, e := range rec.Entries {
		m.Entries = append(m.Entries, record.StateEntry{Resource: facts.NewResource(e.Key), ContentHash: e.ContentHash})
	}
	return m
}
