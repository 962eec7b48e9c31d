package progress

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"
	"golang.org/x/term"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Live displays a run on a terminal. It redraws a table with a line for each object, and
// replaces it by the results at the end. If the table can't be
// drawn, it prints the lines of Progress. It gets keys from Press, and handles no signals. It
// is safe for concurrent use.
type Live struct {
	program *tea.Program
	lines   *Progress
	// over is closed after the table has been removed.
	over  chan struct{}
	close sync.Once
	// drawn is closed after the table has been drawn for the first time. Before that,
	// lines can't be printed above it, so they are stored in held.
	drawn chan struct{}
	mu    sync.Mutex
	held  []string
	// ending is set when the table has been asked to end. The table no longer reads
	// messages then, so lines are stored in held until it has been removed.
	ending bool
}

// NewLive starts drawing on the terminal out. Call Close before writing anything else
// to it.
func NewLive(out io.Writer, colors bool, environment []string) *Live {
	profile := colorprofile.ASCII
	if colors {
		profile = colorprofile.ANSI
	}
	l := &Live{
		lines: NewProgress(out, colors),
		over:  make(chan struct{}),
		drawn: make(chan struct{}),
	}
	model := newLiveModel(printers.NewPalette(colors))
	if f, ok := out.(*os.File); ok { // a short run may end before the program reports the size
		width, height, err := term.GetSize(int(f.Fd()))
		if err == nil && width > 0 {
			model.width = width
			model.height = height
		}
	}
	l.program = tea.NewProgram(model, tea.WithOutput(watched(out, sync.OnceFunc(l.release))), tea.WithInput(nil),
		tea.WithoutSignalHandler(), tea.WithEnvironment(environment), tea.WithColorProfile(profile), tea.WithFPS(framesPerSecond))
	go func() {
		// If the table fails, Print continues with plain lines, so the error is
		// ignored.
		_, _ = l.program.Run()
		l.mu.Lock()
		defer l.mu.Unlock()
		for _, text := range append(l.held, model.results()...) {
			_, _ = fmt.Fprintln(out, text)
		}
		l.held = nil
		close(l.over)
	}()
	return l
}

const framesPerSecond = 10

// Print displays an event. It returns an error if a line can't be written.
func (l *Live) Print(e Event) error {
	select {
	case <-l.over:
		return l.lines.Print(e)
	default:
	}
	l.program.Send(e)
	// A warning without a manifest is about a gate, and the error of the run repeats it.
	if e.Type == EventWarning && e.Object == nil && e.Manifest != "" {
		l.Println("Warning: " + printers.Message(e.Reason))
	}
	return nil
}

// Press passes a key to the table.
func (l *Live) Press(key Key) { l.program.Send(key) }

// Println prints a text permanently above the table. Other code must not write to the
// terminal while the table is displayed.
func (l *Live) Println(text string) {
	text = printers.EscapeOutput(text, l.lines.hasColors)
	l.mu.Lock()
	defer l.mu.Unlock()
	select {
	case <-l.over:
		_, _ = fmt.Fprintln(l.lines.out, text)
		return
	default:
	}
	if l.ready() {
		l.program.Send(tea.Println(text)())
		return
	}
	l.held = append(l.held, text)
}

// ready reports whether lines can be printed above the table.
func (l *Live) ready() bool {
	select {
	case <-l.drawn:
		return !l.ending
	default:
		return false
	}
}

// release prints the lines that were held back until the first drawing. The drawing
// itself calls release, so release must not wait for the table.
func (l *Live) release() {
	go func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		close(l.drawn)
		if l.ready() && len(l.held) > 0 {
			l.program.Send(tea.Println(strings.Join(l.held, "\n"))())
			l.held = nil
		}
	}()
}

// Close replaces the table by the results, and waits until that is done.
func (l *Live) Close() {
	l.close.Do(func() {
		l.mu.Lock()
		l.ending = true
		l.mu.Unlock()
		l.program.Send(liveEnd{})
		<-l.over
	})
}

// Kill restores the terminal immediately. It is called just before the process ends.
func (l *Live) Kill() { l.program.Kill() }

// watched returns a writer that calls wrote after each write. If out is a file, the
// result is one too, so that it is still recognised as a terminal.
func watched(out io.Writer, wrote func()) io.Writer {
	if f, ok := out.(*os.File); ok {
		return &watchedFile{File: f, wrote: wrote}
	}
	return &watchedWriter{Writer: out, wrote: wrote}
}

type watchedFile struct {
	*os.File
	wrote func()
}

// Write implements io.Writer.
func (w *watchedFile) Write(p []byte) (int, error) {
	defer w.wrote()
	return w.File.Write(p)
}

type watchedWriter struct {
	io.Writer
	wrote func()
}

// Write implements io.Writer.
func (w *watchedWriter) Write(p []byte) (int, error) {
	defer w.wrote()
	return w.Writer.Write(p)
}

// liveEnd is the message that ends the table.
type liveEnd struct{}

// liveTick is the message that updates the times in the table.
type liveTick time.Time

func tick() tea.Cmd {
	return tea.Tick(time.Second, func(t time.Time) tea.Msg { return liveTick(t) })
}

// liveFrame is the message that draws the events since the last frame.
type liveFrame struct{}

func nextFrame() tea.Cmd {
	return tea.Tick(time.Second/framesPerSecond, func(time.Time) tea.Msg { return liveFrame{} })
}
