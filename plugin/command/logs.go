package command

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"strings"
	"time"

	"github.com/fatih/color"
	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/inspect"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/logs"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// logTimeFormat has a fixed width, so that sort can order lines by it.
const logTimeFormat = "2006-01-02T15:04:05.000000000Z"

type logsOptions struct {
	source                   input.Source
	from                     options.From
	selection                logs.Selection
	since                    time.Duration
	maxStreams               int
	follow, timestamps, show bool
}

func newLogs(env *cli.Env) *cobra.Command {
	o := &logsOptions{}
	cmd := &cobra.Command{
		Use:     "logs [MANIFEST] [KIND/NAME] [-f]",
		GroupID: groupLook,
		Short:   "Print the logs of a manifest's Pods",
		Long: `Prints the logs of all Pods that the recorded objects own, each line with its Pod and
container. KIND/NAME selects one workload or Pod. It needs no files.

The values of the manifest's Secrets and of the Pod's Secrets are masked. If you can't read
a Secret of a Pod, its log needs --show-secrets.

Exit codes: 0, or 1 if a log can't be shown.`,
		Example: fmt.Sprintf(`  # follow all Pods of a manifest, also through a rollout
  %[1]s logs shop -f --since 10m

  # the last lines before the containers of one workload crashed
  %[1]s logs shop deploy/api --previous --tail 20`, env.Name),
		Args: options.ReadObjectArguments(&o.selection.Object),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.Complete(cmd, env); err != nil {
				return err
			}
			if err := o.Validate(); err != nil {
				return err
			}
			return printers.IgnoreClosed(o.Run(cmd.Context(), env))
		},
	}
	f := flags.For(cmd)
	f.Var((*options.ManifestNames)(&o.source.Manifests), "manifest", "Manifests to select", flags.Common)
	f.StringSliceVar(&o.source.Files, "filename", nil, "Path of the tazuna.yaml (default ./tazuna.yaml)",
		flags.Selection, flags.NotWithHelm)
	f.StringSliceVarP(&o.source.Tags, "tags", "t", nil, "Select manifests by any of these tags",
		flags.Selection, flags.NotWithHelm)
	options.AddFileFlags(cmd, &o.source)
	f.StringVarP(&o.selection.Container, "container", "c", "", "Select the containers with this name", flags.Selection)
	f.BoolVarP(&o.follow, "follow", "f", false,
		"Print new lines until Ctrl-C, also of new Pods and restarted containers", flags.Common)
	f.BoolVarP(&o.selection.Log.Previous, "previous", "p", false,
		"Print the logs of restarted containers from before their last restart", flags.Common)
	f.DurationVar(&o.since, "since", 0, "Maximum age of lines, such as 10m; 0 is no limit", flags.Common)
	f.Int64Var(&o.selection.Log.Tail, "tail", -1, "Number of last lines of each container, or -1 for all",
		flags.Selection)
	f.BoolVar(&o.timestamps, "timestamps", false, "Begin each line with its time", flags.Output)
	f.IntVar(&o.maxStreams, "max-log-requests", 50, "Maximum number of containers to follow", flags.Output)
	f.BoolVar(&o.show, "show-secrets", false, "Don't mask the values of Secrets, and passwords outside them", flags.Output)
	options.AddRecordNamespaceFlag(cmd, env)
	o.from.AddFlag(cmd)
	return cmd
}

// Complete selects the source of the records.
func (o *logsOptions) Complete(cmd *cobra.Command, env *cli.Env) error {
	return o.from.Complete(cmd, env)
}

// Validate checks the argument, and that the flags fit together.
func (o *logsOptions) Validate() error {
	object := o.selection.Object
	switch {
	case strings.HasSuffix(object, "tazuna.yaml"):
		return errors.New("-f means --follow for logs: use --filename to name a tazuna.yaml")
	case object != "" && !strings.Contains(object, "/"):
		return fmt.Errorf("wanted KIND/NAME, found %q: use pod/%[2]s for a Pod", object, object)
	case o.follow && o.selection.Log.Previous:
		return errors.New("--previous can't be used with --follow")
	case o.since < 0:
		return fmt.Errorf("--since: wanted 0 or more, found %s", o.since)
	case o.maxStreams < 1:
		return fmt.Errorf("--max-log-requests: wanted 1 or more, found %d", o.maxStreams)
	}
	return nil
}

