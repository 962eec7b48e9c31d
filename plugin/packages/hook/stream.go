package hook

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// Line is a masked line of a hook's output.
type Line struct {
	// Time is when the hook wrote the line. Stream is stdout or stderr.
	Time         time.Time
	Stream, Text string
	// Early means that the hook was still running when the line was masked.
	Early bool
}

const (
	// lineDelay gives a hook time to write a new secret to its output files before a line
	// with this secret is masked.
	lineDelay = 500 * time.Millisecond
	// maxLines and maxLineBytes limit the buffered lines. The oldest lines are dropped.
	maxLines     = 200
	maxLineBytes = 64 << 10
)

// stream collects the lines of one run until they are masked and passed on.
type stream struct {
	now func() time.Time

	mu      sync.Mutex
	waiting []Line
	size    int
	dropped int
	since   time.Time // time of the first dropped line
}

func (s *stream) add(l Line) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.waiting = append(s.waiting, l)
	s.size += len(l.Text)
	for len(s.waiting) > maxLines || s.size > maxLineBytes {
		s.dropped++
		if s.dropped == 1 {
			s.since = s.waiting[0].Time
		}
		s.size -= len(s.waiting[0].Text)
		s.waiting = s.waiting[1:]
	}
}

// due reports whether a line has waited long enough.
func (s *stream) due() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	old := s.now().Add(-lineDelay)
	return (s.dropped > 0 && s.since.Before(old)) || (len(s.waiting) > 0 && s.waiting[0].Time.Before(old))
}

// take removes and masks lines. With early, it keeps the newest lines in the buffer, unless
// they would be dropped before they are due.
func (s *stream) take(scrub func(string) string, early bool) []Line {
	s.mu.Lock()
	n := 0
	old := s.now().Add(-lineDelay)
	for ; n < len(s.waiting) && (!early || s.dropped > 0 || s.waiting[n].Time.Before(old)); n++ {
		s.size -= len(s.waiting[n].Text)
	}
	lines := slices.Clone(s.waiting[:n])
	if s.dropped > 0 {
		lines = slices.Insert(lines, 0, Line{
			Time:   s.since,
			Stream: "stderr",
			Text:   fmt.Sprintf("(%d lines are omitted)", s.dropped),
		})
	}
	s.waiting = s.waiting[n:]
	s.dropped = 0
	s.mu.Unlock()
	maskLines(lines, "stdout", scrub, early)
	maskLines(lines, "stderr", scrub, early)
	return slices.DeleteFunc(lines, func(l Line) bool { return l.Text == "" })
}

// maskLines masks the lines of one stream together, because a secret may span lines.
func maskLines(lines []Line, name string, scrub func(string) string, early bool) {
	var all strings.Builder
	for _, l := range lines {
		if l.Stream == name {
			all.WriteString(l.Text + "\n")
		}
	}
	text := scrub(all.String())
	if early {
		text = mask.HideGeneratedWords(text) // a hook may print a new password long before it writes the Secret
	}
	for i := range lines {
		if lines[i].Stream == name {
			lines[i].Text, text, _ = strings.Cut(text, "\n")
			lines[i].Early = early
		}
	}
}

// lineWriter splits one output of a program into lines.
type lineWriter struct {
	to     *stream
	name   string
	begun  []byte
	length int
}

func (w *lineWriter) Write(data []byte) (int, error) {
	now := w.to.now()
	for part := range bytes.Lines(data) {
		w.length += len(part)
		if w.length <= maxLineBytes {
			w.begun = append(w.begun, part...)
		}
		if part[len(part)-1] == '\n' {
			w.end(now)
		}
	}
	return len(data), nil
}

// end ends the current line. It omits an overlong line, because a cut could split a secret.
func (w *lineWriter) end(now time.Time) {
	text := string(bytes.TrimRight(w.begun, "\r\n"))
	if w.length > maxLineBytes {
		text = fmt.Sprintf("(a line of %d bytes is omitted)", w.length)
	}
	w.begun = w.begun[:0]
	w.length = 0
	if text != "" {
		w.to.add(Line{Time: now, Stream: w.name, Text: text})
	}
}
