package cli

import (
	"io"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Text returns stdout for lines that people read. It escapes each write. Only data is written to Out directly.
func (e *Env) Text() io.Writer {
	hasColors, err := e.Colors(e.Out)
	return textWriter{out: e.Out, hasColors: hasColors && err == nil}
}

type textWriter struct {
	out       io.Writer
	hasColors bool
}

func (w textWriter) Write(text []byte) (int, error) {
	if _, err := io.WriteString(w.out, printers.EscapeOutput(string(text), w.hasColors)); err != nil {
		return 0, err
	}
	return len(text), nil
}
