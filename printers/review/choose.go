package review

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Choice is an object that the user can switch off.
type Choice struct {
	Object report.Object
	Off    bool
}

// Choose shows a list in which the user switches objects on and off. It returns the choices in
// their order, or nil if the user cancels. After Ctrl-C the error is context.Canceled.
func Choose(
	ctx context.Context, terminal io.Reader, choices []Choice, o printers.Options, environment []string,
) ([]Choice, error) {
	if len(choices) == 0 {
		return nil, nil
	}
	m := newChooser(choices, o)
	_, err := tea.NewProgram(m, tea.WithContext(ctx), tea.WithInput(terminal), tea.WithOutput(o.Out),
		tea.WithoutSignalHandler(), tea.WithEnvironment(environment)).Run()
	switch {
	case errors.Is(err, tea.ErrInterrupted) || ctx.Err() != nil:
		return nil, context.Canceled
	case err != nil || !m.accepted:
		return nil, err
	}
	return m.choices, nil
}

// chooser is the list. Below it are the changes of the object at the cursor.
type chooser struct {
	o              layout
	choices        []Choice
	entries        []*entry
	cursor, height int
	accepted       bool
}

func newChooser(choices []Choice, o printers.Options) *chooser {
	m := &chooser{o: layout{Options: o, fullView: textView}, choices: slices.Clone(choices), height: 24}
	for _, c := range choices {
		m.entries = append(m.entries, m.o.describeObject(c.Object))
	}
	m.o.groupEach(m.entries)
	return m
}

// Init implements tea.Model.
func (*chooser) Init() tea.Cmd { return nil }

// Update implements tea.Model.
func (m *chooser) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.o.Columns = msg.Width
		m.height = msg.Height
	case tea.KeyPressMsg:
		return m, m.press(msg.String())
	}
	return m, nil
}

func (m *chooser) press(key string) tea.Cmd {
	moves := map[string]int{
		"up": -1, "k": -1, "down": 1, "j": 1, "pgup": -m.page(), "pgdown": m.page(), "home": -len(m.choices), "end": len(m.choices),
	}
	m.cursor = min(max(m.cursor+moves[key], 0), len(m.choices)-1)
	switch key {
	case "space":
		m.choices[m.cursor].Off = !m.choices[m.cursor].Off
	case "a", "n":
		for i := range m.choices {
			m.choices[i].Off = key == "n"
		}
	case "enter", "ctrl+j":
		m.accepted = true
		return tea.Quit
	case "q", "esc":
		return tea.Quit
	case "ctrl+c":
		return tea.Interrupt
	}
	return nil
}

// page is the number of objects on the screen.
func (m *chooser) page() int { return max(1, m.height/2) }

// View implements tea.Model.
func (m *chooser) View() tea.View {
	on := len(slice.Filter(m.choices, func(c Choice) bool { return !c.Off }))
	lines := []styled{
		{{fmt.Sprintf("%d of %d selected",
			on, len(m.choices)), styleName}, {"  ↑↓ move, space switch, a all, n none, enter done, q cancel", styleNote}}, nil,
	}
	first := m.cursor - m.cursor%m.page()
	for i := first; i < min(first+m.page(), len(m.choices)); i++ {
		lines = append(lines, m.row(i))
	}
	lines = append(append(lines, nil), m.o.itemLines(m.entries[m.cursor].items)...)
	room := max(m.height-1, 3)
	if len(lines) > room+1 {
		lines = append(lines[:room], as(styleNote, fmt.Sprintf("    and %d more lines", len(lines)-room)))
	}
	paint := printers.NewPalette(m.o.Color)
	texts := make([]string, len(lines))
	for i, line := range lines {
		texts[i] = ansi.Truncate(render(paint, line), m.o.TerminalColumns(), "…")
	}
	return tea.View{Content: strings.Join(texts, "\n"), AltScreen: true}
}

func (m *chooser) row(i int) styled {
	cursor := "  "
	box := "[x] "
	e := m.entries[i].withCount()
	if i == m.cursor {
		cursor = "> "
	}
	if m.choices[i].Off {
		box = "[ ] "
	}
	return append(styled{{Text: cursor + box}, e.title[0], {printers.MiddleCut(e.title[1].Text, m.o.TerminalColumns()*2/3) + "  ", styleName}}, e.facts...)
}
