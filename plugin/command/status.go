package command

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/record"
)

type statusOptions struct {
	records  recordOptions
	object   string
	tree     bool
	logs     bool
	show     bool
	output   cli.Output
	exitCode bool
	watch    bool
	timeout  time.Duration
}

func newStatus(env *cli.Env) *cobra.Command {
	o := &statusOptions{}
	cmd := &cobra.Command{
		Use:   "status [KIND/NAME] [-f FILE]",
		Short: "Show which recorded objects are ready, and why the others aren't",
		Long: `Shows whether each recorded object is Ready, NotReady or Missing, with the cause from its
Pods, events and logs. It reads the records of the file, or all records if there is no
file. -n selects a namespace. It also shows the last run, and the fields that people added.
It builds and writes nothing.

With KIND/NAME it explains one object: its steps, why it isn't ready, and what to do next.

--watch continues until everything is ready. It redraws a terminal, and prints changes elsewhere.

Exit codes: 0, or 1 with --exit-code if an object isn't ready or --manifest has no record.`,
		Example: fmt.Sprintf(`  # everything that this tool has installed in the cluster
  %[1]s status

  # why one object isn't ready
  %[1]s status deploy/web -n shop

  # wait in a script until one manifest is ready
  %[1]s status --manifest web --watch --timeout 5m --exit-code`, env.Name),
		Args: wantArgs(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.object = strings.Join(args, "")
			return o.run(cmd.Context(), env)
		},
	}
	o.records.addFlags(cmd)
	f := cmd.Flags()
	o.output.AddFlag(cmd, &record.Status{}).Usage += "; name lists the unready objects"
	f.BoolVar(&o.exitCode, "exit-code", false, "Exit with 1 when an object isn't ready")
	f.BoolVar(&o.logs, "logs", true, "Show the end of the log of a Pod that isn't ready")
	f.BoolVar(&o.show, "show-secrets", false, showAddedHelp)
	f.BoolVar(&o.tree, "tree", false, "Also show the objects that each object owns, such as ReplicaSets and Pods")
	f.BoolVarP(&o.watch, "watch", "w", false, "Watch until everything is ready")
	f.DurationVar(&o.timeout, "timeout", 0, "Time limit for --watch; 0 is no limit")
	addEnvironmentsFlag(cmd, func(ctx context.Context, names []string) error {
		return readEnvironments(ctx, env, names, o.output, func(env *cli.Env, name string) error {
			own := *o
			own.records.source.Environment, own.object = name, f.Arg(0)
			return own.run(ctx, env)
		})
	}, "watch")
	return cmd
}

func (o *statusOptions) run(ctx context.Context, env *cli.Env) error {
	switch {
	case o.watch && o.output.Value != "":
		return errors.New("--watch can't be used with -o")
	case o.watch && o.tree:
		return errors.New("--tree can't be used with --watch")
	case o.timeout != 0 && !o.watch:
		return errors.New("--timeout needs --watch")
	}
	set, err := o.records.find(ctx, env)
	if err != nil {
		return err
	}
	set.Filter.Object, set.Logs, set.ShowAdded = o.object, o.logs, o.show
	found, err := set.Status(ctx)
	if err == nil && o.tree {
		err = set.AddDependents(ctx, found)
	}
	if err != nil {
		return err
	}
	if len(found) == 0 && o.object != "" && !strings.Contains(o.object, "/") {
		return fmt.Errorf("wanted KIND/NAME, found %q: use --manifest to name a manifest", o.object)
	}
	if len(found) == 0 && o.object != "" {
		return fmt.Errorf("no record lists %q: use KIND/NAME of an object that `%s status` shows", o.object, env.Name)
	}
	if len(found) == 0 {
		noteNoRecords(env, set)
	}
	warnAboutUnchecked(env, found)
	unrecorded := o.records.warnAboutUnrecorded(env, set)
	result := o.statusOf(env, set, found)
	if o.watch {
		result, err = o.follow(ctx, env, set, result)
	} else {
		err = printResult(env, o.output, result)
	}
	if err == nil && o.exitCode && (result.Ready < result.Total || unrecorded) {
		return &cli.ExitError{Code: cli.ExitFailed}
	}
	return err
}

// warnAboutUnchecked prints one line for each manifest with objects whose added fields are unknown.
func warnAboutUnchecked(env *cli.Env, found []records.ManifestStatus) {
	for _, m := range found {
		switch n := len(m.Unchecked); {
		case n == 1:
			env.Warn(m.Unchecked[0].Error())
		case n > 1:
			env.Warn(fmt.Sprintf("%v (and %s)", m.Unchecked[0], wording.Count(n-1, "more object")))
		}
	}
}

// follow shows the status until all objects are ready. It returns the last status.
func (o *statusOptions) follow(ctx context.Context, env *cli.Env, set *records.Set, last *record.Status) (*record.Status, error) {
	var screen *printers.Redrawn
	if _, height := env.Size(); env.Redraws(env.Out) && height > 0 {
		screen = &printers.Redrawn{Out: env.Out}
	}
	err := showStatus(env, screen, last, nil)
	if err == nil && last.Ready < last.Total {
		err = set.FollowStatus(ctx, o.timeout, func(found []records.ManifestStatus) (bool, error) {
			before := last
			last = o.statusOf(env, set, found)
			return last.Ready == last.Total, showStatus(env, screen, last, before)
		})
	}
	if err == nil && screen == nil {
		env.Note("%d of %s ready", last.Ready, wording.Count(last.Total, "object"))
	}
	return last, printers.IgnoreClosed(err)
}

// showStatus redraws the screen. Without one, it prints the changes since before, which may be nil.
func showStatus(env *cli.Env, screen *printers.Redrawn, s, before *record.Status) error {
	options, err := env.PrintOptions()
	switch {
	case err != nil:
		return err
	case screen == nil && before == nil:
		return s.Print(options)
	case screen == nil:
		return s.PrintChanged(options, before)
	}
	var height int
	options.Columns, height = env.Size()
	lines, err := s.Screen(options, height)
	if err != nil {
		return err
	}
	return screen.Draw(lines, options.Columns)
}

func (o *statusOptions) statusOf(env *cli.Env, set *records.Set, found []records.ManifestStatus) *record.Status {
	var list []record.StatusManifest
	for _, m := range found {
		out := record.StatusManifest{Manifest: m.Manifest, LastRun: record.NewLastRun(env.Name, set.ClusterFlags(), m.Manifest, m.LastRun)}
		for _, s := range m.Objects {
			shown := record.ObjectStatus{StateResource: toStateResource(s.Key), Status: s.Status, Reason: s.Reason, Cause: s.Cause}
			for _, d := range s.Dependents {
				shown.Dependents = append(shown.Dependents, record.Dependent(d))
			}
			if o.object != "" {
				shown.Since, shown.Details, shown.Next = s.Since, s.Details, s.Next
				for _, step := range s.Steps {
					shown.Steps = append(shown.Steps, report.Step(step))
				}
			}
			out.Objects = append(out.Objects, shown)
		}
		list = append(list, out)
	}
	status := record.NewStatus(list)
	for _, m := range found {
		status.Added = append(status.Added, m.Added...)
	}
	return status
}
