package command

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/write"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/record"
)

func newState(env *cli.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "state",
		GroupID: groupRecord,
		Short:   "Inspect the records of applied objects",
		Args:    options.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(
		newStateList(env),
		newStateDiff(env),
		newStateDrift(env),
		newStateSync(env),
		newStateShow(env),
		newStateWhich(env),
		newStateForget(env),
		newStateAdopt(env),
		newStateRename(env),
		newStateRebuild(env),
		newStateMigrate(env),
		newStateLock(env),
		newStateUnlock(env),
	)
	return cmd
}

type stateListOptions struct {
	records options.Records
	output  cli.Output
}

func newStateList(env *cli.Env) *cobra.Command {
	o := &stateListOptions{}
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
func (o *stateListOptions) Run(ctx context.Context, env *cli.Env) error {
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

type stateDiffOptions struct {
	source   input.Source
	output   cli.Output
	exitCode bool
}

func newStateDiff(env *cli.Env) *cobra.Command {
	o := &stateDiffOptions{}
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
func (o *stateDiffOptions) Run(ctx context.Context, env *cli.Env) error {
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

type syncOptions struct{ write *write.Options }

func newStateSync(env *cli.Env) *cobra.Command {
	o := &syncOptions{write: write.NewOptions("state sync")}
	cmd := &cobra.Command{
		Use:   "sync",
		Short: "Run apply, and prune with --prune or TAZUNA_STATE_SYNC_DELETE=true",
		Args:  options.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.Complete(env); err != nil {
				return err
			}
			if err := o.Validate(); err != nil {
				return err
			}
			return o.Run(cmd.Context(), env)
		},
	}
	o.write.AddApplyFlags(cmd)
	options.AddRecordNamespaceFlag(cmd, env)
	options.AcceptManifestArgument(cmd)
	return cmd
}

// Complete sets the options that follow from the flags and from the environment.
func (o *syncOptions) Complete(env *cli.Env) error {
	policy := &o.write.Run.Plan
	policy.SyncsHashes = true // state diff compares only hashes, and must be empty afterwards
	if env.Getenv("TAZUNA_STATE_SYNC_DELETE") == "true" {
		policy.Prune = true
	}
	return o.write.Complete()
}

// Validate checks the values of the flags.
func (o *syncOptions) Validate() error { return o.write.Validate() }

// Run plans, asks and applies.
func (o *syncOptions) Run(ctx context.Context, env *cli.Env) error {
	return o.write.ApplyFiles(ctx, env)
}
