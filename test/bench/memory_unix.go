//go:build unix

package main

import (
	"os"
	"runtime"
	"syscall"
)

// peakMebibytes returns the maximum memory of a process that has ended.
func peakMebibytes(state *os.ProcessState) float64 {
	usage, ok := state.SysUsage().(*syscall.Rusage)
	if !ok {
		return 0
	}
	if runtime.GOOS == "darwin" { // it counts bytes, and other systems count KiB
		return float64(usage.Maxrss) / (1 << 20)
	}
	return float64(usage.Maxrss) / (1 << 10)
}
