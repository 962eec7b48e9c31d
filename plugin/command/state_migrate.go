package command

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

func newStateMigrate(env *cli.Env) *cobra.Command {
	o := &migrateOptions{}
	cmd := &cobra.Command{
		Use:   "migrate [MANIFEST...]",
		Short: "Convert the original tool's records to the new format",
		Long: `Rewrites old data keys in the current encoding, and adds the labels and annotations of a
record. Migration is optional. Old records stay readable, and each apply converts the
entries that it touches. The original tool reads the result since version 0.4. Older
versions misread names with characters other than letters, digits, "-" and ".".
The command writes no objects.

--project assigns the named records to a project, even if they belong to another one.
The next apply of a tazuna.yaml with spec.project also sets the project.`,
		RunE: func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), env, args) },
	}
	cmd.Flags().StringVar(&o.project, "project", "", "Project to assign the named manifests to")
	cmd.Flags().BoolVarP(&o.yes, "yes", "y", false, "Don't ask for confirmation")
	return cmd
}

type migrateOptions struct {
	project string
	yes     bool
}

func (o *migrateOptions) run(ctx context.Context, env *cli.Env, names []string) error {
	if problems := validation.IsValidLabelValue(o.project); len(problems) > 0 {
		return fmt.Errorf("--project: %q isn't a valid label value: %s", o.project, strings.Join(problems, "; "))
	}
	if o.project != "" && len(names) == 0 {
		return errors.New("--project needs the names of the manifests to assign")
	}
	client, err := env.Connect()
	if err != nil {
		return err
	}
	store := env.Host().Store(client)
	if len(names) == 0 {
		if names, err = store.Manifests(ctx); err != nil {
			return err
		}
	}
	var failed []error
	for _, name := range names {
		rec, err := readExistingRecord(ctx, store, name)
		if err == nil {
			err = o.one(ctx, env, client, store, rec)
		}
		failed = append(failed, err)
	}
	return errors.Join(failed...)
}

func (o *migrateOptions) one(ctx context.Context, env *cli.Env, client *cluster.Client, store *state.Store, rec *state.Record) error {
	for _, d := range rec.Damaged {
		env.Warn(fmt.Sprintf("left unchanged: %s", d))
	}
	old := rec.Legacy()
	moves := o.project != "" && rec.Project != o.project
	if len(old) == 0 && !moves {
		env.Note("The record of manifest %s already has the current format: nothing to do.", rec.Manifest)
		return nil
	}
	for _, k := range old {
		env.Note("%s: data key changes to %s", k.Ref(), k.DataKey())
	}
	if moves {
		env.Note("The record of manifest %s will be assigned to project %s.", rec.Manifest, o.project)
	}
	question := fmt.Sprintf("Rewrite %s of the record of manifest %s", wording.Count(len(old), "entry"), rec.Manifest)
	if err := env.Confirm(ctx, o.yes, question, client.Context().Context); err != nil {
		return err
	}
	return env.Host().RewriteRecord(ctx, store, rec, "state migrate", func(s *state.Session) error {
		s.Migrate()
		s.Describe(state.RunInfo{Project: o.project})
		return nil
	})
}
