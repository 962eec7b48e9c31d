package cli

import (
	"os"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers/progress"
)

// table is the progress table with the reader of its keys.
type table struct {
	*progress.Live
	// terminal is nil if standard input isn't a terminal.
	terminal *os.File
	start    sync.Once
	stopKeys func()
}

// ShowTable starts the progress table on stderr. Until end is called, messages are printed above it.
func (e *Env) ShowTable(colors bool) (show func(progress.Event) error, end func()) {
	t := &table{Live: progress.NewLive(e.ErrOut, colors, os.Environ()), stopKeys: func() {}}
	if f, ok := e.In.(*os.File); ok && IsTerminal(f) && IsTerminal(e.Out) { // a pager behind a pipe needs the keys
		t.terminal = f
	}
	e.process().live.Store(t)
	return t.print, func() {
		t.releaseKeys()
		t.Close()
		e.process().live.Store(nil)
	}
}

// print shows an event. Keys are only read once the run waits, so that the shell gets the input
// that the user types during a short run.
func (t *table) print(e progress.Event) error {
	if e.Type == progress.EventWaiting && t.terminal != nil {
		t.start.Do(func() { t.stopKeys = readKeys(t.terminal, t.Press) })
	}
	return t.Print(e)
}

// releaseKeys restores the mode of the terminal.
func (t *table) releaseKeys() {
	t.start.Do(func() {})
	t.stopKeys()
}