// Run prints or follows the logs.
func (o *logsOptions) Run(ctx context.Context, env *cli.Env) error {
	search := options.Records{Source: o.source, From: o.from, ReadsObjects: true}
	set, object, err := search.FindWithObject(ctx, env, o.selection.Object)
	if err != nil {
		return err
	}
	o.source = search.Source
	o.selection.Object = object
	gapErr := errors.Join(set.CheckNamed(ctx)...)
	if gapErr != nil && (len(o.source.Manifests) > 0 || len(set.Records) == 0) {
		return gapErr
	}
	if len(set.Records) == 0 {
		options.NoteNoRecords(ctx, env, set)
		return nil
	}
	if err := o.printLogs(ctx, env, set); err != nil {
		return err
	}
	return gapErr
}

func (o *logsOptions) printLogs(ctx context.Context, env *cli.Env, set *inspect.Set) error {
	colors, err := env.Colors(env.Out)
	if err != nil {
		return err
	}
	selectsNothing := (o.source.IsEmpty() || o.from != "") &&
		len(o.source.Manifests) == 0 &&
		o.selection.Object == "" &&
		env.Loader().TypedNamespace == ""
	if len(set.Records) > 1 && selectsNothing {
		return fmt.Errorf("the cluster has several manifests: name one. `%s` lists them", o.from.SuggestStatus(set.Commands()))
	}
	leftOut := set.CountLeftOut(ctx)
	if leftOut > 0 {
		env.Note("note: -n %s leaves out %s. Name a manifest for all its Pods",
			set.Filter.Namespace, wording.Count(leftOut, "recorded object"))
	}
	o.selection.Namespace = set.Filter.Namespace
	set.Filter.Namespace = "" // the reader selects the Pods, and masks with the Secrets of all namespaces
	reader := &logs.Reader{
		Selection: o.selection,
		Client:    set.Client,
		Clock:     env.Clock,
		Masker:    env.Masker(false),
		Secrets:   set.Secrets,
		Entries:   func(ctx context.Context) ([]state.Entry, error) { return o.readEntries(ctx, set) },
		Print:     o.printer(env, printers.NewPalette(colors)),
		Note:      func(text string) { env.Note("%s", text) },
		Warn:      env.Warn,
	}
	reader.Masker.Show = o.show
	if o.since > 0 {
		reader.Log.Since = env.Clock.Now().Add(-o.since)
	}
	if !o.follow {
		return reader.Read(ctx)
	}
	err = reader.Follow(ctx, o.maxStreams)
	if ctx.Err() != nil && errors.Is(err, context.Canceled) { // Ctrl-C is the normal end, so it needs no message
		return &cli.ExitError{Code: cli.ExitInterrupted}
	}
	return err
}

func (o *logsOptions) readEntries(ctx context.Context, set *inspect.Set) ([]state.Entry, error) {
	var entries []state.Entry
	for _, at := range set.Records {
		rec, err := set.Read(ctx, at)
		if err != nil {
			return nil, err
		}
		if !rec.Exists && o.from == "" && o.source.Names(at.Manifest) {
			return nil, fmt.Errorf("manifest %s has no record. `%s` shows the recorded manifests. For a Pod, use pod/%s%s",
				at, set.Commands().Plugin("state", "list"), at.Manifest, set.SuggestHelm(ctx, at.Manifest))
		}
		entries = append(entries, rec.Entries...)
	}
	return entries, nil
}

// printer prints lines with their source, which keeps its colour.
func (o *logsOptions) printer(env *cli.Env, p printers.Palette) func(logs.Line) error {
	colors := []*color.Color{p.Comment, p.Good, p.Other, p.Warn}
	out := env.Text()
	return func(line logs.Line) error {
		prefix := printers.Paint(colors[crc32.ChecksumIEEE([]byte(line.Source))%uint32(len(colors))], printers.Clean(line.Source)+":")
		if o.timestamps {
			prefix = line.Time.UTC().Format(logTimeFormat) + " " + prefix
		}
		_, err := fmt.Fprintln(out, prefix, printers.Clean(line.Text))
		return err
	}
}
