package journal

import (
	"context"
	"crypto/rand"
	"log/slog"
	"slices"
	"sync"
	"time"
)

// Limits restricts what is kept.
type Limits struct {
	// Lines and Bytes apply to each application.
	Lines, Bytes int
	// Applications includes removed ones.
	Applications int
}

// totalBytes limits the lines of all applications together.
const totalBytes = 12 << 20

// DefaultLimits suit a controller with a thousand applications.
func DefaultLimits() Limits { return Limits{Lines: 400, Bytes: 48 << 10, Applications: 2000} }

// Line is one log line.
type Line struct {
	// Number counts the lines of all applications.
	Number  uint64
	Time    time.Time
	Level   slog.Level
	Message string
	// Fields are the other attributes in their order, without the application.
	Fields []Field
}

// Field is one attribute of a line.
type Field struct{ Key, Value string }

func (l Line) size() int {
	n := len(l.Message) + 64
	for _, f := range l.Fields {
		n += len(f.Key) + len(f.Value) + 32
	}
	return n
}

// Journal keeps log lines. It is safe for concurrent use.
type Journal struct {
	limits Limits
	id     string

	mu      sync.Mutex
	number  uint64
	bytes   int
	all     map[string]*pages
	changed chan struct{} // closed when a line is added
}

// pages holds the lines of one application, newest last.
type pages struct {
	lines []Line
	bytes int
	// lost is the number of the last dropped line.
	lost uint64
}

// New returns an empty Journal. Zero Limits mean DefaultLimits.
func New(l Limits) *Journal {
	if l == (Limits{}) {
		l = DefaultLimits()
	}
	return &Journal{limits: l, id: rand.Text(), all: map[string]*pages{}, changed: make(chan struct{})}
}

// ID tells this journal from those of other processes, whose lines have the same numbers.
func (j *Journal) ID() string { return j.id }

// add stores a line.
func (j *Journal) add(name string, l Line) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.number++
	l.Number = j.number
	p, ok := j.all[name]
	if !ok {
		j.makeRoom()
		p = &pages{}
		j.all[name] = p
	}
	p.lines = append(p.lines, l)
	p.bytes += l.size()
	j.bytes += l.size()
	j.trim(p, j.limits.Bytes)
	if j.bytes > totalBytes {
		j.halveLargest()
	}
	close(j.changed)
	j.changed = make(chan struct{})
}

// trim drops the oldest lines beyond the limits. The last line always stays.
func (j *Journal) trim(p *pages, bytes int) {
	for len(p.lines) > 1 && (len(p.lines) > j.limits.Lines || p.bytes > bytes) {
		j.bytes -= p.lines[0].size()
		p.bytes -= p.lines[0].size()
		p.lost = p.lines[0].Number
		p.lines[0] = Line{} // releases the memory of its texts
		p.lines = p.lines[1:]
	}
}

// halveLargest frees memory where the most is used, so that quiet applications keep their lines.
func (j *Journal) halveLargest() {
	largest := &pages{}
	for _, p := range j.all {
		if p.bytes > largest.bytes && len(p.lines) > 1 {
			largest = p
		}
	}
	j.trim(largest, largest.bytes/2)
	largest.lines = slices.Clone(largest.lines)
}

// makeRoom drops the application whose last line is the oldest.
func (j *Journal) makeRoom() {
	for len(j.all) >= max(j.limits.Applications, 1) {
		oldest := ""
		last := uint64(0)
		for name, p := range j.all {
			n := p.lines[len(p.lines)-1].Number
			if oldest == "" || n < last {
				oldest = name
				last = n
			}
		}
		j.bytes -= j.all[oldest].bytes
		delete(j.all, oldest)
	}
}

// Query selects lines. The zero value selects all.
type Query struct {
	// After is the number of the last line that the reader has.
	After uint64
	// Since omits older lines.
	Since time.Time
	// Last returns only the newest lines, up to this number. 0 means no limit.
	Last int
}

// Page is the result of a query.
type Page struct {
	Lines []Line
	// Known reports whether the application has or had lines.
	Known bool
	// Next is the value of Query.After for the next page.
	Next uint64
	// Missed reports whether lines after Query.After were dropped.
	Missed bool
}

// Read returns the lines of an application.
func (j *Journal) Read(name string, q Query) Page {
	j.mu.Lock()
	defer j.mu.Unlock()
	page := Page{Next: max(q.After, j.number)}
	p, ok := j.all[name]
	if !ok {
		return page
	}
	page.Known = true
	page.Missed = p.lost > q.After
	for _, l := range p.lines {
		if l.Number > q.After && !l.Time.Before(q.Since) {
			page.Lines = append(page.Lines, l)
		}
	}
	if q.Last > 0 && len(page.Lines) > q.Last {
		page.Lines = page.Lines[len(page.Lines)-q.Last:]
	}
	return page
}

// Follow is like Read, but waits until there is a line or the context ends. The end of the
// context isn't an error.
func (j *Journal) Follow(ctx context.Context, name string, q Query) Page {
	for {
		j.mu.Lock()
		changed := j.changed
		j.mu.Unlock()
		page := j.Read(name, q)
		if len(page.Lines) > 0 {
			return page
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return page
		}
	}
}
