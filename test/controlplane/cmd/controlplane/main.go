// Command controlplane runs a real Kubernetes control plane in one process.
package main

import (
	"os"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/command"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/linked"
)

func main() {
	os.Exit(command.Main(linked.Servers{}))
}
