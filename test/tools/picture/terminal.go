package main

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/charmbracelet/x/ansi"
)

const tabWidth = 8

// line is a row of the terminal. Each cell is one column. The second cell of a wide character is empty.
type line struct {
	cells []span
	// wraps is set if the text didn't fit, and continues in the next row.
	wraps bool
}

// terminal has all rows that a terminal shows, or that have scrolled away.
type terminal struct {
	columns, rows int
	lines         []line
	// top is the first visible line. x is columns after a character in the last column.
	top, x, y int
	style     style
	last      string
}

var (
	control = regexp.MustCompile(`^\x1b\[([\d;]*)([@-~])$`)
	// invisible matches modes, queries and titles. The alternate screen isn't among them.
	invisible = regexp.MustCompile(`^(\x07|\x1b\]|\x1b\[(\?(5W|25[hl]|7[hl]|20\d\d(\$p|[hl]))|[<=>?][\d;]*[mu]))`)
)

// play returns a terminal after it has received the output.
func play(output string, columns, rows int) (*terminal, error) {
	t := &terminal{columns: columns, rows: rows, lines: make([]line, 1)}
	for output != "" {
		sequence, width, n, _ := ansi.DecodeSequence(output, ansi.NormalState, nil)
		if output = output[max(n, 1):]; width > 0 {
			t.put(sequence, width)
		} else if !invisible.MatchString(sequence) && !t.execute(sequence) {
			return nil, fmt.Errorf("line %d: the sequence %q can't be drawn", t.y+1, sequence)
		}
	}
	return t, nil
}

func (t *terminal) put(text string, width int) {
	if t.x+width > t.columns {
		t.lines[t.y].wraps = true
		t.moveTo(0, t.y+1)
	}
	t.blank(t.x, t.x+width)
	cells := t.lines[t.y].cells[t.x : t.x+width]
	clear(cells)
	cells[0], t.last, t.x = span{t.style, text}, text, t.x+width
}

// blank erases columns of the current line.
func (t *terminal) blank(from, to int) {
	l := &t.lines[t.y]
	for len(l.cells) < to {
		l.cells = append(l.cells, span{text: " "})
	}
	for i := from; i < to; i++ {
		l.cells[i] = span{text: " "}
	}
}

// moveTo scrolls if y is below the screen.
func (t *terminal) moveTo(x, y int) {
	t.x, t.y = min(max(x, 0), t.columns-1), max(y, t.top)
	t.top = max(t.top, t.y-t.rows+1)
	for len(t.lines) <= t.y {
		t.lines = append(t.lines, line{})
	}
}

// execute reports whether it knows a control character or an escape sequence.
func (t *terminal) execute(sequence string) bool {
	switch sequence {
	case "\r":
		t.x = 0
	case "\n":
		t.moveTo(t.x, t.y+1)
	case "\b":
		t.moveTo(t.x-1, t.y)
	case "\t":
		t.moveTo(t.x/tabWidth*tabWidth+tabWidth, t.y)
	case "\x1bM":
		t.moveTo(t.x, t.y-1)
	default:
		parts := control.FindStringSubmatch(sequence)
		if parts == nil {
			return false
		}
		if parts[2] == "m" {
			var err error
			t.style, err = t.style.with(parts[1])
			return err == nil
		}
		n, err := strconv.Atoi("0" + parts[1])
		return err == nil && (t.move(parts[2], max(n, 1)) || t.edit(parts[2], n))
	}
	return true
}

func (t *terminal) move(final string, n int) bool {
	switch final {
	case "A":
		t.moveTo(t.x, t.y-n)
	case "B":
		t.moveTo(t.x, min(t.y+n, t.top+t.rows-1))
	case "C":
		t.moveTo(t.x+n, t.y)
	case "D":
		t.moveTo(t.x-n, t.y)
	case "G", "`":
		t.moveTo(n-1, t.y)
	case "Z":
		t.moveTo((t.x+tabWidth-1)/tabWidth*tabWidth-n*tabWidth, t.y)
	default:
		return false
	}
	return true
}

// edit gets 0 for a sequence without a number.
func (t *terminal) edit(final string, number int) bool {
	n, l := max(number, 1), &t.lines[t.y]
	switch {
	case final == "K" && number == 1:
		t.blank(0, t.x+1)
	case final == "K" && number == 2:
		*l = line{}
	case final == "K", final == "J" && number == 0:
		if *l = (line{cells: l.cells[:min(t.x, len(l.cells))]}); final == "J" {
			t.lines = t.lines[:t.y+1]
		}
	case final == "X":
		t.blank(t.x, min(t.x+n, t.columns))
	case final == "P" && t.x < len(l.cells):
		l.cells = slices.Delete(l.cells, t.x, min(t.x+n, len(l.cells)))
	case final == "@" && t.x < len(l.cells):
		l.cells = slices.Insert(l.cells, t.x, slices.Repeat([]span{{text: " "}}, n)...)
		l.cells = l.cells[:min(len(l.cells), t.columns)]
	case final == "b":
		for range n {
			t.put(t.last, ansi.StringWidth(t.last))
		}
	case final == "L":
		t.lines = slices.Insert(t.lines, t.y, make([]line, n)...)
		t.lines, t.x = t.lines[:min(len(t.lines), t.top+t.rows)], 0
	case final == "M":
		t.lines = slices.Delete(t.lines, t.y, min(t.y+n, len(t.lines)))
		t.moveTo(0, t.y)
	default:
		return final == "P" || final == "@"
	}
	return true
}

func (l line) text() string {
	var b strings.Builder
	for _, c := range l.cells {
		b.WriteString(c.text)
	}
	return b.String()
}

// text returns all lines without blanks at their ends, and without empty lines at the end.
func (t *terminal) text() string {
	var b strings.Builder
	for _, l := range t.lines {
		b.WriteString(strings.TrimRight(l.text(), " ") + "\n")
	}
	return strings.TrimRight(b.String(), "\n") + "\n"
}

// spans returns the lines of text, split into parts of one style.
func (t *terminal) spans() [][]span {
	out := make([][]span, strings.Count(t.text(), "\n"))
	for i := range out {
		for _, c := range t.lines[i].cells {
			if n := len(out[i]); n > 0 && (out[i][n-1].style == c.style || c.text == "") {
				out[i][n-1].text += c.text
			} else {
				out[i] = append(out[i], c)
			}
		}
	}
	return out
}

// findTooWide returns the lines that the terminal had to break, unless they would fit without their URLs.
func (t *terminal) findTooWide() []string {
	var found []string
	text := ""
	for _, l := range t.lines {
		if text += l.text(); l.wraps {
			continue
		}
		if rest := url.ReplaceAllString(text, ""); ansi.StringWidth(rest) > t.columns {
			found = append(found, text)
		}
		text = ""
	}
	return found
}

var url = regexp.MustCompile(`[a-z]+://\S+`)
