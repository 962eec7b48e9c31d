package hook

import (
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/process"
)

// Limits bound the resources of a hook. The zero value means DefaultLimits. If any field is
// set, the other fields get no defaults.
type Limits struct {
	// Run is the time limit of a run. Load is the time limit of a query (--config, hook list,
	// hook config, hook check). 0 means no limit.
	Run, Load time.Duration
	// Grace is the time between asking a program to end and killing it.
	Grace time.Duration
	// Memory is the memory limit that all running hooks of a namespace share. nil means no
	// limit.
	Memory *process.Memory
	// Output is how many bytes of standard output, and of standard error, are kept. Further
	// bytes are counted and dropped.
	Output int
	// Config is the maximum size of a configuration in bytes. File is the maximum size of a
	// file that a hook writes. A larger one is an error, and a hook is stopped once its file
	// exceeds the limit.
	Config, File int
}

func (l Limits) orDefault() Limits {
	if l == (Limits{}) {
		return DefaultLimits()
	}
	return l
}

// DefaultLimits returns the limits that apply unless the user sets others.
func DefaultLimits() Limits {
	return Limits{
		Run:    10 * time.Minute,
		Load:   30 * time.Second,
		Grace:  5 * time.Second,
		Output: 256 << 10,
		Config: 1 << 20,
		File:   32 << 20,
	}
}
