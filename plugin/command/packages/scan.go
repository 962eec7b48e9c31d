package packages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

func newScan(env *cli.Env) *cobra.Command {
	var timeout time.Duration
	cmd := &cobra.Command{
		Use:   "scan REPOSITORY",
		Short: "Look for new versions in a PackageRepository now",
		Long: `Creates a PackageRepositoryOperation, waits for the controller to complete it, and prints the result.

The controller also scans a new repository, after each spec.scanInterval, and when the access
settings change. It retries a failed scan after 15 s, and then with longer pauses.
A scan skips a tag that isn't a version, or whose name REPOSITORY-PACKAGE-VERSION is taken.`,
		Example:           fmt.Sprintf("  %s packages scan main", env.Name),
		Args:              oneArg("REPOSITORY"),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, cancel := context.WithTimeout(cmd.Context(), timeout)
			defer cancel()
			err := scan(ctx, env, args[0])
			if errors.Is(err, context.DeadlineExceeded) {
				return fmt.Errorf("the scan of %s didn't finish within %s: check that a controller is running, or raise --timeout",
					args[0], timeout)
			}
			return err
		},
	}
	flags.For(cmd).DurationVar(&timeout, "timeout", 2*time.Minute, "Time to wait for the result", flags.Waiting)
	return cmd
}

func scan(ctx context.Context, env *cli.Env, repository string) error {
	apps, err := findApplications(ctx, env)
	if err != nil {
		return err
	}
	o, err := apps.Scan(ctx, repository)
	if err != nil {
		return err
	}
	found := cmp.Or(o.Status.Packages, &api.OperationPackages{})
	for _, p := range found.Processed {
		noun := "versions"
		if p.FoundVersions == 1 {
			noun = "version"
		}
		fmt.Fprintf(env.Text(), "%s: %d %s, %d new\n", p.Name, p.FoundVersions, noun, p.NewVersions)
	}
	var failures []error
	for _, c := range o.Status.Conditions {
		if c.Status == metav1.ConditionFalse {
			failures = append(failures, fmt.Errorf("scan %s: %s: %s", repository, c.Reason, c.Message))
		}
	}
	for _, p := range found.Failed {
		for _, e := range p.Errors {
			failures = append(failures, fmt.Errorf("%s %s: %s", p.Name, e.Version, e.Message))
		}
	}
	if len(found.Processed)+len(failures) == 0 {
		fmt.Fprintln(env.Text(), "No packages.")
	}
	return errors.Join(failures...)
}
