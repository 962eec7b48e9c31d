package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wait"
)

// writeOptions are the common flags of all commands that write to a cluster. Most of
// them set options of package run.
type writeOptions struct {
	run      run.Options
	apply    run.ApplyOptions
	view     views.Options
	progress progressOptions
	// selected is nil for commands that can't leave objects out.
	selected *options.Selection
	wait     bool
	failFast bool
	dryRun   string
	maxPrune string
	// logs is nil for commands without that flag.
	logs *pflag.Flag
	// undoFlags is nil for commands that restore no objects.
	undoFlags *pflag.FlagSet
}

func newWriteOptions(operation string) *writeOptions {
	return &writeOptions{
		run: run.Options{
			Operation: operation,
			Choices:   run.Choices{Plan: planner.ManifestPolicy(), Apply: apply.DefaultPolicy(false)},
		},
		wait:   true,
		dryRun: "none",
	}
}

func (o *writeOptions) addFlags(cmd *cobra.Command) {
	f := flags.For(cmd)
	r := &o.run
	cli.AddYesFlag(cmd, &r.Agreed)
	f.DurationVar(&r.Apply.ObjectTimeout, "timeout", 15*time.Minute,
		"Time limit for each object to be accepted, and then to be ready or deleted",
		flags.Waiting, flags.KeptInUndo, flags.InShortHelp("apply", "destroy"))
	f.IntVar(&r.Requests, "concurrency", cluster.DefaultMaxRequests, "Maximum number of parallel requests", flags.Waiting, flags.NotInUndo)
	o.progress.addFlags(cmd, &o.view.Output)
	f.DurationVar(&r.Apply.WaitTimeout, "wait-timeout", 0,
		"Time limit for each object to be ready or deleted (default --timeout). The annotation tazuna.pepabo.com/wait-timeout overrides both",
		flags.Waiting, flags.KeptInUndo)
	f.DurationVar(&r.Apply.Timeout, "run-timeout", 0, "Time limit for all writes and waits; 0 is no limit",
		flags.Waiting, flags.KeptInUndo)
	o.logs = f.BoolVar(&r.Apply.CollectLogs, "logs", true,
		"Show the last log lines of a failing Pod, whatever they contain. On a terminal, or if you type the flag, also follow the logs of hooks",
		flags.Output, flags.KeptInUndo)
	f.DurationVar(&r.LockTimeout, "lock-timeout", 0,
		"Time to wait for other runs on the same record; 0 fails if another run is active",
		flags.Waiting, flags.NotInUndo, flags.InShortHelp("apply"))
}

// addHistoryFlags adds the flags for the revision that a run stores.
func (o *writeOptions) addHistoryFlags(cmd *cobra.Command) {
	f := flags.For(cmd)
	f.StringVar(&o.run.Message, "message", "", "Text to store with the revision, which history shows",
		flags.Changes, flags.NotInUndo)
	f.IntVar(&o.run.MaxRevisions, "history-max", 0,
		fmt.Sprintf("Number of revisions to keep, also in later runs (default: the last value, at first %d)",
			history.DefaultMaxRevisions), flags.Changes, flags.NotInUndo)
	f.Var(options.OptionalBool{Value: &o.run.SecretHistory}, "secret-history",
		"Keep replaced secret values in their namespace, for rollback --restore-secrets. false also deletes the kept ones (default spec.secretHistory, or true)",
		flags.Changes, flags.NotInUndo)
}

// maxMessageBytes keeps messages from filling the history.
const maxMessageBytes = 1000

// Complete sets the remaining options of the run.
func (o *writeOptions) Complete() (err error) {
	if o.selected != nil {
		o.run.Plan.Only, err = o.selected.Parse()
		if err != nil {
			return err
		}
	}
	if o.undoFlags != nil {
		o.run.Undo, err = newUndoChoices(o.undoFlags)
		if err != nil {
			return err
		}
	}
	return o.completeChoices()
}

// completeChoices sets the options that follow from the flags.
func (o *writeOptions) completeChoices() error {
	limit, err := prune.ParseLimit(o.maxPrune)
	if err != nil {
		return fmt.Errorf("--max-prune: %w", err)
	}
	r := &o.run
	r.DryRun = o.dryRun != "none"
	r.Plan.DryRunCreates = o.dryRun == "server" || (!r.DryRun && !r.Agreed)
	validate := cmp.Or(r.Source.Validate, "strict")
	r.Plan.IgnoreSchema = validate != "strict"
	r.Plan.Refresh = r.Plan.Refresh || o.view.ShowIgnored || r.Plan.WriteUnchanged
	r.Apply.FieldManager = r.Plan.FieldManager
	r.Apply.Validation = strings.ToUpper(validate[:1]) + validate[1:]
	r.Apply.Guards = append(prune.DefaultFilters(r.Plan.PruneProtected), prune.TakenOver{Manager: r.Plan.FieldManager})
	r.Plan.MaxPrune = limit
	r.Apply.NoWait = !o.wait
	r.Plan.NoWait = !o.wait
	r.ShowSecrets = o.view.ShowSecrets
	if o.failFast {
		r.Apply.Stuck = wait.FailIfStuck
	}
	return nil
}

