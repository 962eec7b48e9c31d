package apart

import (
	"errors"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const (
	// collectAt is the fraction of the limit at which Go starts to collect garbage
	// continuously. Go's heap grows in steps of 64 MiB, and a step has to fit into the
	// rest.
	collectAt = 0.6
	// renewAt is the fraction of the limit above which a process isn't reused. Go keeps
	// the address space that it has reserved, so the next rendering would have less
	// room.
	renewAt = 0.5
	// lookEvery is the interval between two checks of the memory of a process. Only
	// systems that don't enforce the limit need these checks.
	lookEvery = 20 * time.Millisecond
)

// errMemory is the last message of a child that exceeds its limit before Go itself
// fails. The caller recognizes both with outOfMemory.
var errMemory = errors.New("out of memory")

// limitMemory makes Go collect garbage early enough. It also makes the operating system
// enforce the limit, if the system can.
func limitMemory(limit int64) error {
	debug.SetMemoryLimit(int64(collectAt * float64(limit)))
	return enforce(limit)
}

// watchMemory returns an error when this process uses more memory than its limit.
func watchMemory(limit int64) error {
	for usedMemory() <= limit {
		time.Sleep(lookEvery)
	}
	return errMemory
}

// needsRestart reports whether a new process should replace this one.
func needsRestart(limit int64) bool { return float64(usedMemory()) > renewAt*float64(limit) }

// usedMemory returns the memory that Go has obtained from the operating system, in bytes.
func usedMemory() int64 {
	sample := []metrics.Sample{{Name: "/memory/classes/total:bytes"}}
	metrics.Read(sample)
	return int64(sample[0].Value.Uint64()) //nolint:gosec // no machine has so much
}
