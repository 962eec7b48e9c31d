package write

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// AddApplyFlags adds the flags that apply and state sync have in common.
func (o *Options) AddApplyFlags(cmd *cobra.Command) {
	o.applyCommand = cmd
	options.AddSourceFlags(cmd, &o.Run.Source)
	options.AddClusterOverrideFlags(cmd, &o.Run.Source)
	options.AddKeepSetFlag(cmd, &o.Run.Source)
	o.View.AddFlags(cmd)
	options.AddPlanFlags(cmd, &o.Run.Plan)
	options.AddOverrideFlags(cmd, &o.Run.Plan)
	o.AddUpdateFlags(cmd)
	o.AddFlags(cmd)
	o.AddSelectFlags(cmd)
	o.AddHistoryFlags(cmd)
	options.AddValidateFlag(cmd, &o.Run.Source)
	f := flags.For(cmd)
	f.BoolVar(&o.Apply.Atomic, "atomic", false,
		"Roll back a failed run, and refuse a plan that can't delete all it should",
		flags.Common, flags.NotInUndo, flags.InShortHelp("apply"))
	f.BoolVar(&o.Run.Plan.WriteUnchanged, "always-write", false, "Also write unchanged objects",
		flags.Changes, flags.NotInUndo)
}

// AddUpdateFlags adds the flags that rollback has too.
func (o *Options) AddUpdateFlags(cmd *cobra.Command) {
	o.undoFlags = cmd.Flags()
	f := flags.For(cmd)
	cli.AddDryRunFlag(cmd, &o.DryRun, "none", "Dry run: none, client (only show the diff), server (also validate new objects)")
	f.BoolVar(&o.Wait, "wait", true, "Wait for applied objects to be ready", flags.Waiting, flags.KeptInUndo)
	f.BoolVar(&o.failFast, "fail-fast", false,
		"End the run sooner when Pods keep crashing, or lack their image, Secret or ConfigMap. This may fail a release that is only late",
		flags.Waiting, flags.NotInUndo)
	f.BoolVar(&o.Run.Apply.Replan, "replan", false, "If an object changes after the diff, compare it again and apply it, without asking again",
		flags.Changes, flags.KeptInUndo)
	f.StringVar(&o.maxPrune, "max-prune", "", "Refuse to delete more objects than this number or percentage (10, 20%)",
		flags.Deletion, flags.NotInUndo)
	options.AddChangeNamespaceFlag(cmd, &o.Run.Plan)
}

// AddFlags adds the flags that the writing commands share.
func (o *Options) AddFlags(cmd *cobra.Command) {
	f := flags.For(cmd)
	o.flags = cmd.Flags()
	r := &o.Run
	cli.AddYesFlag(cmd, &r.Agreed)
	f.DurationVar(&r.Apply.ObjectTimeout, "timeout", 15*time.Minute,
		"Time limit for the write of each object, and again for the wait until it is ready or deleted",
		flags.Waiting, flags.KeptInUndo, flags.InShortHelp("apply", "destroy"))
	f.IntVar(&r.Requests, "concurrency", cluster.DefaultMaxRequests, "Maximum number of parallel requests", flags.Waiting, flags.NotInUndo)
	o.progress.addFlags(cmd, &o.View.Output)
	f.DurationVar(&r.Apply.WaitTimeout, "wait-timeout", 0,
		"Time limit for each object to be ready or deleted (default --timeout). The annotation tazuna.pepabo.com/wait-timeout overrides both",
		flags.Waiting, flags.KeptInUndo)
	f.DurationVar(&r.Apply.Timeout, "run-timeout", 0, "Time limit for all writes and waits, without the time to build the files; 0 is no limit",
		flags.Waiting, flags.KeptInUndo)
	o.logs = f.BoolVar(&r.Apply.CollectLogs, "logs", true,
		"Show the last log lines of a failing Pod, which may hold unknown secrets. CI only shows the error, unless you pass --logs. On a terminal outside of CI, or with --logs, also follow the logs of hooks",
		flags.Output, flags.KeptInUndo)
	f.DurationVar(&r.LockTimeout, "lock-timeout", 0,
		"Time to wait for other runs on the same record; 0 fails if another run is active",
		flags.Waiting, flags.NotInUndo, flags.InShortHelp("apply"))
}

// AddHistoryFlags adds the flags for the revision that a run stores.
func (o *Options) AddHistoryFlags(cmd *cobra.Command) {
	f := flags.For(cmd)
	f.StringVar(&o.Run.Message, "message", "", "Text to store with the revision, which history shows",
		flags.Changes, flags.NotInUndo)
	f.IntVar(&o.Run.MaxRevisions, "history-max", 0,
		fmt.Sprintf("Number of revisions to keep, also in later runs (default: the last value, at first %d)",
			history.DefaultMaxRevisions), flags.Changes, flags.NotInUndo)
	f.Var(options.OptionalBool{Value: &o.Run.SecretHistory}, "secret-history",
		"Keep replaced secret values in their namespace, for rollback --restore-secrets. false also deletes the kept ones (default spec.secretHistory, or true)",
		flags.Changes, flags.NotInUndo)
}

// AddSelectFlags adds the flags that leave objects out.
func (o *Options) AddSelectFlags(cmd *cobra.Command) {
	o.selected = &options.Selection{}
	o.selected.AddFlags(cmd)
}

// spellRepeated returns the given flags that a command for some of the manifests needs too. shell.Builder adds those
// for the cluster.
func spellRepeated(cmd *cobra.Command) (arguments []string) {
	for _, f := range flags.ListGiven(cmd.Flags()) {
		isOwn := cmd.LocalFlags().Lookup(f.Name) != nil || f.Name == "namespace"
		if !isOwn || flags.Has(f, flags.DependsOnManifests) {
			continue
		}
		for _, value := range flags.ReadValue(f) {
			if value == f.NoOptDefVal && value != "" {
				arguments = append(arguments, "--"+f.Name)
			} else {
				arguments = append(arguments, "--"+f.Name+"="+mask.URL(value))
			}
		}
	}
	return arguments
}