// Validate checks the values of the flags.
func (o *writeOptions) Validate() error {
	switch o.dryRun {
	case "none", "client", "server":
	default:
		return fmt.Errorf("--dry-run: wanted none, client or server, found %q", o.dryRun)
	}
	r := o.run
	switch {
	case o.failFast && !o.wait:
		return errors.New("--fail-fast checks Pods while the run waits, so it can't be used with --wait=false")
	case r.Requests < 1:
		return fmt.Errorf("--concurrency: wanted 1 or more, found %d", r.Requests)
	case r.MaxRevisions < 0 || r.MaxRevisions == 1:
		return fmt.Errorf("--history-max: wanted 2 or more, found %d", r.MaxRevisions)
	case len(r.Message) > maxMessageBytes:
		return fmt.Errorf("--message: wanted at most %d bytes, found %d", maxMessageBytes, len(r.Message))
	case r.Apply.WaitTimeout < 0:
		return fmt.Errorf("--wait-timeout: wanted a duration such as 90s, found %s", r.Apply.WaitTimeout)
	case r.Apply.Timeout < 0:
		return fmt.Errorf("--run-timeout: wanted a duration such as 1h, found %s", r.Apply.Timeout)
	}
	if err := o.progress.validate(o.view.Output.Value, !o.run.Agreed && o.dryRun == "none"); err != nil {
		return err
	}
	return o.view.Validate()
}

// addSelectFlags adds the flags that leave objects out.
func (o *writeOptions) addSelectFlags(cmd *cobra.Command) {
	o.selected = &options.Selection{}
	o.selected.AddFlags(cmd)
	options.AcceptLevelAsSelector(cmd)
}

// start plans a run, shows it, asks and executes it. It also returns an error if events are
// missing in the stream on stdout.
func (o *writeOptions) start(ctx context.Context, env *cli.Env, plan func(*input.Loader) (run.Run, error)) error {
	isWatched := cli.IsTerminal(env.ErrOut) && o.progress.progress != progressNone // a stored log could keep a token for ever
	o.run.StreamsEvents = o.view.Output.Value == views.OutputEvents
	o.run.FollowsHookLogs = o.logs != nil && o.run.Apply.CollectLogs && (o.logs.Changed || isWatched)
	defer cli.DelayGC()()
	r, err := plan(env.Loader())
	if err != nil {
		return err
	}
	d := o.displayIn(env)
	d.selects = o.selected != nil && o.apply.Saved == nil
	r, err = o.review(ctx, r, d)
	if err == nil {
		err = d.execute(ctx, r)
	}
	return errors.Join(err, env.EventsErr)
}

// review shows a run and asks for confirmation. It returns the run that the user has confirmed,
// which may leave objects out.
func (o *writeOptions) review(ctx context.Context, r run.Run, d *display) (run.Run, error) {
	for {
		err := d.showRun(ctx, r, d.showPlan)
		if err != nil {
			return r, err
		}
		if o.run.Agreed {
			return r, nil
		}
		if back, ok := r.(*run.Rollback); ok {
			withSecrets, err := d.offerSecrets(ctx, back)
			if err != nil {
				return nil, err
			}
			if withSecrets != nil {
				r = withSecrets
				continue
			}
		}
		if r.Question() == "" {
			return r, nil
		}
		except, err := d.confirm(ctx, r.Question(), r.Plan())
		if err != nil {
			return r, err
		}
		if except == nil {
			return r, nil
		}
		r, err = r.Without(ctx, except)
		if err != nil {
			return nil, err
		}
	}
}

func (o *writeOptions) applyFiles(ctx context.Context, env *cli.Env) error {
	return o.start(ctx, env, func(loader *input.Loader) (run.Run, error) { return run.PlanApply(ctx, loader, o.run, o.apply) })
}

// destroy deletes the objects in the records.
func (o *writeOptions) destroy(ctx context.Context, env *cli.Env, noHooks bool) error {
	o.view.Destroys = true
	return o.start(ctx, env, func(loader *input.Loader) (run.Run, error) {
		r, err := run.PlanDestroy(ctx, loader, o.run, noHooks)
		if err != nil {
			return nil, err
		}
		for _, rec := range r.Unrecorded() {
			env.Note("M%s: nothing to destroy%s.", strings.TrimPrefix(records.DescribeMissing(rec), "m"), r.SuggestHelm(ctx, rec))
		}
		return r, nil
	})
}
