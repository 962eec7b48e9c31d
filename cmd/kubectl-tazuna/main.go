// Command kubectl-tazuna is a kubectl plugin: see package command.
package main

import (
	"fmt"
	"os"
	"runtime/debug"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
)

// version is set by the linker.
var version = "dev"

func main() {
	if info, ok := debug.ReadBuildInfo(); ok && version == "dev" && strings.HasPrefix(info.Main.Version, "v") {
		version = info.Main.Version // go install
	}
	env := cli.SystemEnv(version, os.Exit)
	code, message := env.Execute(command.NewRoot(env), os.Args[1:])
	if message != "" {
		fmt.Fprintln(os.Stderr, env.FitMessage("error: "+message))
	}
	os.Exit(code)
}
