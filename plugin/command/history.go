package command

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/inspect"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/environments"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/record"
)

type historyOptions struct {
	source            input.Source
	from              options.From
	view              views.Options
	selected          options.Selection
	selection         report.Selection
	environments      environments.Options
	revision, against int
	// diffFlags are the flags that need --revision.
	diffFlags []string
}

func newHistory(env *cli.Env) *cobra.Command {
	o := &historyOptions{}
	cmd := &cobra.Command{
		Use:     "history [--revision N]",
		GroupID: groupLook,
		Short:   "List the revisions of manifests, or show the changes of one",
		Long: `Lists the revisions of the file's manifests, or of all records if there is no file. Each
run that changes objects stores a revision, also if it fails. A row has the images that
its run changed. Several manifests form one timeline of runs.

--revision shows who ran a revision and what it changed, in the views of diff. Secret values
stay masked, because revisions have only their hashes. The command builds and writes nothing.`,
		Example: fmt.Sprintf(`  # the revisions of one manifest
  %[1]s history web

  # the changes of revision 14
  %[1]s history web --revision 14

  # all changes from revision 9 to revision 14
  %[1]s history web --revision 14 --against-revision 9`, env.Name),
		Args: options.NoArgs,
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
	f := flags.For(cmd)
	o.view.AddTextFlags(cmd)
	o.selected.AddFlags(cmd)
	f.IntVar(&o.against, "against-revision", 0,
		"Compare --revision with this revision, instead of showing its own changes", flags.Common)
	cmd.Flags().VisitAll(func(flag *pflag.Flag) { o.diffFlags = append(o.diffFlags, flag.Name) })
	f.IntVar(&o.revision, "revision", 0, "Show the changes of this revision", flags.Common, flags.NotWithEnvironments)
	o.view.Output.AddFlag(cmd, &report.Plan{}).Usage += "; markdown, html and name need --revision"
	options.AddRecordFlags(cmd, &o.source)
	options.HideFlags(cmd, "explain", "show-ignored") // revisions have no field owners and no ignored differences
	o.environments.AddFlag(cmd)
	options.AddRecordNamespaceFlag(cmd, env)
	o.from.AddFlag(cmd)
	options.AcceptManifestArgument(cmd)
	return cmd
}

// Complete sets the options that follow from the flags.
func (o *historyOptions) Complete(cmd *cobra.Command, env *cli.Env) (err error) {
	if err := o.from.Complete(cmd, env); err != nil {
		return err
	}
	if err := o.environments.Complete(cmd); err != nil {
		return err
	}
	o.selection, err = o.selected.Parse()
	return err
}

// Validate checks that the flags fit together.
func (o *historyOptions) Validate() error {
	for flag, number := range map[string]int{"revision": o.revision, "against-revision": o.against} {
		if o.view.IsGiven(flag) && number < 1 {
			return fmt.Errorf("--%s: wanted 1 or more, found %d", flag, number)
		}
	}
	i := slices.IndexFunc(o.diffFlags, o.view.IsGiven)
	if i >= 0 && o.revision == 0 {
		return fmt.Errorf("--%s needs --revision", o.diffFlags[i])
	}
	format := o.view.Output.Value
	if o.revision == 0 && slices.Contains([]string{views.OutputMarkdown, views.OutputHTML, "name"}, format) {
		return fmt.Errorf("-o %s needs --revision", format)
	}
	return o.view.Validate()
}

// Run prints the history, once for each environment.
func (o *historyOptions) Run(ctx context.Context, env *cli.Env) error {
	if !o.environments.IsSet() {
		return o.runOne(ctx, env)
	}
	return environments.ReadEach(ctx, env, o.environments.Names, o.view.Output, func(env *cli.Env, name string) error {
		own := *o
		own.source.Environment = name
		return own.runOne(ctx, env)
	})
}

func (o *historyOptions) runOne(ctx context.Context, env *cli.Env) error {
	search := options.Records{Source: o.source, From: o.from, ReadsHistories: true}
	set, err := search.Find(ctx, env)
	switch {
	case err != nil:
		return err
	case len(set.Records) == 0 && len(o.source.Manifests) > 0:
		return errors.Join(set.CheckNamed(ctx)...)
	case o.revision == 0:
		return o.list(ctx, env, set)
	case len(set.Records) > 1 && set.Records[0].Manifest == set.Records[len(set.Records)-1].Manifest:
		at, err := set.ChooseOne(ctx)
		if err != nil {
			return err
		}
		set.Records = []state.Address{at}
	case len(set.Records) != 1:
		return errors.New(`--revision needs one manifest: use "history NAME"`)
	}
	return o.show(ctx, env, set)
}

// list prints the histories that can be read, and returns the errors of the others.
func (o *historyOptions) list(ctx context.Context, env *cli.Env, set *inspect.Set) error {
	var list []record.Revision
	histories, failed := set.ReadHistories(ctx)
	for _, h := range histories {
		for _, r := range slices.Backward(h.Revisions) {
			list = append(list, record.NewRevision(h.Manifest, r.HideValues(env.Masker(false))))
		}
	}
	err := errors.Join(append(failed, set.CheckNamed(ctx)...)...)
	switch {
	case len(list) == 0 && err != nil:
		return err
	case len(set.Records) == 0 && set.HasRecords():
		return fmt.Errorf("no selected manifest is installed in namespace %s: omit -n", env.Namespace())
	case len(list) == 0 && o.from != "":
		options.NoteNoRecords(ctx, env, set)
	case len(list) == 0:
		// A printed command would have the context of -e, and would deploy the files of no environment to it.
		env.Note("No revisions in context %q. The first apply stores one.", set.Client.Context().Context)
	}
	result := record.NewHistory(list)
	text := func(p printers.Options) error { return printHistories(p, set, histories, len(o.source.Manifests) == 1) }
	return errors.Join(env.PrintResult(o.view.Output, result, text), err)
}

// show prints the facts and the changes of one revision.
func (o *historyOptions) show(ctx context.Context, env *cli.Env, set *inspect.Set) error {
	at := set.Records[0]
	revision, changes, err := set.CompareRevisions(ctx, at, o.revision, o.against)
	if err != nil {
		return errors.Join(append(set.CheckNamed(ctx), err)...)
	}
	r, err := o.view.Report(env, changes).Narrow(o.selection)
	if err != nil {
		return err
	}
	r.IsPast = true
	revision = revision.HideValues(env.Masker(false))
	for _, flag := range revision.Overrides {
		r.Overrides = append(r.Overrides, report.Override{Flag: flag.Flag, Key: flag.Key, Image: flag.Image, Value: flag.Value})
	}
	o.view.Concludes = o.selection.Empty() && o.view.Name != views.Fields
	o.view.Heading = append(record.NewRevision(at.Manifest, revision).Describe(), o.explainDiff(revision, changes)...)
	return o.view.Print(ctx, env, r)
}

// explainDiff describes a diff that isn't simply what the run has written.
func (o *historyOptions) explainDiff(r history.Revision, changes *plan.Review) []string {
	omitted := r.Counts.Created + r.Counts.Updated
	for _, object := range changes.Objects {
		if object.Op == plan.OpCreate || object.Op == plan.OpUpdate {
			omitted--
		}
	}
	switch {
	case o.against > 0:
		return []string{fmt.Sprintf("The diff leads from revision %d to revision %d.", o.against, o.revision)}
	case r.Result == history.RolledBack:
		return []string{"The diff has the changes that --atomic rolled back."}
	case r.Result == history.Running, r.Result == history.Interrupted:
		return []string{"The diff may have changes that the run planned but didn't write."}
	case omitted > 0 && r.Imported == "":
		return []string{fmt.Sprintf("The diff omits %s with unchanged files, which the run adopted or restored.",
			wording.Count(omitted, "object"))}
	}
	return nil
}
