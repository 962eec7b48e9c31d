//go:build !unix

package main

import "os"

// peakMebibytes returns 0, since this system doesn't report the memory of a process that has ended.
func peakMebibytes(*os.ProcessState) float64 { return 0 }
