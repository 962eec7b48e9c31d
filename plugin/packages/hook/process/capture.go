package process

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
)

// Captured is the output of a program on one stream. If the output exceeds the limit, Captured
// has only its beginning and its end.
type Captured struct {
	// Head is the beginning. It is the complete output if Dropped is 0 and Tail is empty.
	Head []byte
	// Tail is the end.
	Tail []byte
	// Dropped is the number of bytes between Head and Tail that weren't kept.
	Dropped int64
}

// Complete reports whether no output was dropped.
func (c Captured) Complete() bool { return c.Dropped == 0 }

// Bytes returns the output. If bytes were dropped, a line with their number replaces them.
// Bytes then also drops the words that were cut.
func (c Captured) Bytes() []byte {
	if c.Dropped == 0 {
		return bytes.Join([][]byte{c.Head, c.Tail}, nil)
	}
	gap := fmt.Sprintf("\n[... %d bytes left out ...]\n", c.Dropped)
	head := c.Head[:bytes.LastIndexAny(c.Head, between)+1]
	return bytes.Join([][]byte{head, []byte(gap), fromNextWord(c.Tail)}, nil)
}

// between has the bytes at which text can be cut. A word must not be cut: it could be a secret,
// and mask.Scrub can't find a part of a secret.
const between = " \t\r\n\"'`,;"

func fromNextWord(text []byte) []byte {
	i := bytes.IndexAny(text, between)
	if i < 0 {
		return nil
	}
	return text[i:]
}

// Last returns the end of the output for an error message. The arguments limit the number of
// lines and bytes. If a Go program crashed, Last returns the beginning of its crash report instead,
// because the reason precedes the stack.
func (c Captured) Last(lines, size int) string {
	text := bytes.TrimSpace(bytes.ToValidUTF8(c.Bytes(), []byte("\uFFFD")))
	report := crashReport(text)
	if report != nil {
		return firstLines(report, lines, size)
	}
	start := len(text)
	for range lines {
		i := bytes.LastIndexByte(text[:start], '\n')
		start = max(i, 0)
		if i < 0 {
			break
		}
	}
	text = bytes.TrimSpace(text[start:])
	if len(text) > size {
		cut := len(text) - size
		if bytes.IndexByte([]byte(between), text[cut-1]) < 0 {
			return "..." + string(fromNextWord(text[cut:]))
		}
		return "..." + string(text[cut:])
	}
	return string(text)
}

var (
	crashReason = regexp.MustCompile(`(?m)^(panic|fatal error): `)
	crashStack  = regexp.MustCompile(`(?m)^goroutine \d+ .*\]:$`)
)

// crashReport returns the text from the last reason for a crash that the Go runtime printed. It
// returns nil if there is no reason with a stack after it.
func crashReport(text []byte) []byte {
	reasons := crashReason.FindAllIndex(text, -1)
	if len(reasons) == 0 {
		return nil
	}
	report := text[reasons[len(reasons)-1][0]:]
	if crashStack.Match(report) {
		return report
	}
	return nil
}

// firstLines returns the first lines of a text without its empty lines. Like Last, it cuts no word.
func firstLines(text []byte, lines, size int) string {
	var kept []byte
	for line := range bytes.Lines(text) {
		if lines > 0 && len(bytes.TrimSpace(line)) > 0 {
			kept = append(kept, line...)
			lines--
		}
	}
	kept = bytes.TrimSpace(kept)
	if len(kept) > size {
		return string(kept[:bytes.LastIndexAny(kept[:size+1], between)+1]) + "..."
	}
	return string(kept)
}

// capture keeps the beginning and the end of the data written to it. Write never fails and
// never blocks.
type capture struct {
	head    []byte
	ring    []byte // allocated at full length when head is full
	at      int    // index of the next byte in ring
	written int64  // bytes written to ring
	limit   int
}

func newCapture(limit int) *capture { return &capture{limit: limit} }

func (c *capture) Write(p []byte) (int, error) {
	size := len(p)
	room := c.limit - c.limit/2 - len(c.head)
	taken := min(max(room, 0), len(p))
	c.head = append(c.head, p[:taken]...)
	p = p[taken:]
	c.written += int64(len(p))
	half := c.limit / 2
	if half > 0 && len(p) > 0 {
		if c.ring == nil {
			c.ring = make([]byte, half)
		}
		skip := len(p) - half
		if skip > 0 {
			p = p[skip:] // only the last bytes of a large write fit
		}
		for len(p) > 0 {
			n := copy(c.ring[c.at:], p)
			p = p[n:]
			c.at = (c.at + n) % half
		}
	}
	return size, nil
}

// captured returns the data that was kept.
func (c *capture) captured() Captured {
	out := Captured{Head: c.head, Dropped: max(c.written-int64(len(c.ring)), 0)}
	switch {
	case c.written == 0 || len(c.ring) == 0:
	case c.written < int64(len(c.ring)):
		out.Tail = c.ring[:c.written]
	default:
		out.Tail = append(append([]byte(nil), c.ring[c.at:]...), c.ring[:c.at]...)
	}
	return out
}

var _ io.Writer = (*capture)(nil)
