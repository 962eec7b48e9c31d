package progress

import (
	"io"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// EventKind is the kind in each line of `-o events`. The API version is
// plan.APIVersion.
const EventKind = "Event"

// EventLines prints each event immediately as one line of JSON. It is safe for
// concurrent use.
type EventLines struct {
	mu  sync.Mutex
	out io.Writer
}

// NewEventLines returns a printer that writes to out, which is usually stdout.
func NewEventLines(out io.Writer) *EventLines {
	return &EventLines{out: out}
}

// Print writes one event. Callers should continue the run after an error, because the
// reader may have closed the output.
func (l *EventLines) Print(e Event) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return printers.EncodeJSON(l.out, struct {
		APIVersion string `json:"apiVersion"`
		Kind       string `json:"kind"`
		Event
	}{plan.APIVersion, EventKind, e}, "")
}
