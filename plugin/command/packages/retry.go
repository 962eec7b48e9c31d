package packages

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/remote"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

func newRetry(env *cli.Env) *cobra.Command {
	o := &askOptions{}
	cmd := &cobra.Command{
		Use:   "retry NAME",
		Short: "Run the failed tasks of an application now",
		Long: `Ends the pause before the next attempt of every failed task and hook. The command needs the
permission to patch the Application, and doesn't wait for the result.
NAME is ` + nameUsage + `.`,
		Example:           fmt.Sprintf("  %s packages retry demo.shop", env.Name),
		Args:              oneArg(nameUsage),
		ValidArgsFunction: completeApplications(env),
		RunE: func(cmd *cobra.Command, args []string) error {
			return o.retry(cmd.Context(), env, args[0])
		},
	}
	o.addControllerFlags(cmd)
	return cmd
}

func (o *askOptions) retry(ctx context.Context, env *cli.Env, text string) error {
	name, client, lookupErr := o.resolve(ctx, env, text)
	if name == "" {
		return lookupErr
	}
	if _, deckhouse := client.Transport.(remote.Platform); deckhouse {
		return errors.New("retry isn't available on Deckhouse: change the spec of the Application to start a run")
	}
	v, err := o.overview(ctx, env, name)
	if err != nil {
		return err
	}
	if v.IsDev {
		return fmt.Errorf(`%s is an instance of "packages dev": save a file of the package to run it again`, name)
	}
	if v.Unattended {
		return fmt.Errorf(`no controller is running: start one with "%s"`, env.Commands().Plugin("packages", "controller"))
	}
	if len(v.Conditions) == 0 {
		return fmt.Errorf("no controller has started on %s: check that the controller's --namespaces include %s",
			name, v.Namespace)
	}
	awaitsRetry := func(t report.QueuedTask) bool { return t.Error != "" && t.Running == nil }
	if len(v.Without) == 0 && !slices.ContainsFunc(v.Queue, awaitsRetry) {
		_, err := fmt.Fprintf(env.Text(), "No task of %s is waiting for a retry.\n", name)
		return err
	}
	apps, err := findApplications(ctx, env)
	if err == nil {
		err = apps.Retry(ctx, v.Namespace, v.Name, env.Clock.Now())
	}
	if err == nil {
		_, err = fmt.Fprintf(env.Text(), "Retry requested. Watch it with \"%s\".\n", env.Commands().Plugin("packages", "follow", name))
	}
	return err
}
