package packages

import (
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart/apart"
)

const rendererCommand = "renderer"

// newRenderer creates the command that the controller starts to render templates. It is
// hidden, because users don't call it.
func newRenderer(env *cli.Env) *cobra.Command {
	return &cobra.Command{
		Use:    rendererCommand + " BYTES",
		Short:  "Render the charts requested on standard input, within a memory limit",
		Hidden: true,
		Args:   oneArg("the memory limit in bytes"),
		RunE: func(_ *cobra.Command, args []string) error {
			memory, err := strconv.ParseInt(args[0], 10, 64)
			if err != nil || memory < apart.LeastMemory {
				return fmt.Errorf("memory limit: wanted at least %d bytes, found %q", int64(apart.LeastMemory), args[0])
			}
			return apart.Serve(env.In, env.Out, memory)
		},
	}
}
