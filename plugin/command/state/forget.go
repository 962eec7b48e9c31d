package state

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records/edit"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

type forgetOptions struct {
	Selection
	heir                      string
	keepObjects, damaged, yes bool
}

func newForget(env *cli.Env) *cobra.Command {
	o := &forgetOptions{}
	cmd := &cobra.Command{
		Use:   "forget MANIFEST [KIND/NAME...]",
		Short: "Remove objects from a record and unlabel them, without deleting them",
		Long: `Removes the named entries, or all entries, from the record of a manifest. Objects that
still exist need --keep-objects. The command then removes the record's label from them
and changes nothing else. This tool no longer tracks or deletes them. An empty record
is removed. MANIFEST may be a list, such as api,web, if you name no objects.

Use --hand-over if another tool will apply the objects server-side. Otherwise its changes
conflict with this tool's fields, and it can't remove them.

--damaged removes unreadable entries instead. Check them first, because a newer version
may have written them.`,
		Example: fmt.Sprintf(`  # keep the objects for another tool
  %[1]s state forget web --keep-objects

  # one object
  %[1]s state forget web deployment/old --keep-objects`, env.Name),
		Args: options.WantArgs(cobra.MinimumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			args = prependManifest(cmd, args)
			return o.run(cmd.Context(), env, args[0], args[1:])
		},
	}
	options.AddEnvironmentFlag(cmd, &o.Source)
	f := flags.For(cmd)
	f.BoolVar(&o.keepObjects, "keep-objects", false, "Also forget objects that still exist, without deleting them",
		flags.Common)
	f.StringVar(&o.heir, "hand-over", "", "Give the applied fields to this field manager, such as helm or kubectl",
		flags.Common)
	f.BoolVar(&o.damaged, "damaged", false, "Remove unreadable entries", flags.Common)
	cli.AddYesFlag(cmd, &o.yes)
	cmd.MarkFlagsMutuallyExclusive("hand-over", "damaged")
	options.AddRecordNamespaceFlag(cmd, env)
	acceptManifestList(cmd)
	return cmd
}

func (o *forgetOptions) run(ctx context.Context, env *cli.Env, list string, words []string) error {
	if len(words) > 0 && strings.Contains(list, ",") {
		return errors.New("KIND/NAME needs one manifest: use one command for each")
	}
	k, all, err := o.findAllExisting(ctx, env, list)
	if err != nil {
		return err
	}
	if !o.damaged {
		return o.forget(ctx, env, k, all, list, words)
	}
	for _, rec := range all {
		if err := o.forgetDamaged(ctx, env, k, rec, words); err != nil {
			return err
		}
	}
	return nil
}

// forget checks the entries of all records, and asks once, before it changes the first record.
func (o *forgetOptions) forget(
	ctx context.Context, env *cli.Env, k *records.Lookup, all []*state.Record, list string, words []string,
) error {
	var picked [][]state.Entry
	for _, rec := range all {
		entries, err := inventory.Pick(ctx, k.Client, rec, words, env.Namespace())
		if err != nil {
			return err
		}
		picked = append(picked, entries)
	}
	entries := slices.Concat(picked...)
	live, err := inventory.Live(ctx, k.Client, entries)
	if err != nil {
		return err
	}
	if err := o.mayForget(env, entries, live); err != nil {
		return err
	}

	owner := "manifest " + list
	if len(all) > 1 {
		owner = "the manifests " + list
	}
	question := fmt.Sprintf("Forget %s of %s", wording.Count(len(entries), "entry"), owner)
	if err := env.Confirm(ctx, o.yes, question, k.Client.Context().Context); err != nil {
		return err
	}
	for i, rec := range all {
		if err := edit.Forget(ctx, k, rec, picked[i], live, o.heir); err != nil {
			return err
		}
	}
	return nil
}

// mayForget prints the entries that will be removed from the record. It refuses if an
// object still exists, unless --keep-objects is set.
func (o *forgetOptions) mayForget(env *cli.Env, entries []state.Entry, live map[state.Key]inventory.Found) error {
	var there []string
	why := "still in the cluster"
	refs := make([]object.Ref, len(entries))
	for i, e := range entries {
		refs[i] = e.Key.Ref()
	}
	env.AddKinds(refs)
	for _, e := range entries {
		f := live[e.Key]
		word := "missing"
		switch {
		case f.Err != nil:
			word = "unknown: " + f.Err.Error()
			why = "still in the cluster, or unreadable"
		case f.Object != nil && o.keepObjects:
			word = "exists, and stays in the cluster"
		case f.Object != nil:
			word = "exists"
		}
		env.Note("%s: %s", e.Key.Ref(), word)
		if f.Object != nil || f.Err != nil {
			there = append(there, e.Key.Ref().String())
		}
	}
	if len(there) == 0 || o.keepObjects {
		return nil
	}
	return cli.Exit(cli.ExitRefused, host.Unwritten(fmt.Errorf("%s: %s: use --keep-objects to keep and stop tracking them, or destroy to delete them",
		strings.Join(there, ", "), why)))
}

func (o *forgetOptions) forgetDamaged(
	ctx context.Context, env *cli.Env, k *records.Lookup, rec *state.Record, words []string,
) error {
	if len(words) > 0 {
		return errors.New("--damaged removes all unreadable entries, so it can't be used with names")
	}
	if len(rec.Damaged) == 0 {
		env.Note("The record of manifest %s has no unreadable entries: nothing to do.", rec.Manifest)
		return nil
	}
	for _, d := range rec.Damaged {
		env.Note("%s", d)
	}
	err := env.Confirm(ctx, o.yes, fmt.Sprintf("Remove these entries from the record of manifest %s",
		rec.Manifest), k.Client.Context().Context)
	if err != nil {
		return err
	}
	return edit.Rewrite(ctx, k, rec, "state forget", func(s *state.Session) error {
		for _, d := range rec.Damaged {
			if err := s.Forget(d); err != nil {
				return err
			}
		}
		return nil
	})
}
