package command

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/inspect"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/environments"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/record"
)

type statusOptions struct {
	records      options.Records
	environments environments.Options
	object       string
	view         string
	all          bool
	tree         bool
	logs         bool
	logsFlag     *pflag.Flag
	show         bool
	output       cli.Output
	exitCode     bool
	watch        bool
	follow       bool
	timeout      time.Duration
	// printed is the last status that was printed.
	printed record.Overview
}

func newStatus(env *cli.Env) *cobra.Command {
	o := &statusOptions{records: options.Records{IsOverview: true, ReadsObjects: true}}
	cmd := &cobra.Command{
		Use:     "status [MANIFEST] [KIND/NAME] [-f FILE]",
		GroupID: groupLook,
		Short:   "Show which recorded objects are ready, and why the others aren't",
		Long: `Shows whether the recorded objects are ready, with the cause from their Pods, events and
logs. It reads the records of the file's project, or all records if there is no file. With
MANIFEST, -n selects its installation, with all objects. Otherwise -n selects the objects
of a namespace. -n and -A also find the records that teams keep in their own namespaces.

On a terminal, it prints a row for each manifest: ready objects, the tags of its live images,
drift and the last run. Then it lists the objects with a problem. Elsewhere, it lists every
object as Ready, NotReady or Missing, and doesn't check for drift. -o wide and -o json have
the drift, the whole images and the commit that runs. With --environments, one table has
the rows of all environments.

A ready object gets a warning for recent restarts, a failing Job of a CronJob, a broken
link, a wrong or expiring certificate, removed replicas, an autoscaler that can't scale,
or a failing object that it owns. Warnings don't change the exit code.

With KIND/NAME it explains one object, or a Pod of one: its steps, why it isn't ready, and
what to do next. If several objects match, it prefers the namespace of the context.

--watch continues until everything is ready, and --follow until you end it. Both redraw a
terminal, where Enter shows the log of a problem and q quits. Elsewhere they print changes.

Exit codes: 0, or 1 if MANIFEST has no record. With --exit-code, it is 1 if an object isn't
ready or there is no record to check, and with --from helm also unless the last revision of
each release is deployed.`,
		Example: fmt.Sprintf(`  # everything that this tool has installed in the cluster
  %[1]s status

  # which version runs where
  %[1]s status --environments all

  # the releases that Helm still owns
  %[1]s status --from helm -A

  # why one object isn't ready
  %[1]s status deploy/web -n shop

  # wait in a script until one manifest is ready
  %[1]s status web --watch --timeout 5m --exit-code`, env.Name),
		Args: options.ReadObjectArguments(&o.object),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.Complete(cmd, env); err != nil {
				return err
			}
			if err := o.Validate(); err != nil {
				return err
			}
			return o.Run(cmd.Context(), env)
		},
	}
	o.addFlags(cmd)
	o.environments.AddFlag(cmd)
	_ = cmd.RegisterFlagCompletionFunc("view", cobra.FixedCompletions([]string{views.Changes, views.Text}, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
	options.AddRecordNamespaceFlag(cmd, env)
	o.records.From.AddFlag(cmd)
	return cmd
}

func (o *statusOptions) addFlags(cmd *cobra.Command) {
	o.records.AddFlags(cmd)
	f := flags.For(cmd)
	o.output.AddFlag(cmd, &record.Status{}, views.OutputWide).Usage += "; wide adds charts, commits and whole images, name lists the unready objects"
	f.BoolVar(&o.all, "all", false, "List every object. This is the default off a terminal", flags.Common)
	f.StringVar(&o.view, "view", "",
		"Layout: changes (manifests and problems, default on a terminal), text (every object, default elsewhere). $TAZUNA_VIEW sets the default",
		flags.Output)
	f.BoolVar(&o.exitCode, "exit-code", false, "Exit with 1 when an object isn't ready", flags.Output)
	o.logsFlag = f.BoolVar(&o.logs, "logs", true,
		"Show the error in the log of a Pod that isn't ready. CI only shows the lines around it if you pass --logs", flags.Output)
	f.BoolVar(&o.show, "show-secrets", false, options.ShowAddedHelp, flags.Output)
	f.BoolVar(&o.tree, "tree", false, "Also show the objects that each object owns, such as ReplicaSets and Pods",
		flags.Output)
	f.BoolVarP(&o.watch, "watch", "w", false, "Watch until everything is ready",
		flags.Common, flags.NotWithEnvironments)
	f.BoolVar(&o.follow, "follow", false, "Keep watching, also when everything is ready",
		flags.Common, flags.NotWithEnvironments)
	f.DurationVar(&o.timeout, "timeout", 0, "Time limit for --watch and --follow; 0 is no limit", flags.Waiting)
}

func (o *statusOptions) keepsRunning() bool { return o.watch || o.follow }

// Complete selects the source of the records, and the environments.
func (o *statusOptions) Complete(cmd *cobra.Command, env *cli.Env) error {
	if err := o.records.From.Complete(cmd, env); err != nil {
		return err
	}
	return o.environments.Complete(cmd)
}

// Validate checks that the flags fit together.
func (o *statusOptions) Validate() error {
	flag := "--watch"
	if o.follow {
		flag = "--follow"
	}
	switch {
	case o.keepsRunning() && o.output.Value != "":
		return errors.New(flag + " can't be used with -o")
	case o.keepsRunning() && o.tree:
		return errors.New("--tree can't be used with " + flag)
	case o.timeout != 0 && !o.keepsRunning():
		return errors.New("--timeout needs --watch or --follow")
	}
	return views.CheckOverview(o.view)
}

// Run prints the status.
func (o *statusOptions) Run(ctx context.Context, env *cli.Env) error {
	if o.environments.IsSet() {
		return o.runEach(ctx, env)
	}
	return o.runOne(ctx, env)
}

// isOverview reports whether the view has a row for each manifest, and only the objects with a problem.
func (o *statusOptions) isOverview(env *cli.Env) bool {
	return views.IsChanges(env, o.view) && o.output.Value == ""
}

// showsVersions reports whether the output has the drift and the commit of each manifest.
func (o *statusOptions) showsVersions() bool {
	return o.output.Value != "" && o.output.Value != "name"
}

// read returns the records and their first status.
func (o *statusOptions) read(ctx context.Context, env *cli.Env) (*inspect.Set, []facts.ManifestStatus, error) {
	set, object, err := o.records.FindWithObject(ctx, env, o.object)
	if err != nil {
		return nil, nil, err
	}
	o.object = object
	set.Filter.Object = o.object
	set.Logs = o.logs
	set.OmitsLogTail = host.IsCI(env.Getenv) && !o.logsFlag.Changed
	set.ShowAdded = o.show
	set.PrefersNamespace = !o.records.AllNamespaces
	set.Drift = o.isOverview(env) || o.showsVersions()
	found, err := set.Status(ctx)
	if err == nil {
		err = set.RequireNamed(ctx)
	}
	if err == nil && o.showsVersions() {
		err = set.AddRestoredCommits(ctx, found)
	}
	if err == nil && o.tree {
		err = set.AddDependents(ctx, found)
	}
	return set, found, err
}

func (o *statusOptions) runOne(ctx context.Context, env *cli.Env) error {
	set, found, err := o.read(ctx, env)
	if err != nil {
		return err
	}
	if len(found) == 0 && o.object != "" {
		return o.explainUnknownObject(ctx, set)
	}
	if !o.isOverview(env) { // the overview lists them
		warnAboutUnchecked(env, found)
	}
	covered := options.ReportCoverage(ctx, env, set, len(found))
	result := newStatusResult(set, found)
	result.LeftOut = covered.LeftOut
	for _, h := range set.ListPreviews(ctx) {
		if o.object == "" {
			result.Previews = append(result.Previews, record.Preview{Environment: h.Qualifier, Created: h.Created})
		}
	}
	_, height := env.Size()
	switch {
	case !o.keepsRunning():
		err = o.print(env, set, result)
	case o.isOverview(env) && env.Redraws(env.Out) && height > 0:
		result, err = o.watchScreen(ctx, env, set, result)
	default:
		result, err = o.watchLines(ctx, env, set, result)
	}
	if err == nil && o.exitCode && (result.Ready < result.Total || result.CountUndeployed() > 0 || covered.HasGap) {
		return &cli.ExitError{Code: cli.ExitFailed}
	}
	return err
}

func (o *statusOptions) explainUnknownObject(ctx context.Context, set *inspect.Set) error {
	if !strings.Contains(o.object, "/") {
		return fmt.Errorf("wanted KIND/NAME, found %q", o.object)
	}
	overview := o.records.From.SuggestStatus(set.Commands())
	err := fmt.Errorf("no record lists %q: use KIND/NAME of an object that `%s` shows", o.object, overview)
	if o.records.From == "" { // the argument may be RELEASE/NAMESPACE
		release, _, _ := strings.Cut(o.object, "/")
		err = fmt.Errorf("%w%s", err, set.SuggestHelm(ctx, release))
	}
	return errors.Join(append(set.CheckNamed(ctx), err)...)
}

// warnAboutUnchecked prints one line for each manifest with objects whose added fields are unknown.
func warnAboutUnchecked(env *cli.Env, found []facts.ManifestStatus) {
	for _, m := range found {
		n := len(m.Unchecked)
		switch {
		case n == 1:
			env.Warn(m.Unchecked[0].Error())
		case n > 1:
			env.Warn(fmt.Sprintf("%v (and %s)", m.Unchecked[0], wording.Count(n-1, "more object")))
		}
	}
}

func (o *statusOptions) print(env *cli.Env, set *inspect.Set, s *record.Status) error {
	o.printed = o.newOverview(set, s)
	if o.isOverview(env) {
		return env.PrintResult(o.output, s, o.printed.Print)
	}
	if o.output.Value == views.OutputWide {
		return env.PrintResult(o.output, s, s.PrintWide)
	}
	return views.PrintResult(env, o.output, s)
}

func (o *statusOptions) newOverview(set *inspect.Set, s *record.Status) record.Overview {
	return record.Overview{Status: s, Context: set.Client.Context().Context, All: o.all || o.tree}
}

func newStatusResult(set *inspect.Set, found []facts.ManifestStatus) *record.Status {
	status := record.NewStatus(found)
	status.WarningsNotChecked = set.WarningsUnchecked()
	return status
}
