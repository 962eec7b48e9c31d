package command

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

func newStateRename(env *cli.Env) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "rename MANIFEST NEW-NAME",
		Short: "Rename a manifest's record, with its objects and its history",
		Long: `Moves the record and the history of a manifest to a new name. It changes only the record's
label on the objects. If the command was interrupted, run it again.

In a tazuna.yaml with spec.project, apply does this when you rename a manifest.`,
		Args: wantArgs(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return renameRecord(cmd.Context(), env, args[0], args[1], yes)
		},
	}
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "Don't ask for confirmation")
	return cmd
}

func renameRecord(ctx context.Context, env *cli.Env, from, to string, yes bool) error {
	if err := config.CheckName(to); err != nil {
		return err
	}
	if from == to {
		return fmt.Errorf("wanted two different names, found %s twice", from)
	}
	client, err := env.Connect()
	if err != nil {
		return err
	}
	store := env.Host().Store(client)
	old, err := readExistingRecord(ctx, store, from)
	if err != nil {
		return err
	}
	next, err := store.Read(ctx, to)
	if err != nil {
		return err
	}
	if err := cmp.Or(run.CheckRenamable(old), refuseOtherRecord(old, next)); err != nil {
		return err
	}
	if slices.ContainsFunc(old.Renderings, func(r state.Rendering) bool { return r.Release == from }) {
		env.Warn(fmt.Sprintf("release %s is named after its manifest: set helm.release: %[1]s, or the next apply installs a new release", from))
	}
	question := fmt.Sprintf("Rename manifest %s with %s to %s", from, wording.Count(len(old.Entries), "object"), to)
	if err := env.Confirm(ctx, yes, question, client.Context().Context); err != nil {
		return err
	}
	return env.Host().Rename(ctx, client, from, to, refuseOtherRecord)
}

// refuseOtherRecord refuses a new name that is in use. The record of an interrupted rename has only
// objects of the old one.
func refuseOtherRecord(old, next *state.Record) error {
	isOwn := func(e state.Entry) bool { _, ok := old.Find(e.Key.Ref()); return !ok }
	if slices.ContainsFunc(next.Entries, isOwn) {
		return cli.Exit(cli.ExitRefused, fmt.Errorf("manifest %s already has a record with other objects: choose another name", next.Manifest))
	}
	return nil
}
