package printers

import (
	"fmt"

	"github.com/fatih/color"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// ColorEnabled reports whether to use colours on a stream. Call it separately for
// stdout and stderr.
//
// mode is the value of --color: always, never or auto. Empty means auto, and other
// values are errors. always and never take precedence over the environment. For auto,
// the first matching rule counts:
//
//   - A non-empty NO_COLOR disables colours.
//   - FORCE_COLOR enables colours even for a pipe, unless it is 0 or false, which
//     disables them.
//   - CLICOLOR_FORCE enables colours even for a pipe, unless it is 0 or false.
//   - CLICOLOR=0 or TERM=dumb disables colours.
//   - Otherwise only a terminal has colours.
func ColorEnabled(mode string, env func(string) string, isTerminal bool) (bool, error) {
	switch mode {
	case "always":
		return true, nil
	case "never":
		return false, nil
	case "auto", "":
		return autoColor(env, isTerminal), nil
	}
	return false, fmt.Errorf("--color: wanted always, never or auto, found %q", mode)
}

func autoColor(env func(string) string, isTerminal bool) bool {
	force := env("FORCE_COLOR")
	switch {
	case env("NO_COLOR") != "":
		return false
	case force != "":
		return !isOff(force)
	case env("CLICOLOR_FORCE") != "" && !isOff(env("CLICOLOR_FORCE")):
		return true
	case env("CLICOLOR") == "0", env("TERM") == "dumb":
		return false
	}
	return isTerminal
}

func isOff(value string) bool { return value == "0" || value == "false" }

// Palette contains the colours of one printer. Each printer has its own, so that two
// printers in one process don't affect each other.
type Palette struct {
	Header, Removed, Added, Comment, Warn, Bad, Good, Other *color.Color
	RemovedStrong, AddedStrong, Replaced                    *color.Color
}

// NewPalette returns the colours. If on is false, they leave every text unchanged.
func NewPalette(on bool) Palette {
	paint := func(attributes ...color.Attribute) *color.Color {
		c := color.New(attributes...)
		if on {
			c.EnableColor()
		} else {
			c.DisableColor()
		}
		return c
	}
	return Palette{
		Header:  paint(color.Bold),
		Removed: paint(color.FgRed),
		Added:   paint(color.FgGreen),
		Comment: paint(color.FgCyan),
		Warn:    paint(color.FgYellow),
		Bad:     paint(color.FgRed, color.Bold),
		Good:    paint(color.FgGreen),
		Other:   paint(color.FgMagenta),

		Replaced:      paint(color.FgYellow, color.ReverseVideo),
		RemovedStrong: paint(color.FgRed, color.ReverseVideo),
		AddedStrong:   paint(color.FgGreen, color.ReverseVideo),
	}
}

// ForOp returns the colour of an operation, or nil.
func (p Palette) ForOp(op plan.Op) *color.Color {
	mark := MarkForOp(op)
	if op == plan.OpAdopt || (mark != MarkSame && mark != MarkUnknown) {
		return p.ForMark(mark)
	}
	return nil
}

// Paint colours a text. A nil colour leaves it unchanged.
func Paint(c *color.Color, text string) string {
	if c == nil || text == "" {
		return text
	}
	return c.Sprint(text)
}
