package plan

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Reload is a restart that a controller such as Reloader starts after a write of the plan.
type Reload struct {
	// Workload is described as an unchanged object. It may be outside the plan.
	Workload *Object
	// Configs are the changed ConfigMaps and Secrets that restart it.
	Configs []object.Ref
}
