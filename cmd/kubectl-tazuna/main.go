// Command kubectl-tazuna is a kubectl plugin: see package command.
package main

import (
	"fmt"
	"os"
	"runtime/debug"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command"
)

// version is set by the linker.
var version = "dev"

func main() {
	if info, ok := debug.ReadBuildInfo(); ok && version == "dev" && strings.HasPrefix(info.Main.Version, "v") {
		version = info.Main.Version // go install
	}
	code, message := command.Execute(command.SystemEnv(version, os.Exit), os.Args[1:])
	if message != "" {
		fmt.Fprintln(os.Stderr, "error: "+message)
	}
	os.Exit(code)
}
