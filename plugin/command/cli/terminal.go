package cli

import (
	"io"
	"os"
	"strconv"

	"golang.org/x/term"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// PrintOptions returns the options for text on stdout.
func (e *Env) PrintOptions() (printers.Options, error) {
	p := printers.DefaultOptions(e.Out)
	var err error
	p.Color, err = e.Colors(e.Out)
	p.Now, p.Columns, p.Terminal = e.Clock.Now(), e.Columns(), IsTerminal(e.Out)
	return p, err
}

// Colors reports whether to use colours on a stream.
func (e *Env) Colors(w io.Writer) (bool, error) {
	return printers.ColorEnabled(e.color, e.Getenv, IsTerminal(w))
}

// Columns returns $COLUMNS or the width of the terminal. It returns 0 if neither is known.
func (e *Env) Columns() int {
	if n, err := strconv.Atoi(e.Getenv("COLUMNS")); err == nil {
		return n
	}
	width, _ := e.Size()
	return width
}

// Size returns the size of the terminal on stdout, or zeros.
func (e *Env) Size() (width, height int) {
	if f, ok := e.Out.(*os.File); ok {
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
