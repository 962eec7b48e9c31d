package cli

import (
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/progress"
)

// overlay is a text that is redrawn at the end of the terminal.
type overlay struct {
	// println prints a message above the text.
	println func(string)
	// abort restores the terminal before the process ends.
	abort func()
}

// keyboard returns the terminal to read keys from, or nil. A pager behind a pipe needs the keys itself.
func (e *Env) keyboard() *os.File {
	f, ok := e.In.(*os.File)
	if ok && IsTerminal(f) && IsTerminal(e.Out) {
		return f
	}
	return nil
}

// resizeInterval is the time between two checks of the terminal's size. Windows has no signal for it.
const resizeInterval = 200 * time.Millisecond

// Layout is the content of a Screen.
type Layout interface {
	// Lines returns at most rows lines.
	Lines(o printers.Options, rows int, hasKeys bool) []string
	// Press returns a text to print above the screen, or "".
	Press(key progress.Key, o printers.Options) string
}

// Screen is a text at the end of stdout that always fits the terminal. Messages are printed above it.
type Screen struct {
	env      *Env
	hasKeys  bool
	stopKeys func()
	closed   chan struct{}

	mu            sync.Mutex
	text          printers.Redrawn
	layout        Layout
	width, height int
	err           error
}

// ShowScreen starts a screen. layout gets the keys that were typed ahead, and may be nil.
// The screen calls quit when the user presses q. The caller must call Close.
func (e *Env) ShowScreen(layout Layout, quit func()) *Screen {
	s := &Screen{env: e, layout: layout, stopKeys: func() {}, closed: make(chan struct{}), text: printers.Redrawn{Out: e.Out}}
	terminal := e.keyboard()
	if terminal != nil {
		s.stopKeys, s.hasKeys = readKeys(terminal, func(input []byte) {
			for _, key := range keysIn(input) {
				s.press(key)
			}
			if slices.Contains(input, 'q') {
				quit()
			}
		})
	}
	e.process().live.Store(&overlay{println: s.println, abort: s.stopKeys})
	go s.followSize()
	return s
}

func (s *Screen) press(key progress.Key) {
	s.mu.Lock()
	defer s.mu.Unlock()
	options, err := s.env.PrintOptions()
	if s.layout == nil || err != nil { // draw reports the error
		return
	}
	options.Columns = s.width
	text := s.layout.Press(key, options)
	if text != "" {
		s.draw(nil)
		fmt.Fprintln(s.env.Text(), text+"\n")
	}
	s.draw(s.layout)
}

// Show replaces the text. It returns the first error of the screen.
func (s *Screen) Show(layout Layout) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.layout = layout
	s.draw(layout)
	return s.err
}

// Close restores the terminal and erases the text.
func (s *Screen) Close() error {
	s.stopKeys()
	close(s.closed)
	s.env.process().live.Store(nil)
	return s.Show(nil)
}

func (s *Screen) followSize() {
	ticker := s.env.Clock.NewTicker(resizeInterval)
	defer ticker.Stop()
	for {
		select {
		case <-s.closed:
			return
		case <-ticker.C():
		}
		s.mu.Lock()
		width, height := s.env.Size()
		if width != s.width || height != s.height {
			s.draw(s.layout)
		}
		s.mu.Unlock()
	}
}

func (s *Screen) println(message string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.draw(nil)
	fmt.Fprintln(s.env.ErrOut, message)
	s.draw(s.layout)
}

// draw erases the text if layout is nil.
func (s *Screen) draw(layout Layout) {
	s.width, s.height = s.env.Size()
	var lines []string
	options, err := s.env.PrintOptions()
	options.Columns = s.width
	if err == nil && layout != nil {
		lines = layout.Lines(options, max(s.height-1, 1), s.hasKeys) // the cursor needs a row
	}
	drawErr := s.text.Draw(lines, s.width)
	if err == nil {
		err = drawErr
	}
	if s.err == nil {
		s.err = err
	}
}
