package progress

import (
	"fmt"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const (
	// mostRows is the maximum number of lines for rows. The table also leaves a third of the
	// screen free.
	mostRows = 15
	barWidth = 20
)

// liveModel is the table of unfinished objects. Update processes a message, and View
// draws the table. Neither has side effects.
type liveModel struct {
	paint          printers.Palette
	width, height  int
	begun, now     time.Time
	settled, total int
	unchanged      int       // of the settled objects
	rows           []liveRow // in the order in which they were started
	ended          bool
	// keys is set once the table reads keys. cursor is the selected row.
	keys   bool
	cursor int
}

type liveRow struct {
	ref, word, reason string
	since             time.Time
	inspect           func() []string
}

func newLiveModel(p printers.Palette) liveModel { return liveModel{paint: p, width: 80, height: 24} }

// Init implements tea.Model.
func (m liveModel) Init() tea.Cmd { return tick() }

// Update implements tea.Model.
func (m liveModel) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.width, m.height = msg.Width, msg.Height
	case liveTick:
		m.now = time.Time(msg)
		return m, tick()
	case Event:
		return m.take(msg), nil
	case Key:
		return m.press(msg)
	case liveEnd:
		m.ended = true
		return m, tea.Quit
	}
	return m, nil
}

// Key is a key that the table understands.
type Key int

// KeysAvailable tells the table that keys will follow.
const (
	KeysAvailable Key = iota
	KeyUp
	KeyDown
	KeyEnter
)

// press moves the cursor, or prints the details of its row above the table.
func (m liveModel) press(key Key) (tea.Model, tea.Cmd) {
	switch m.keys = true; {
	case len(m.rows) == 0:
	case key == KeyUp:
		m.cursor = max(m.cursor-1, 0)
	case key == KeyDown:
		m.cursor = min(m.cursor+1, len(m.rows)-1)
	case key == KeyEnter:
		return m, func() tea.Msg { return tea.Println(m.details(m.rows[m.cursor]))() }
	}
	return m, nil
}

func (m liveModel) details(r liveRow) string {
	var found []string
	if r.inspect != nil {
		found = r.inspect()
	}
	if len(found) == 0 {
		found = []string{"no events and no log"}
	}
	lines := []string{printers.Paint(m.paint.Header, printers.CleanCell(r.ref))}
	for _, text := range append([]string{r.reason}, found...) {
		lines = append(lines, m.wrapped(text)...)
	}
	return strings.Join(lines, "\n")
}

// take updates the table after an event.
func (m liveModel) take(e Event) liveModel {
	if m.begun.IsZero() {
		m.begun = e.Time
	}
	if e.Time.After(m.now) {
		m.now = e.Time
	}
	m.settled, m.total = e.Settled, e.Total
	if e.Type == EventUnchanged {
		m.unchanged++
	}
	ref := e.ref()
	if ref == "" || e.Type == EventPlanned || e.Type == "Warning" {
		return m
	}
	at := slices.IndexFunc(m.rows, func(r liveRow) bool { return r.ref == ref })
	begun := e.Time.Add(-time.Duration(e.Seconds * float64(time.Second)))
	switch row := (liveRow{ref: ref, word: e.word(), reason: e.Reason, since: begun, inspect: e.Inspect}); {
	case !isBusy(e) && at < 0:
	case !isBusy(e):
		m.rows = slices.Delete(slices.Clone(m.rows), at, at+1)
		if at < m.cursor || m.cursor == len(m.rows) {
			m.cursor = max(0, m.cursor-1)
		}
	case at < 0:
		m.rows = append(slices.Clone(m.rows), row)
	default:
		m.rows = slices.Clone(m.rows)
		m.rows[at] = row
	}
	return m
}

// isBusy reports whether more events about the object will follow. After a write, the
// run may not have to wait for the object.
func isBusy(e Event) bool {
	switch e.Type {
	case EventStarted, EventWaiting, EventRetrying:
		return true
	default:
		return false
	}
}

// View implements tea.Model.
func (m liveModel) View() tea.View {
	v := tea.View{DisableBracketedPasteMode: true}
	if !m.ended {
		v.Content = strings.Join(m.lines(), "\n")
	}
	return v
}

// lines returns the lines of the table. No line is wider than the screen. It shows fewer rows
// rather than a part of a reason.
func (m liveModel) lines() []string {
	wide := 0
	for _, r := range m.rows {
		wide = max(wide, min(ansi.StringWidth(printers.CleanCell(r.ref)), m.width/2))
	}
	var body []string
	room, shown := min(mostRows, max(1, m.height*2/3-2)), 0
	for i := range m.rows {
		next := m.row(i, wide)
		if len(body)+len(next) > room && i > m.cursor {
			break
		}
		if len(body)+len(next) > room { // the cursor is on a later page
			body, shown = nil, 0
		}
		body, shown = append(body, next...), shown+1
	}
	lines := append([]string{m.header()}, body[:min(len(body), max(1, m.height-2))]...)
	if more := len(m.rows) - shown; more > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more", more))
	}
	for i := range lines {
		lines[i] = ansi.Truncate(lines[i], max(1, m.width-1), "…")
	}
	return lines
}

func (m liveModel) header() string {
	done := 0
	if m.total > 0 {
		done = barWidth * m.settled / m.total
	}
	bar := "[" + strings.Repeat("#", done) + strings.Repeat("-", barWidth-done) + "]"
	line := fmt.Sprintf("%s %d of %d done", printers.Paint(m.paint.Good, bar), m.settled, m.total)
	if m.unchanged > 0 {
		line += fmt.Sprintf(" (%d unchanged)", m.unchanged)
	}
	line += ", " + m.age(m.begun).String()
	if m.keys && len(m.rows) > 0 {
		line += printers.Paint(m.paint.Comment, "  ↑↓ Enter: events and log")
	}
	return line
}

// row returns the lines of a row. A reason that doesn't fit after the name is printed below it.
func (m liveModel) row(i, wide int) []string {
	r, cursor := m.rows[i], " "
	if m.keys && i == m.cursor {
		cursor = ">"
	}
	ref := printers.MiddleCut(printers.CleanCell(r.ref), wide)
	ref += strings.Repeat(" ", max(0, wide-ansi.StringWidth(ref)))
	line := fmt.Sprintf("%s %s  %s  %5s", cursor, ref, printers.Paint(eventColor(m.paint, r.word), fmt.Sprintf("%-8s", r.word)), m.age(r.since))
	if whole := line + "  " + printers.CleanCell(r.reason); r.reason != "" && ansi.StringWidth(whole) < m.width && !strings.Contains(r.reason, "\n") {
		return []string{whole}
	}
	return append([]string{line}, m.wrapped(r.reason)...)
}

func (m liveModel) wrapped(text string) []string {
	var out []string
	for line := range strings.Lines(text) {
		const indent = "    "
		for rest, lead := indent+printers.CleanCell(strings.TrimRight(line, "\r\n")), ""; rest != ""; lead = indent {
			end := printers.BreakAt(rest, max(m.width-1-len(lead), 2))
			out, rest = append(out, lead+rest[:end]), rest[end:]
		}
	}
	return out
}

func (m liveModel) age(since time.Time) time.Duration {
	return max(0, m.now.Sub(since)).Round(time.Second)
}
