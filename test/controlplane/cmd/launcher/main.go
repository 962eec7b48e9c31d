// Command launcher runs a control plane from installed programs. It builds much faster than
// controlplane, and works with any version of Kubernetes.
package main

import (
	"os"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/command"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/external"
)

func main() {
	os.Exit(command.Main(external.Servers{}))
}
