package progress

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/fatih/color"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Progress prints events as lines. It is used in CI and for terminals without a table:
//
//	15:04:05 ready    Deployment.apps default/web
//
// It skips an event that only repeats the previous one for the same object. It also
// skips the start of steps, unchanged objects, waits without a fault, and a readiness that took no wait.
// It is safe for concurrent use.
type Progress struct {
	paint     printers.Palette
	hasColors bool
	mu        sync.Mutex
	out       io.Writer
	last      map[string]string // object → its last printed text
}

// NewProgress returns a printer that writes to out, which is usually stderr.
func NewProgress(out io.Writer, colors bool) *Progress {
	return &Progress{paint: printers.NewPalette(colors), hasColors: colors, out: out, last: map[string]string{}}
}

// Print writes an event, with the time in the event's own time zone. Callers should
// continue the run after an error, because stderr may be closed.
func (p *Progress) Print(e Event) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	said := e.word() + "\x00" + e.text()
	if isQuiet(e) || (e.Type != EventProgress && p.last[e.ref()] == said) {
		return nil
	}
	p.last[e.ref()] = said
	_, err := io.WriteString(p.out, printers.EscapeOutput(eventLine(p.paint, e), p.hasColors)+"\n")
	return err
}

// isQuiet reports whether an event has no line of its own.
func isQuiet(e Event) bool {
	switch e.Type {
	case EventBegan, EventPlanned, EventStarted, EventUnchanged, EventEnded:
		return true
	default:
		return e.IsRoutine
	}
}

// eventLine formats an event as one line, or as several if its reason has several.
func eventLine(p printers.Palette, e Event) string {
	word := e.word()
	text := e.text()
	if e.Type == EventProgress {
		word = "waiting"
		text = pendingText(e)
	}
	line := e.Time.Format(time.TimeOnly) + " " + printers.Paint(eventColor(p, word), fmt.Sprintf("%-8s", printers.CleanCell(word)))
	ref := e.ref()
	if ref != "" {
		line += " " + printers.CleanCell(ref)
		if text != "" {
			line += ":"
		}
	}
	if text != "" {
		line += " " + printers.CleanParagraph(text, "         ")
	}
	return line
}

// maxPendingNames is the maximum number of objects in a progress message.
const maxPendingNames = 5

// pendingText returns the text of a progress message, with the number of finished
// objects and the unfinished ones.
func pendingText(e Event) string {
	lines := []string{fmt.Sprintf("%d of %d objects done after %s, %d pending",
		e.Settled, e.Total, seconds(e.Seconds), len(e.Pending))}
	for i, p := range e.Pending {
		if i == maxPendingNames {
			lines = append(lines, fmt.Sprintf("  and %d more", len(e.Pending)-i))
			break
		}
		line := fmt.Sprintf("  %s for %s", p.Object, seconds(p.Seconds))
		if p.Reason != "" {
			first, _, _ := strings.Cut(p.Reason, "\n")
			line += ": " + first
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

// seconds converts seconds to a duration without fractions.
func seconds(s float64) time.Duration {
	return time.Duration(s * float64(time.Second)).Round(time.Second)
}

// eventColor returns the colour for the name of an event.
func eventColor(p printers.Palette, word string) *color.Color {
	switch word {
	case "ready", "create", "created":
		return p.Good
	case "delete", "deleted":
		return p.Removed
	case "update", "updated", "warning", "replace":
		return p.Warn
	case "failed", "refused", "blocked":
		return p.Bad
	}
	return nil
}
