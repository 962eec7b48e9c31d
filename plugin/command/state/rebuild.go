package state

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records/edit"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

type rebuildOptions struct {
	Selection
	manager string
	yes     bool
}

func newRebuild(env *cli.Env) *cobra.Command {
	o := &rebuildOptions{}
	cmd := &cobra.Command{
		Use:   "rebuild MANIFEST",
		Short: "Recreate or complete a record from the labels of live objects",
		Long: `Restores a record whose ConfigMap is lost. It searches all kinds for objects that have
the record's label and were applied by this tool's field manager, and adds the missing
entries. It writes no objects.

If the record's Secret still lists an object, its entry is restored completely.
Other objects may be copies with the same label. They are never deleted until an
apply finds them in the files and completes their entries.`,
		Args: options.WantArgs(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			args = prependManifest(cmd, args)
			return o.run(cmd.Context(), env, args[0])
		},
	}
	options.AddEnvironmentFlag(cmd, &o.Source)
	cli.AddFieldManagerFlag(cmd, &o.manager)
	cli.AddYesFlag(cmd, &o.yes)
	options.AddRecordNamespaceFlag(cmd, env)
	acceptManifestFlag(cmd)
	return cmd
}

func (o *rebuildOptions) run(ctx context.Context, env *cli.Env, manifest string) error {
	k, err := o.Connect(ctx, env, manifest)
	if err != nil {
		return err
	}
	rec, added, err := o.search(ctx, env, k, manifest)
	if err != nil {
		return err
	}
	lost := slice.Filter(rec.Damaged, func(d state.DamagedEntry) bool { return d.DataKey == "" })
	for _, f := range added {
		env.Note("%s: not in the record", f.Key.Ref())
	}
	for _, d := range lost {
		env.Note("%s", d)
	}
	if len(added) == 0 && len(lost) == 0 {
		env.Note("The record of manifest %s lists every object that has its label: nothing to do.", rec.Address())
		return nil
	}
	question := fmt.Sprintf("Add %s to the record of manifest %s", wording.Count(len(added), "object"), manifest)
	if err := env.Confirm(ctx, o.yes, question, k.Client.Context().Context); err != nil {
		return err
	}
	return edit.Rewrite(ctx, k, rec, "state rebuild", func(s *state.Session) error {
		for _, d := range lost { // the remaining lost entries have no labelled object
			if err := s.Forget(d); err != nil {
				return err
			}
		}
		s.Describe(state.RunInfo{FieldManager: o.manager})
		unconfirmed, err := s.Restore(ctx, added)
		for _, k := range unconfirmed {
			env.Note("%s: found only by its label, so it won't be deleted until an apply confirms it", k.Ref())
		}
		return err
	})
}

// search returns a record and the objects that it lacks. The label tells which name a lost record had.
func (o *rebuildOptions) search(
	ctx context.Context, env *cli.Env, k *records.Lookup, manifest string,
) (*state.Record, []state.Found, error) {
	rec, err := k.FindByName(ctx, manifest)
	if err != nil {
		return nil, nil, err
	}
	places := []*state.Record{rec}
	plain := rec.AtPlainName()
	if !rec.Exists && rec.Qualifier != "" && plain != nil {
		places = []*state.Record{rec.AtOwnName(), plain}
	}
	for _, place := range places {
		found, err := records.FindUnlisted(ctx, env.Loader(), k, place, o.manager)
		if err != nil {
			return place, found, err
		}
		if len(found) > 0 {
			return place, found, nil
		}
	}
	return rec, nil, nil
}
