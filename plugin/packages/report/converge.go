package report

import (
	"maps"
	"slices"
)

// Convergence lists the packages that the controller still works on. The JSON has the format of
// Deckhouse.
type Convergence struct {
	Converged bool                   `json:"converged"`
	Paused    bool                   `json:"paused,omitempty"`
	Packages  map[string]Unconverged `json:"packages,omitempty"`
}

// Names lists the packages, sorted, for -o name.
func (c *Convergence) Names() []string { return slices.Sorted(maps.Keys(c.Packages)) }

// Unconverged is a package that runs, waits or has failed.
type Unconverged struct {
	Order    int    `json:"order"`
	WaitsFor string `json:"waitsFor,omitempty"`
	Error    string `json:"error,omitempty"`
}

// Global has the values that all packages share.
type Global struct {
	Values map[string]any `json:"values"`
	Hooks  []string       `json:"hooks,omitempty"`
}
