package state

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/validate/content"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/inspect"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records/edit"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

func newMigrate(env *cli.Env) *cobra.Command {
	o := &migrateOptions{}
	cmd := &cobra.Command{
		Use:   "migrate [MANIFEST...]",
		Short: "Convert records to the current format, also those of the original tool",
		Long: `If several environments of a manifest share the objects of one record, the command moves
all but the first into objects of their own, with a lock of their own. It changes only the
record's label on their live objects, and prints the rules that a limited Role needs.
If it was interrupted, run it again.

It also rewrites old data keys in the current encoding, and adds the labels and annotations of a
record. Migration is optional. Old records stay readable, and each apply converts the
entries that it touches. The original tool reads the result since version 0.4. Older
versions misread names with characters other than letters, digits, "-" and ".".

--project assigns the named records to a project, even if they belong to another one.
The next apply of a tazuna.yaml with spec.project also sets the project.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			args = prependManifest(cmd, args)
			return o.run(cmd.Context(), env, args)
		},
	}
	options.AddEnvironmentFlag(cmd, &o.Source)
	flags.For(cmd).StringVar(&o.project, "project", "", "Project to assign the named manifests to", flags.Common)
	cli.AddYesFlag(cmd, &o.yes)
	options.AddRecordNamespaceFlag(cmd, env)
	acceptManifestList(cmd)
	return cmd
}

type migrateOptions struct {
	Selection
	project string
	yes     bool
}

func (o *migrateOptions) run(ctx context.Context, env *cli.Env, args []string) error {
	if slices.Contains(args, "") {
		return errors.New("--manifest is empty, which may be an unset variable")
	}
	names, err := options.ParseManifestNames(strings.Join(args, ","))
	if err != nil {
		return err
	}
	problems := content.IsLabelValue(o.project)
	if len(problems) > 0 {
		return fmt.Errorf("--project: %q isn't a valid label value: %s", o.project, strings.Join(problems, "; "))
	}
	if o.project != "" && len(names) == 0 {
		return errors.New("--project needs the names of the manifests to assign")
	}
	onlyName := ""
	if len(names) == 1 {
		onlyName = names[0]
	}
	k, err := o.Connect(ctx, env, onlyName)
	if err != nil {
		return err
	}
	isNamed := len(names) > 0
	if !isNamed {
		names, err = k.Reader.Manifests(ctx)
		if err != nil {
			return err
		}
	}
	readRecordsAhead(ctx, k, names)
	var failed []error
	for _, word := range names {
		all, err := inspect.ListNewestFirst(ctx, k, word)
		if err == nil && len(all) == 0 && isNamed {
			err = fmt.Errorf("manifest %s has no record that -e and -n select: use `state list` to see all records", word)
		}
		for i := 0; i < len(all) && err == nil; i++ {
			err = o.migrate(ctx, env, k, all[i])
		}
		failed = append(failed, err)
	}
	return errors.Join(failed...)
}

// migrate moves one record into objects of its own, or else converts its keys.
func (o *migrateOptions) migrate(ctx context.Context, env *cli.Env, k *records.Lookup, at state.Address) error {
	rec, err := k.Reader.Find(ctx, at.Manifest, at.Qualifier)
	if err != nil {
		return err
	}
	moves := rec.OldCopy != nil || (rec.Qualifier != "" && rec.NeedsMigration())
	if moves {
		move := edit.Migrate
		to := rec.AtOwnName().Address()
		if rec.OldCopy != nil {
			move = edit.FinishMove
			to = rec.Address()
		}
		env.Note("Environment %s of manifest %s moves to ConfigMap %s/%s. A Role that is limited to names needs these rules:",
			at.Qualifier, at.Manifest, at.RecordNamespace, state.StateName(to.Name()))
		env.Host().Quote(to.FormatRoleRules())
		question := "Move the record with " + wording.Count(len(rec.Entries), "object")
		if err := env.Confirm(ctx, o.yes, question, k.Client.Context().Context); err != nil {
			return err
		}
		if err := move(ctx, k, rec); err != nil {
			return err
		}
		env.Note("Moved the record of manifest %s.", at)
		k.Refresh()
		rec, err = k.Reader.Read(ctx, to)
		if err != nil {
			return err
		}
	}
	return o.rewrite(ctx, env, k, rec, moves)
}

func (o *migrateOptions) rewrite(
	ctx context.Context, env *cli.Env, k *records.Lookup, rec *state.Record, isQuiet bool,
) error {
	for _, d := range rec.Damaged {
		env.Warn(fmt.Sprintf("left unchanged: %s", d))
	}
	old := rec.Legacy()
	moves := o.project != "" && rec.Project != o.project
	if len(old) == 0 && !moves {
		if !isQuiet {
			env.Note("The record of manifest %s already has the current format: nothing to do.", rec.Address())
		}
		return nil
	}
	for _, k := range old {
		env.Note("%s: data key changes to %s", k.Ref(), k.DataKey())
	}
	if moves {
		env.Note("The record of manifest %s will be assigned to project %s.", rec.Manifest, o.project)
	}
	question := fmt.Sprintf("Rewrite %s of the record of manifest %s", wording.Count(len(old), "entry"), rec.Manifest)
	if err := env.Confirm(ctx, o.yes, question, k.Client.Context().Context); err != nil {
		return err
	}
	defer k.Refresh()
	return edit.Rewrite(ctx, k, rec, "state migrate", func(s *state.Session) error {
		s.Migrate()
		s.Describe(state.RunInfo{Project: o.project})
		return nil
	})
}
