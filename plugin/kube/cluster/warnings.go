package cluster

import (
	"context"
	"net/http"
	"sync"

	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"
)

// Warnings passes on the texts of the server's Warning headers, each text once. It also
// implements client-go's warning handler, so that the discovery client can share it
// through its rest.Config.
type Warnings struct {
	emit func(string)

	mu   sync.Mutex
	seen map[string]bool
}

var _ rest.WarningHandlerWithContext = (*Warnings)(nil)

// NewWarnings creates a handler. If emit is nil, it ignores all warnings.
func NewWarnings(emit func(string)) *Warnings {
	return &Warnings{emit: emit, seen: map[string]bool{}}
}

// warningCode is the only code that Kubernetes uses ("miscellaneous persistent
// warning").
const warningCode = 299

// HandleWarningHeaderWithContext receives one parsed Warning header.
func (w *Warnings) HandleWarningHeaderWithContext(_ context.Context, code int, _, text string) {
	if w.emit == nil || code != warningCode || text == "" {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.seen[text] {
		return
	}
	w.seen[text] = true
	w.emit(text)
}

// header scrubs and handles the warnings in a response header.
func (w *Warnings) header(ctx context.Context, h http.Header, scrub func(string) string) {
	values := h.Values("Warning")
	if len(values) == 0 || w.emit == nil {
		return
	}
	parsed, _ := utilnet.ParseWarningHeaders(values)
	for _, p := range parsed {
		text := p.Text
		if scrub != nil {
			text = scrub(text)
		}
		w.HandleWarningHeaderWithContext(ctx, p.Code, p.Agent, text)
	}
}
