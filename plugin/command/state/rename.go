package state

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records/edit"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

func newRename(env *cli.Env) *cobra.Command {
	var o Selection
	var yes bool
	cmd := &cobra.Command{
		Use:   "rename MANIFEST NEW-NAME",
		Short: "Rename a manifest's record, with its objects and its history",
		Long: `Moves the record and the history of a manifest to a new name. It changes only the record's
label on the objects. If the command was interrupted, run it again.

In a tazuna.yaml with spec.project, apply does this when you rename a manifest.

To change the environment, write a name as MANIFEST/ENVIRONMENT. MANIFEST/ is the record
without an environment.

The same name twice moves the record into the namespace of --record-namespace. Without that
flag, it moves the record from the namespace of -n back to the default one.`,
		Example: fmt.Sprintf(`  %[1]s state rename web shop -e prod
  %[1]s state rename web/prod web/production
  %[1]s state rename web web --record-namespace shop`, env.Name),
		Args: options.WantArgs(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			args = prependManifest(cmd, args)
			return o.rename(cmd.Context(), env, args[0], args[1], yes)
		},
	}
	options.AddEnvironmentFlag(cmd, &o.Source)
	cli.AddYesFlag(cmd, &yes)
	options.AddRecordNamespaceFlag(cmd, env)
	acceptManifestFlag(cmd)
	return cmd
}

func (o Selection) rename(ctx context.Context, env *cli.Env, from, to string, yes bool) error {
	manifest, environment, hasEnvironment := strings.Cut(to, "/")
	if err := config.CheckName(manifest); err != nil {
		return err
	}
	sameNameErr := fmt.Errorf("wanted two different names, found %s twice. To change the environment, use %s/ENVIRONMENT",
		from, manifest)
	if from == to {
		return o.move(ctx, env, from, yes, sameNameErr)
	}
	k, old, err := o.findExisting(ctx, env, from)
	if err != nil {
		return err
	}
	if !hasEnvironment {
		environment = old.Qualifier
	}
	next, err := k.FindDestination(ctx, manifest, environment)
	if err != nil {
		return err
	}
	if next.Address() == old.Address() {
		return sameNameErr
	}
	if err := edit.CheckRenamable(old); err != nil {
		return err
	}
	if err := refuseOtherRecord(old, next); err != nil {
		return err
	}
	hasOldName := func(r state.Rendering) bool { return r.Release == old.Manifest && r.Release != manifest }
	if slices.ContainsFunc(old.Renderings, hasOldName) {
		env.Warn(fmt.Sprintf("release %s is named after its manifest: set helm.release: %[1]s, or the next apply installs a new release",
			old.Manifest))
	}
	question := fmt.Sprintf("Rename manifest %s with %s to %s", from, wording.Count(len(old.Entries), "object"), to)
	if err := env.Confirm(ctx, yes, question, k.Client.Context().Context); err != nil {
		return err
	}
	return edit.Rename(ctx, k, old, next)
}

// refuseOtherRecord refuses a new name that is in use. The record of an interrupted rename has only
// objects of the old one. An environment may also take left-over entries in its own namespaces.
func refuseOtherRecord(old, next *state.Record) error {
	isOwn := func(e state.Entry) bool { _, ok := old.Find(e.Key.Ref()); return !ok }
	isRest := old.Manifest == next.Manifest &&
		(old.IsUnclear || sets.New(next.Namespaces()...).HasAll(old.Namespaces()...))
	isInUse := next.Qualifier == "" && old.Manifest != next.Manifest && len(next.Siblings) > 0
	if isInUse || (!isRest && slices.ContainsFunc(next.Entries, isOwn)) {
		return cli.Exit(cli.ExitRefused, fmt.Errorf("manifest %s already has a record with other objects: choose another name",
			next.Address()))
	}
	return nil
}

// move moves a record from the other namespace. It returns notFoundErr if that namespace lacks it.
func (o Selection) move(ctx context.Context, env *cli.Env, name string, yes bool, notFoundErr error) error {
	k, err := o.Connect(ctx, env, name)
	if err != nil {
		return err
	}
	old, err := k.FindElsewhere(ctx, name)
	if old == nil {
		if err != nil {
			return err
		}
		return notFoundErr
	}
	next, err := k.FindDestination(ctx, old.Manifest, old.Qualifier)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(next.Entries, func(e state.Entry) bool { _, ok := old.Find(e.Key.Ref()); return !ok }) {
		return host.Refuse("manifest %s already has a record with other objects in namespace %s",
			next.Address(), next.RecordNamespace)
	}
	question := fmt.Sprintf("Move the record of manifest %s from namespace %s to %s",
		old.Address(), old.RecordNamespace, next.RecordNamespace)
	if err := env.Confirm(ctx, yes, question, k.Client.Context().Context); err != nil {
		return err
	}
	return edit.MoveHere(ctx, k, old, next)
}
