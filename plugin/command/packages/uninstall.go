package packages

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/install"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Remover deletes the objects of a record and then the record, as "destroy" does.
type Remover interface {
	// AddFlags adds the flags for a run, such as --yes and --dry-run.
	AddFlags(cmd *cobra.Command)
	// DryRun returns none or client.
	DryRun() string
	// Recorded returns the objects in a record, and whether the record exists.
	Recorded(ctx context.Context, manifest string) ([]object.Ref, bool, error)
	// Remove asks for confirmation, unless agreed is set, and deletes the objects. Its
	// error has the exit code.
	Remove(ctx context.Context, manifest string, agreed bool) error
}

// These are the values of --crds.
const (
	crdsDelete = "delete"
	crdsKeep   = "keep"
)

type uninstallOptions struct {
	remover Remover
	crds    string
}

func newUninstall(env *cli.Env, engine Engine) *cobra.Command {
	o := &uninstallOptions{remover: engine.Remover}
	cmd := &cobra.Command{
		Use:   "uninstall",
		Short: "Remove the packages controller from the cluster",
		Long: `Deletes the objects that "packages install" recorded: first the controller and its
objects, then its CRDs. Deleting the CRDs also deletes the PackageRepositories and their
scan results.

The command refuses to run while Applications exist, because deleting their CRD would
delete them and orphan their objects. Delete the Applications first, or use --crds=keep to
keep the CRDs and Applications. Their workloads then run unmanaged, and the deletion of an
Application waits for a controller. The namespace tazuna stays, because it may hold other records.

Exit codes: 0 done or nothing to do, 1 something failed, 3 refused.`,
		Args: noArg,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd.Context(), env) },
	}
	o.remover.AddFlags(cmd)
	f := flags.For(cmd)
	f.StringVar(&o.crds, "crds", crdsDelete, "Action for the CRDs: delete or keep", flags.Deletion)
	completeFlag(cmd, "crds", cobra.FixedCompletions([]string{crdsDelete, crdsKeep}, cobra.ShellCompDirectiveNoFileComp))
	return cmd
}

func (o *uninstallOptions) run(ctx context.Context, env *cli.Env) error {
	if o.crds != crdsDelete && o.crds != crdsKeep {
		return fmt.Errorf("--crds: wanted %s or %s, found %q", crdsDelete, crdsKeep, o.crds)
	}
	client, err := env.Connect()
	if err != nil {
		return err
	}
	left, err := install.FindRemaining(ctx, client)
	if err != nil {
		return err
	}
	if err := o.checkRemaining(env, left); err != nil {
		return err
	}
	objects, there, err := o.remover.Recorded(ctx, install.Manifest)
	if err != nil {
		return err
	}
	if there {
		if err := o.remover.Remove(ctx, install.Manifest, false); err != nil {
			return err
		}
	}
	return o.finish(ctx, env, client, install.NamespaceOf(objects), there)
}

// checkRemaining refuses to uninstall if Applications would be lost. It prints which other
// objects are deleted or kept.
func (o *uninstallOptions) checkRemaining(env *cli.Env, left install.Remaining) error {
	if o.crds == crdsKeep {
		n := len(left.Applications)
		if n > 0 {
			env.Note("%d Application(s) are kept: %s. Their workloads keep running unmanaged, and deleting an Application waits for a controller.",
				n, wording.List(left.Applications, maxNames))
		}
		return nil
	}
	n := len(left.Applications)
	if n > 0 {
		return cli.Exit(cli.ExitRefused, fmt.Errorf("%d Application(s) still exist: %s. Deleting the CRDs would delete them and orphan their objects. "+
			"Delete them first, or use --crds=keep to keep the CRDs and Applications. Nothing was deleted", n, wording.List(left.Applications, maxNames)))
	}
	var deleted []string
	for kind, objects := range left.Others {
		deleted = append(deleted, fmt.Sprintf("%d %s(s)", len(objects), kind))
	}
	slices.Sort(deleted)
	if len(deleted) > 0 {
		env.Note("Deleting the CRDs also deletes %s.", strings.Join(deleted, ", "))
	}
	return nil
}

// maxNames is the maximum number of names in a message.
const maxNames = 5

// finish deletes the objects that aren't in the controller's record. namespace is the
// namespace of the controller. agreed is set if the user has already confirmed the
// deletion.
func (o *uninstallOptions) finish(
	ctx context.Context, env *cli.Env, client *cluster.Client, namespace string, agreed bool,
) error {
	_, defined, err := o.remover.Recorded(ctx, install.DefinitionsManifest)
	if err != nil {
		return err
	}
	if o.crds == crdsKeep {
		defined = false
	}
	if !agreed && !defined {
		env.Note("Nothing to do: no installation is recorded. If another tool applied the output of \"packages install\", use that tool to delete the objects.")
		return nil
	}
	if o.remover.DryRun() == "none" {
		if err := o.cleanUp(ctx, client, namespace); err != nil {
			return err
		}
	}
	if !defined {
		return nil
	}
	return o.remover.Remove(ctx, install.DefinitionsManifest, agreed)
}

// cleanUp waits until the controller has stopped. It then does the cleanup that the
// controller would have done.
func (o *uninstallOptions) cleanUp(ctx context.Context, client *cluster.Client, namespace string) error {
	if err := install.AwaitStop(ctx, client, namespace); err != nil {
		return err
	}
	if err := install.ForgetLeader(ctx, client, namespace); err != nil {
		return fmt.Errorf("remove the Lease of the controller: %w", err)
	}
	if o.crds == crdsKeep {
		return nil
	}
	left, err := install.FindRemaining(ctx, client)
	if err != nil {
		return err
	}
	n := len(left.Applications)
	if n > 0 {
		return fmt.Errorf("the controller is removed, but %d Application(s) were created in the meantime: %s. The CRDs are kept. To remove the Applications, install the controller again",
			n, wording.List(left.Applications, maxNames))
	}
	if err := install.ForgetReleases(ctx, client, namespace); err != nil {
		return fmt.Errorf("remove the key of the release records: %w", err)
	}
	return install.RemoveFinalizers(ctx, client)
}
