//go:build !unix

package cli

import "os"

// readKeys reads nothing: keys only work on Unix.
func readKeys(*os.File, func([]byte)) (stop func(), isReading bool) { return func() {}, false }
