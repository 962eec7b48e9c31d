package progress

import (
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const barWidth = 20

// liveModel is the table of a run's objects. Update processes a message, and View draws the table.
type liveModel struct {
	paint          printers.Palette
	names          printers.Names
	width, height  int
	begun, now     time.Time
	settled, total int
	// unchanged and undone count settled objects. An undone object has failed or was skipped.
	unchanged, undone int
	rows              []*row // in the order in which they were started
	byRef             map[object.Ref]*row
	ended             bool
	// keys is set once the table reads keys. cursor is the row that the user has selected, or nil.
	keys   bool
	cursor *row
	// frame is the table as it was last drawn. Events after the first one set keepsFrame: a run
	// sends thousands of them and waits for each, so the next frame draws them together.
	frame      string
	keepsFrame bool
}

func newLiveModel(p printers.Palette) *liveModel {
	return &liveModel{paint: p, width: 80, height: 24, byRef: map[object.Ref]*row{}}
}

// Init implements tea.Model.
func (m *liveModel) Init() tea.Cmd { return tick() }

// Update implements tea.Model.
func (m *liveModel) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	isFrameDue := m.keepsFrame
	m.keepsFrame = false
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		if msg.Width > 0 {
			m.width = msg.Width
			m.height = msg.Height
		}
	case liveTick:
		m.now = time.Time(msg)
		return m, tick()
	case Event:
		m.keepsFrame = m.total > 0
		m.take(msg)
		if m.keepsFrame && !isFrameDue {
			return m, nextFrame()
		}
	case Key:
		return m, m.press(msg)
	case liveEnd:
		m.ended = true
		return m, tea.Quit
	}
	return m, nil
}

// press moves the cursor among the busy rows, or prints the details of its row above the table.
func (m *liveModel) press(key Key) tea.Cmd {
	m.keys = true
	busy := slice.Filter(m.rows, (*row).isBusy)
	at := slices.Index(busy, m.selected())
	switch {
	case at < 0:
	case key == KeyUp, key == KeyDown:
		m.cursor = busy[key.Move(at, len(busy))]
	case key == KeyEnter:
		return m.printDetails(busy[at])
	}
	return nil
}

// selected returns the row at the cursor. If that isn't busy, it returns the first busy row, or nil.
func (m *liveModel) selected() *row {
	if m.cursor != nil && m.cursor.isBusy() {
		return m.cursor
	}
	i := slices.IndexFunc(m.rows, (*row).isBusy)
	if i >= 0 {
		return m.rows[i]
	}
	return nil
}

// printDetails returns a command that runs beside the table, so it doesn't use the model.
func (m *liveModel) printDetails(r *row) tea.Cmd {
	shown := m.describe(r)
	inspect := r.last.Inspect
	paint := m.paint
	width := m.width - 1
	return func() tea.Msg {
		var found []string
		if inspect != nil {
			found = inspect()
		}
		return tea.Println(printers.EscapeOutput(FormatDetails(shown, found, paint, width), true))()
	}
}

// take updates the table after an event.
func (m *liveModel) take(e Event) {
	if m.begun.IsZero() {
		m.begun = e.Time
	}
	if e.Time.After(m.now) {
		m.now = e.Time
	}
	isSettled := e.Settled > m.settled // the objects of hooks don't count
	m.settled = e.Settled
	m.total = e.Total
	if e.Object == nil || e.Type == EventPlanned {
		return
	}
	ref := e.Object.ref()
	m.names = m.names.With(ref)
	r := m.byRef[ref]
	if r == nil {
		r = &row{ref: ref}
	}
	r.take(e)
	switch {
	case !isSettled:
	case e.Type == EventUnchanged:
		m.unchanged++
	case r.isUndone():
		m.undone++
	}
	if m.byRef[ref] == nil && !r.isHidden() {
		m.rows = append(m.rows, r)
		m.byRef[ref] = r
	}
}

// View implements tea.Model.
func (m *liveModel) View() tea.View {
	v := tea.View{DisableBracketedPasteMode: true}
	if m.ended {
		return v
	}
	if !m.keepsFrame {
		m.frame = printers.EscapeOutput(strings.Join(m.lines(), "\n"), true)
	}
	v.Content = m.frame
	return v
}

// lines returns the lines of the table, which leaves a third of the screen free. It shows fewer rows
// rather than a part of a reason.
func (m *liveModel) lines() []string {
	room := max(1, m.height*2/3-2)
	chosen, all := m.chooseRows(room)
	fitting := sort.Search(len(chosen), func(i int) bool { return i > 0 && len(m.layOut(chosen[:i+1])) > room })
	chosen = chosen[:fitting]
	body := m.layOut(chosen)
	lines := append([]string{m.header()}, body[:min(len(body), max(1, m.height-2))]...)
	more := all - len(chosen)
	if more > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more", more))
	}
	for i := range lines {
		lines[i] = ansi.Truncate(lines[i], max(1, m.width-1), "…")
	}
	return lines
}

// chooseRows returns the positions of the most important rows, and the number of all visible rows.
func (m *liveModel) chooseRows(limit int) (chosen []int, all int) {
	var first, problems, busy, finished []int
	selected := m.selected()
	for i, r := range m.rows {
		switch {
		case r.isHidden():
			continue
		case m.keys && r == selected:
			first = append(first, i)
		case r.isProblem() || r.last.Stuck:
			problems = append(problems, i)
		case r.isBusy():
			busy = append(busy, i)
		default:
			finished = append(finished, i)
		}
		all++
	}
	slices.Reverse(finished)
	return slices.Concat(first, problems, busy, finished)[:min(all, limit)], all
}

// layOut returns the lines of the rows at these positions, in the order of the table.
func (m *liveModel) layOut(positions []int) []string {
	var rows []printers.ObjectRow
	selected := m.selected()
	for _, i := range slices.Sorted(slices.Values(positions)) {
		shown := m.describe(m.rows[i])
		shown.Name = printers.MiddleCut(shown.Name, m.width-3)
		if m.rows[i].isProblem() {
			shown.Details = shown.Details[:min(len(shown.Details), 1)]
		}
		if m.keys && m.rows[i] == selected {
			shown.Mark = MarkCursor
		}
		rows = append(rows, shown)
	}
	return printers.ObjectLines(rows, m.paint, max(1, m.width-1))
}

func (m *liveModel) header() string {
	filled := 0
	if m.total > 0 {
		filled = barWidth * m.settled / m.total
	}
	bar := "[" + strings.Repeat("#", filled) + strings.Repeat("-", barWidth-filled) + "]"
	line := fmt.Sprintf("%s %d of %d done", printers.Paint(m.paint.Good, bar), m.settled-m.undone, m.total)
	if m.unchanged > 0 {
		line += fmt.Sprintf(" (%d unchanged)", m.unchanged)
	}
	line += ", " + m.age(m.begun).String()
	if m.keys && m.selected() != nil {
		line += printers.Paint(m.paint.Comment, "  "+KeysHint)
	}
	return line
}

func (m *liveModel) age(since time.Time) time.Duration {
	return max(0, m.now.Sub(since)).Round(time.Second)
}
