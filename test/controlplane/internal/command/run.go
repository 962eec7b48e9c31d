package command

import (
	"context"
	"errors"
	"fmt"
	"os/signal"
	"strconv"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/cluster"
)

func newRun(open opener, servers cluster.Servers) *cobra.Command {
	opts := cluster.DefaultOptions()
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Run in the foreground until interrupted",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			h, err := open()
			if err != nil {
				return err
			}
			opts.Home = h
			err = runForeground(cmd.Context(), servers, opts)
			if errors.Is(err, cluster.ErrMaxAge) {
				// --max-age asked for this end, so it isn't a failure.
				_, err = fmt.Fprintln(cmd.ErrOrStderr(), "controlplane: ended, as it "+err.Error())
			}
			return err
		},
	}
	bindOptions(cmd.Flags(), &opts)
	return cmd
}

// runForeground runs until it receives a signal. A second signal exits at once.
func runForeground(ctx context.Context, servers cluster.Servers, opts cluster.Options) error {
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop)
	return cluster.Run(ctx, servers, opts)
}

func bindOptions(flags *pflag.FlagSet, opts *cluster.Options) {
	flags.BoolVar(&opts.Fsync, "fsync", opts.Fsync, "make etcd flush to disk")
	flags.BoolVar(&opts.InstalledEtcd, "installed-etcd", opts.InstalledEtcd, "make the launcher start the program etcd")
	flags.BoolVar(&opts.WithoutControllers, "without-controllers", opts.WithoutControllers,
		"don't run kube-controller-manager and kube-scheduler")
	flags.IntVar(&opts.Nodes, "nodes", opts.Nodes, "number of stand-in nodes (default 2, or 0 without controllers)")
	flags.StringArrayVar(&opts.APIServerFlags, "apiserver-flag", nil, "flag of kube-apiserver as name=value (repeatable)")
	flags.DurationVar(&opts.MaxAge, "max-age", opts.MaxAge, "stop automatically after this time; 0 means never")
}

// runArgs returns the command line that bindOptions parses into the same options.
func runArgs(opts cluster.Options) []string {
	args := []string{
		"run", "--dir", opts.Home.Root(),
		"--fsync=" + strconv.FormatBool(opts.Fsync),
		"--installed-etcd=" + strconv.FormatBool(opts.InstalledEtcd),
		"--without-controllers=" + strconv.FormatBool(opts.WithoutControllers),
		"--nodes", strconv.Itoa(opts.Nodes),
		"--max-age", opts.MaxAge.String(),
	}
	for _, flag := range opts.APIServerFlags {
		args = append(args, "--apiserver-flag", flag)
	}
	return args
}
