package command

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records/edit"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func newStateLock(env *cli.Env) *cobra.Command {
	var o stateOptions
	var message string
	cmd := &cobra.Command{
		Use:   "lock MANIFEST --message TEXT",
		Short: "Stop deployments of a manifest until state unlock",
		Long: `Stores a mark in the record of one environment. apply, state sync and destroy then exit
with 3, and print who locked it, when and why. rollback still works, and keeps the mark.
The mark takes effect at once. A run that is underway continues, and keeps the mark.

Older versions of the plugin ignore the mark.`,
		Example: fmt.Sprintf(`  %s state lock web -e prod --message "incident 42: scaled to zero"`, env.Name),
		Args:    wantArgs(cobra.ExactArgs(1)),
		RunE:    func(cmd *cobra.Command, args []string) error { return o.lock(cmd.Context(), env, args[0], message) },
	}
	addEnvironmentFlag(cmd, &o.source)
	cmd.Flags().StringVar(&message, "message", "", "Reason, which refused runs print")
	addRecordNamespaceFlag(cmd, env)
	acceptManifestFlag(cmd)
	return cmd
}

func (o stateOptions) lock(ctx context.Context, env *cli.Env, manifest, message string) error {
	message = strings.Join(strings.Fields(message), " ")
	if message == "" || len(message) > maxMessageBytes {
		return fmt.Errorf("--message: wanted a reason of 1 to %d bytes, found %d", maxMessageBytes, len(message))
	}
	k, rec, err := o.findExisting(ctx, env, manifest)
	if err == nil {
		err = edit.Freeze(ctx, k, rec, message)
	}
	if err != nil {
		return err
	}
	if rec.Freeze != nil {
		env.Note("note: it was already %s", rec.Freeze)
	}
	env.Note("Locked manifest %s.", rec.Address())
	if k.Store.IsRunning(ctx, rec.Address()) {
		env.Note("note: a run is underway, and continues. If it only waits for a broken release, rollback --interrupt stops it")
	}
	return nil
}

func newStateUnlock(env *cli.Env) *cobra.Command {
	var o stateOptions
	var yes, force bool
	cmd := &cobra.Command{
		Use:   "unlock MANIFEST",
		Short: "Allow deployments again, or remove the lock of a run that has died",
		Long: `Removes the mark of "state lock". If a run holds the record, it removes only that run's lock.

The lock of a run expires by itself 30 seconds after its run died, so this is rarely
needed. The command first watches the lock for 12 seconds. It refuses to remove a
lock that its run still renews. If installations share a lock, --force only removes it
from a run of the named one.`,
		Args: wantArgs(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return o.unlock(cmd.Context(), env, args[0], yes, force)
		},
	}
	addEnvironmentFlag(cmd, &o.source)
	cli.AddYesFlag(cmd, &yes)
	cmd.Flags().BoolVar(&force, "force", false,
		"Remove the lock at once, even if its run is active. Objects it creates later aren't recorded")
	addRecordNamespaceFlag(cmd, env)
	acceptManifestFlag(cmd)
	return cmd
}

func (o stateOptions) unlock(ctx context.Context, env *cli.Env, manifest string, yes, force bool) error {
	k, err := o.connect(ctx, env, manifest)
	if err != nil {
		return err
	}
	at := state.Address{Manifest: manifest} // the record may be too damaged to be read
	rec, err := k.FindByName(ctx, manifest)
	isFrozen := err == nil && rec.Freeze != nil
	if err == nil {
		at = rec.Address()
	} else if _, isRefusal := errors.AsType[*host.Error](err); isRefusal || o.source.Environment != "" {
		return err
	}
	lock, held, err := k.Store.Holder(ctx, at)
	if err != nil {
		return err
	}
	if isFrozen && !held {
		return removeFreeze(ctx, env, k, rec, yes)
	}
	if isFrozen {
		defer env.Note("It is still %s. To allow deployments, run the command again.", rec.Freeze)
	}
	if !held {
		env.Note("Manifest %s isn't locked: nothing to do.", at)
		return nil
	}
	lock = k.DescribeLock(ctx, lock)
	if force && lock.Neighbour != "" {
		return host.Refuse("%s\n--force would stop that run: omit --force, or name %s", lock, lock.Neighbour)
	}
	env.Note("%s", lock)
	err = env.Confirm(ctx, yes, fmt.Sprintf("Remove the lock of manifest %s", manifest), k.Client.Context().Context)
	if err != nil {
		return err
	}
	if !force {
		env.Note("Checking whether the run still renews its lock …")
	}
	err = k.Store.Unlock(ctx, at, force)
	if _, alive := errors.AsType[*state.LockedError](err); alive {
		return fmt.Errorf("the run is active and renews its lock: wait for it, stop it, or use --force to remove the lock anyway (%s)", lock)
	}
	if err != nil {
		return err
	}
	env.Note("Removed the lock of manifest %s.", manifest)
	return nil
}

func removeFreeze(ctx context.Context, env *cli.Env, k *records.Lookup, rec *state.Record, yes bool) error {
	env.Note("Manifest %s is %s", rec.Address(), rec.Freeze)
	err := env.Confirm(ctx, yes, "Allow deployments again", k.Client.Context().Context)
	if err == nil {
		err = edit.Freeze(ctx, k, rec, "")
	}
	if err == nil {
		env.Note("Unlocked manifest %s.", rec.Address())
	}
	return err
}
