package cli

import (
	"os"
	"regexp"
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
	t := &table{Live: progress.NewLive(e.ErrOut, colors, os.Environ()), terminal: e.keyboard(), stopKeys: func() {}}
	e.process().live.Store(&overlay{println: t.Println, abort: func() { t.Kill(); t.releaseKeys() }})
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
		t.start.Do(t.startKeys)
	}
	return t.Print(e)
}

func (t *table) startKeys() {
	var isReading bool
	t.stopKeys, isReading = readKeys(t.terminal, func(input []byte) {
		for _, key := range keysIn(input) {
			t.Press(key)
		}
	})
	if isReading {
		t.Press(progress.KeysAvailable)
	}
}

var keyPattern = regexp.MustCompile("\x1b[\\[O][AB]|[a-z\r\n]")

func keysIn(input []byte) []progress.Key {
	byLast := map[byte]progress.Key{
		'A': progress.KeyUp, 'k': progress.KeyUp, 'B': progress.KeyDown, 'j': progress.KeyDown, '\r': progress.KeyEnter, '\n': progress.KeyEnter,
	}
	var out []progress.Key
	for _, found := range keyPattern.FindAll(input, -1) {
		last := found[len(found)-1]
		key, isNamed := byLast[last]
		if !isNamed {
			key = progress.Key(last)
		}
		out = append(out, key)
	}
	return out
}

// releaseKeys restores the mode of the terminal.
func (t *table) releaseKeys() {
	t.start.Do(func() {})
	t.stopKeys()
}
