package cli

import (
	"io"
	"os"
	"strconv"

	"golang.org/x/term"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// PrintOptions returns the options for text on stdout.
func (e *Env) PrintOptions() (printers.Options, error) {
	p := e.layoutOptions(e.Out)
	var err error
	p.Color, err = e.Colors(e.Out)
	p.Now = e.Clock.Now()
	return p, err
}

// ErrOptions returns the options for text without colours on stderr.
func (e *Env) ErrOptions() printers.Options { return e.layoutOptions(e.ErrOut) }

func (e *Env) layoutOptions(w io.Writer) printers.Options {
	p := printers.DefaultOptions(w)
	p.Columns = e.columns(w)
	p.Terminal = IsTerminal(w)
	p.IsOfHelm = e.IsOfHelm
	names := e.process().names.Load()
	if names != nil {
		p.Names = *names
	}
	return p
}

// AddKinds makes the kinds of the objects known to the spelling of all further output.
func (e *Env) AddKinds(refs []object.Ref) {
	p := e.process()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.names.Store(new(e.ErrOptions().Names.With(refs...)))
}

// FitMessage prepares an escaped and masked message for stderr. See printers.Options.Fit.
func (e *Env) FitMessage(text string) string {
	if !IsTerminal(e.ErrOut) {
		return text
	}
	return e.ErrOptions().Fit(text, printers.Gap)
}

// Colors reports whether to use colours on a stream.
func (e *Env) Colors(w io.Writer) (bool, error) {
	return printers.ColorEnabled(e.color, e.Getenv, IsTerminal(w))
}

// Columns returns $COLUMNS or the width of the terminal on stdout. It returns 0 if neither is known.
func (e *Env) Columns() int { return e.columns(e.Out) }

func (e *Env) columns(w io.Writer) int {
	if n, err := strconv.Atoi(e.Getenv("COLUMNS")); err == nil {
		return n
	}
	width, _ := measure(w)
	return width
}

// Size returns the size of the terminal on stdout, or zeros.
func (e *Env) Size() (width, height int) { return measure(e.Out) }

func measure(w io.Writer) (width, height int) {
	if f, ok := w.(*os.File); ok {
		if width, height, err := term.GetSize(int(f.Fd())); err == nil {
			return width, height
		}
	}
	return 0, 0
}

// Redraws reports whether a stream is a terminal that can move its cursor, and gets no log.
func (e *Env) Redraws(w io.Writer) bool {
	return IsTerminal(w) && e.Getenv("TERM") != "dumb" && e.Verbosity == 0
}

// IsTerminal reports whether a stream is a terminal.
func IsTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// SameFile reports whether two streams end in the same terminal, pipe or file.
func SameFile(a, b io.Writer) bool {
	var infos []os.FileInfo
	for _, w := range []io.Writer{a, b} {
		if f, ok := w.(*os.File); ok {
			if info, err := f.Stat(); err == nil {
				infos = append(infos, info)
			}
		}
	}
	return len(infos) == 2 && os.SameFile(infos[0], infos[1])
}
