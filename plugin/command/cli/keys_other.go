//go:build !unix

package cli

import (
	"os"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers/progress"
)

// readKeys reads nothing: the progress table only has keys on Unix.
func readKeys(*os.File, func(progress.Key)) (stop func()) { return func() {} }
