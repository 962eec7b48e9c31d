package packages

import (
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/skeleton"
)

func newInit(env *cli.Env) *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "init NAME",
		Short: "Create a directory with a working package",
		Long: `Creates a directory with a small, complete package: settings, a server with an
endpoint, a hook, and example objects. It never overwrites existing files.`,
		Example: fmt.Sprintf(`  # a package in ./shop
  %s packages init shop`, env.Name),
		Args: oneArg("NAME"),
		RunE: func(_ *cobra.Command, args []string) error { return initialise(env, args[0], dir) },
	}
	cmd.Flags().StringVar(&dir, "dir", "", "Target directory (default ./NAME)")
	_ = cmd.MarkFlagDirname("dir") // only fails if the flag doesn't exist
	return cmd
}

func initialise(env *cli.Env, name, dir string) error {
	if dir == "" {
		dir = name
	}
	files, err := skeleton.Write(dir, name)
	if err != nil {
		return err
	}
	for _, file := range files {
		fmt.Fprintln(env.Out, filepath.Join(dir, filepath.FromSlash(file)))
	}
	env.Note(`
Next:
  %[1]s packages lint %[2]s
  %[1]s packages render --bundle %[2]s
  %[1]s packages hooks run --bundle %[2]s --snapshots %[3]s`,
		env.Name, dir, filepath.Join(dir, "examples", "objects.yaml"))
	return nil
}
