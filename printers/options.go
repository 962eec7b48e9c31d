package printers

import (
	"io"
	"strings"
	"time"
)

// Options configure the output. Start with DefaultOptions, because the zero value has
// no context lines, line numbers or table.
type Options struct {
	// Out receives the text.
	Out io.Writer
	// IsOfHelm is set if the result is about releases that Helm owns.
	IsOfHelm bool
	// Color enables colours. See ColorEnabled.
	Color bool
	// Context is the number of unchanged lines around a change. A negative value shows
	// all lines.
	Context int
	// LineNumbers shows the line numbers of a diff, counted from zero as in kapp.
	LineNumbers bool
	// ShowIgnored shows differences that the server undoes or that rules ignore.
	ShowIgnored bool
	// ShowsNewWhole prints the whole content of short new objects, for a reader who can't ask for it.
	ShowsNewWhole bool
	// Explain adds the reason of every verdict.
	Explain bool
	// Summary adds the table of operations.
	Summary bool
	// Width is the maximum number of characters in a line. For a longer line, only the
	// part around the change is printed. Zero means 400.
	Width int
	// Columns is the width of the terminal. Zero means 120.
	Columns int
	// Terminal is set if Out is a terminal. Texts are then wrapped, and use Names.
	Terminal bool
	// Names spells objects. A screen adds its own objects with Names.With.
	Names Names
	// Destroys says that the plan deletes all objects, whatever the files have.
	Destroys bool
	// Concludes adds a line to the text of a plan that has no differences and no notes.
	Concludes bool
	// Parts is the number of plans that share the size limit of a comment. Zero means one.
	Parts int
	// Now is the current time, for the age of objects.
	Now time.Time
	// FieldManager is this tool's field manager. Authors of a value are only printed if
	// they are other managers. Empty means "tazuna".
	FieldManager string
}

const (
	DefaultContext      = 2
	DefaultColumns      = 120
	leastColumns        = 40
	defaultWidth        = 400
	defaultFieldManager = "tazuna"
)

// DefaultOptions returns the same format as kapp: two lines of context, line numbers
// and the table, without colours.
func DefaultOptions(out io.Writer) Options {
	return Options{
		Out:          out,
		Context:      DefaultContext,
		LineNumbers:  true,
		Summary:      true,
		Width:        defaultWidth,
		Now:          time.Now(),
		FieldManager: defaultFieldManager,
	}
}

// MaxLineLength is Width or its default.
func (o Options) MaxLineLength() int {
	if o.Width <= 0 {
		return defaultWidth
	}
	return o.Width
}

// TerminalColumns is Columns or its default, and at least 40.
func (o Options) TerminalColumns() int {
	if o.Columns <= 0 {
		return DefaultColumns
	}
	return max(o.Columns, leastColumns)
}

// Fit returns an escaped message as a terminal shows it: with the objects spelled by Names, and
// wrapped as by Wrap. Off a terminal, the message stays as it is.
func (o Options) Fit(text string, hang int) string {
	if !o.Terminal {
		return text
	}
	return strings.Join(Wrap(o.Names.Shorten(text), o.TerminalColumns(), hang), "\n")
}

func (o Options) fieldManager() string {
	if o.FieldManager == "" {
		return defaultFieldManager
	}
	return o.FieldManager
}

// NameUnit returns the word for a named set of objects, with a capital letter.
func (o Options) NameUnit() string {
	if o.IsOfHelm {
		return "Release"
	}
	return "Manifest"
}
