package plan

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Reload is a restart that a controller such as Reloader may start after a write of the plan.
type Reload struct {
	// Workload is described as an unchanged object, with its whole live state. It may be outside the plan.
	Workload *Object
	// Sources are the changed ConfigMaps and Secrets that it reads, and the changed custom resources behind others.
	Sources []object.Ref
	// HasReloader is set if the workload has a trace of a reloader.
	HasReloader bool
	// WasReady is set if the workload was ready before the run.
	WasReady bool
}
