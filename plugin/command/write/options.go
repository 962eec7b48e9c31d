package write

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
)

// Options are the common flags of all commands that write to a cluster. Most of
// them set options of package run.
type Options struct {
	Run      run.Options
	Apply    run.ApplyOptions
	View     views.Options
	progress progressOptions
	// selected is nil for commands that can't leave objects out.
	selected *options.Selection
	Wait     bool
	failFast bool
	DryRun   string
	maxPrune string
	// flags is nil for commands without the shared flags.
	flags *pflag.FlagSet
	// logs is nil for commands without that flag.
	logs *pflag.Flag
	// undoFlags is nil for commands that restore no objects.
	undoFlags *pflag.FlagSet
	// applyCommand is nil for commands that apply no files.
	applyCommand *cobra.Command
}

// NewOptions returns the defaults for an operation such as state.OperationRollback.
func NewOptions(operation string) *Options {
	return &Options{
		Run: run.Options{
			Operation: operation,
			Choices:   run.Choices{Plan: planner.ManifestPolicy(), Apply: apply.DefaultPolicy(false)},
		},
		Wait:   true,
		DryRun: "none",
	}
}

// MaxMessageBytes keeps messages from filling the history.
const MaxMessageBytes = 1000

// Complete sets the remaining options of the run.
func (o *Options) Complete() (err error) {
	if o.selected != nil {
		o.Run.Plan.Only, err = o.selected.Parse()
		if err != nil {
			return err
		}
	}
	if o.applyCommand != nil {
		o.Apply.Flags = spellRepeated(o.applyCommand)
	}
	if o.undoFlags != nil {
		o.Run.Undo, err = newUndoChoices(o.undoFlags)
		if err != nil {
			return err
		}
	}
	return o.completeChoices()
}

// completeChoices sets the options that follow from the flags.
func (o *Options) completeChoices() error {
	limit, err := prune.ParseLimit(o.maxPrune)
	if err != nil {
		return fmt.Errorf("--max-prune: %w", err)
	}
	r := &o.Run
	r.DryRun = o.DryRun != "none"
	r.Plan.DryRunCreates = o.DryRun == "server" || (!r.DryRun && !r.Agreed)
	validate := cmp.Or(r.Source.Validate, "strict")
	r.Plan.IgnoreSchema = validate != "strict"
	r.Plan.Refresh = r.Plan.Refresh || o.View.ShowIgnored || r.Plan.WriteUnchanged
	r.Apply.FieldManager = r.Plan.FieldManager
	r.Apply.Validation = strings.ToUpper(validate[:1]) + validate[1:]
	r.Apply.Guards = append(prune.DefaultFilters(r.Plan.PruneProtected), prune.TakenOver{Manager: r.Plan.FieldManager})
	r.Plan.MaxPrune = limit
	r.Apply.NoWait = !o.Wait
	r.Plan.NoWait = !o.Wait
	r.ShowSecrets = o.View.ShowSecrets
	if o.failFast {
		r.Apply.Stuck = wait.FailIfStuck
	}
	return nil
}

// Validate checks the values of the flags.
func (o *Options) Validate() error {
	switch o.DryRun {
	case "none", "client", "server":
	default:
		return fmt.Errorf("--dry-run: wanted none, client or server, found %q", o.DryRun)
	}
	r := o.Run
	switch {
	case o.failFast && !o.Wait:
		return errors.New("--fail-fast checks Pods while the run waits, so it can't be used with --wait=false")
	case r.Requests < 1:
		return fmt.Errorf("--concurrency: wanted 1 or more, found %d", r.Requests)
	case r.MaxRevisions < 0 || r.MaxRevisions == 1:
		return fmt.Errorf("--history-max: wanted 2 or more, found %d", r.MaxRevisions)
	case len(r.Message) > MaxMessageBytes:
		return fmt.Errorf("--message: wanted at most %d bytes, found %d", MaxMessageBytes, len(r.Message))
	case r.Apply.WaitTimeout < 0:
		return fmt.Errorf("--wait-timeout: wanted a duration such as 90s, found %s", r.Apply.WaitTimeout)
	case r.Apply.Timeout < 0:
		return fmt.Errorf("--run-timeout: wanted a duration such as 1h, found %s", r.Apply.Timeout)
	}
	if err := o.progress.validate(o.View.Output.Value, !o.Run.Agreed && o.DryRun == "none"); err != nil {
		return err
	}
	return o.View.Validate()
}
