package command

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/control"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/snapshot"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/traffic"
)

func newReset(open opener) *cobra.Command {
	return &cobra.Command{
		Use:   "reset",
		Short: "Restore the objects of the first start, and clear the faults, delays and requests",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			client, err := open.client()
			if err != nil {
				return err
			}
			if err := clearGate(cmd.Context(), client); err != nil {
				return err
			}
			h, err := open()
			if err != nil {
				return err
			}
			state, err := h.LoadState()
			if err != nil {
				return err
			}
			return snapshot.Restore(cmd.Context(), state.Ports.EtcdClient, h.Snapshot())
		},
	}
}

func clearGate(ctx context.Context, client *control.Client) error {
	if _, err := client.ClearRules(ctx); err != nil {
		return err
	}
	if _, err := client.SetLatency(ctx, traffic.Latency{}); err != nil {
		return err
	}
	_, err := client.Requests(ctx, traffic.Filter{Writes: true, Clients: true}, true) // the filter only shortens the answer
	return err
}
