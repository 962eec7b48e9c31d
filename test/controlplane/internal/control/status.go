package control

import "sync"

// Other commands act on these phases. The remaining phases only show progress.
const (
	// PhaseUp is the phase of a control plane that is ready for use.
	PhaseUp = "up"
	// PhaseStopping is the phase of a control plane that is shutting down.
	PhaseStopping = "stopping"
)

// Status is the status that the endpoint reports.
type Status struct {
	PID   int    `json:"pid"`
	Phase string `json:"phase"`
}

// Phase is the current step of a control plane.
type Phase struct {
	mu   sync.Mutex
	name string
}

// NewPhase returns the initial phase.
func NewPhase() *Phase { return &Phase{name: "starting etcd"} }

// Set changes the step.
func (p *Phase) Set(name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.name = name
}

// Get returns the current step.
func (p *Phase) Get() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.name
}
