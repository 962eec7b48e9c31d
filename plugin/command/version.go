package command

import (
	"context"
	"errors"
	"fmt"
	"net"
	"runtime"
	"runtime/debug"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/info"
)

// versionTimeout is the default time limit for reading the server's version.
const versionTimeout = 5 * time.Second

type versionOptions struct {
	client bool
	output cli.Output
	// linked returns the version of a Go module in this program. It returns "" if the
	// build has no such information.
	linked func(module string) string
}

func newVersion(env *cli.Env) *cobra.Command {
	o := &versionOptions{linked: linkedVersion}
	return o.command(env)
}

// linkedVersion returns the version of a Go module in the running program.
func linkedVersion(module string) string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	return moduleVersion(info, module)
}

func (o *versionOptions) command(env *cli.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "version",
		GroupID: groupOther,
		Short:   "Print the versions of this program and of the server",
		Long: `Prints the versions of this program, its Kubernetes libraries and the server. It warns
if the server is older than ` + cluster.OldestServer + `, or more than one minor version newer than the libraries.
If a Lease names a packages controller, the command also prints that controller's
version and namespace. The Lease in namespace ` + controller.DefaultSystemNamespace + `
has priority. Any user can create a Lease elsewhere, so the command only prints the
Lease's data and doesn't contact that controller.

If the server doesn't answer within 5 seconds (or --request-timeout), the command prints
its own version and fails. Without a configured cluster, it contacts no server.`,
		Example: fmt.Sprintf(`  # without contacting a server
  %[1]s version --client

  # in a script
  %[1]s version --client -o jsonpath={.client.version}`, env.Name),
		Args: options.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd.Context(), env) },
	}
	flags.For(cmd).BoolVar(&o.client, "client", false, "Print only the client version, without contacting a server",
		flags.Common)
	o.output.AddFlag(cmd, &info.Versions{})
	return cmd
}

func (o *versionOptions) run(ctx context.Context, env *cli.Env) error {
	result := info.NewVersions(info.ClientVersion{
		Version:    env.Version,
		Go:         runtime.Version(),
		Platform:   runtime.GOOS + "/" + runtime.GOARCH,
		Kubernetes: cluster.ReleaseOfLibrary(o.linked("k8s.io/client-go")),
	})
	var serverErr error
	if !o.client {
		serverErr = addServerVersions(ctx, env, result)
	}
	if err := views.PrintResult(env, o.output, result); err != nil {
		return err
	}
	if result.Skew != "" {
		env.Warn(result.Skew)
	}
	return serverErr
}

// moduleVersion returns the version of a linked module, or "".
func moduleVersion(info *debug.BuildInfo, path string) string {
	for _, dep := range info.Deps {
		if dep.Path != path {
			continue
		}
		if dep.Replace != nil {
			return dep.Replace.Version
		}
		return dep.Version
	}
	return ""
}

// addServerVersions adds the versions of the server and of the controller. It has a time
// limit.
func addServerVersions(ctx context.Context, env *cli.Env, result *info.Versions) error {
	client, err := env.Connect()
	if err != nil {
		return err
	}
	if !client.IsConfigured() {
		env.Note("note: no kubeconfig names a cluster, so the server version is unknown")
		return nil
	}
	timeout := requestTimeout(env, versionTimeout)
	bounded, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	server, err := client.ServerVersion(bounded)
	// Either this time limit or the client's own may end the request.
	var slow net.Error
	switch {
	case errors.Is(bounded.Err(), context.DeadlineExceeded), errors.As(err, &slow) && slow.Timeout():
		return fmt.Errorf("get the version of the server %s: no answer within %s", client.Context().Server, timeout)
	case err != nil:
		return err
	}
	if err := addControllerVersion(bounded, env, client, result); err != nil {
		env.Warn(err.Error())
	}
	result.Server = &info.ServerVersion{Version: server.GitVersion, Platform: server.Platform}
	if result.Client.Kubernetes == "" {
		return nil
	}
	// If the version can't be parsed, it doesn't count as too old.
	result.Skew, err = cluster.Skew(result.Client.Kubernetes, server.GitVersion)
	if err != nil {
		env.Warn(err.Error())
	}
	return nil
}

// addControllerVersion adds the version of the packages controller if a Lease names a leader.
// It warns if there are several leaders.
func addControllerVersion(ctx context.Context, env *cli.Env, client *cluster.Client, result *info.Versions) error {
	leaders, err := controller.FindLeaders(ctx, client)
	if err != nil {
		return err
	}
	if len(leaders) == 0 {
		return nil
	}
	leader := leaders[0]
	result.Controller = &info.ControllerVersion{
		Version:   leader.Version,
		Namespace: leader.Namespace,
		Holder:    leader.Holder,
	}
	if !leader.Renewed.IsZero() {
		result.Controller.Renewed = leader.Renewed.UTC().Format(time.RFC3339)
	}
	for _, other := range leaders[1:] {
		env.Warn(fmt.Sprintf("a Lease in namespace %s claims that another packages controller runs there (%s %s). "+
			"Any user who can write Leases there can claim this. If it is true, stop one of the two controllers, because both change the same objects",
			other.Namespace, other.Holder, other.Version))
	}
	return nil
}

// requestTimeout returns the value of --request-timeout, or the default.
func requestTimeout(env *cli.Env, otherwise time.Duration) time.Duration {
	// An invalid duration has already caused an error when the client was created.
	given, err := time.ParseDuration(*env.Flags.Timeout)
	if err == nil && given > 0 {
		return given
	}
	return otherwise
}
