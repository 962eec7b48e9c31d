package journal

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"
	"time"
	"unicode/utf8"
)

// Attributes that name the application of a record.
const (
	applicationKey = "application"
	queueKey       = "queue"
)

// maxValueBytes limits one value of a stored line, in bytes. Otherwise an error that quotes
// a whole manifest could push out all earlier lines.
const maxValueBytes = 8 << 10

// Handler returns a handler that stores the records of applications and passes all records
// to next.
func (j *Journal) Handler(next slog.Handler) slog.Handler { return &handler{journal: j, next: next} }

// handler holds the attributes and groups set so far.
type handler struct {
	journal *Journal
	next    slog.Handler
	prefix  string // the open groups, each followed by a dot
	fields  []Field
}

// Enabled reports whether a level is stored or written.
func (h *handler) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= slog.LevelInfo || h.next.Enabled(ctx, level)
}

// Handle stores a record and passes it on.
func (h *handler) Handle(ctx context.Context, r slog.Record) error {
	line := Line{Time: r.Time, Level: r.Level, Message: truncate(r.Message), Fields: slices.Clone(h.fields)}
	r.Attrs(func(a slog.Attr) bool {
		line.Fields = appendAttr(line.Fields, h.prefix, a)
		return true
	})
	name := nameIn(line.Fields)
	if name != "" && ctx.Value(skipKey{}) == nil {
		line.Fields = slices.DeleteFunc(line.Fields, func(f Field) bool { return f.Key == applicationKey })
		h.journal.add(name, line)
	}
	if !h.next.Enabled(ctx, r.Level) {
		return nil
	}
	return h.next.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (h *handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	with := &handler{
		journal: h.journal,
		next:    h.next.WithAttrs(attrs),
		prefix:  h.prefix,
		fields:  slices.Clone(h.fields),
	}
	for _, a := range attrs {
		with.fields = appendAttr(with.fields, h.prefix, a)
	}
	return with
}

// WithGroup implements slog.Handler.
func (h *handler) WithGroup(name string) slog.Handler {
	if name == "" {
		return h
	}
	return &handler{journal: h.journal, next: h.next.WithGroup(name), prefix: h.prefix + name + ".", fields: h.fields}
}

// appendAttr flattens an attribute into fields.
func appendAttr(fields []Field, prefix string, a slog.Attr) []Field {
	value := a.Value.Resolve()
	if value.Kind() != slog.KindGroup {
		if a.Equal(slog.Attr{}) {
			return fields
		}
		return append(fields, Field{prefix + a.Key, truncate(value.String())})
	}
	if a.Key != "" {
		prefix += a.Key + "."
	}
	for _, inner := range value.Group() {
		fields = appendAttr(fields, prefix, inner)
	}
	return fields
}

func truncate(text string) string {
	if len(text) <= maxValueBytes {
		return text
	}
	cut := maxValueBytes
	for cut > 0 && !utf8.RuneStart(text[cut]) {
		cut--
	}
	return text[:cut] + "…"
}

// nameIn returns the application of a line, or "".
func nameIn(fields []Field) string {
	for _, key := range []string{applicationKey, queueKey} {
		for _, f := range fields {
			if f.Key == key && f.Value != "" {
				name, _, _ := strings.Cut(f.Value, "/")
				return name
			}
		}
	}
	return ""
}

type skipKey struct{}

// Skip returns a context for records that belong in the log, but not in the journal.
func Skip(ctx context.Context) context.Context { return context.WithValue(ctx, skipKey{}, true) }

// Note stores a line that belongs in the journal, but not in the log. pairs are keys and values.
// A nil Journal drops it.
func (j *Journal) Note(name string, at time.Time, message string, pairs ...string) {
	if j == nil {
		return
	}
	line := Line{Time: at, Message: truncate(message)}
	for pair := range slices.Chunk(pairs, 2) {
		line.Fields = append(line.Fields, Field{pair[0], strings.Clone(truncate(pair[1]))})
	}
	j.add(name, line)
}

// Scrub masks the fields of an application's lines since a time again.
func (j *Journal) Scrub(name string, since time.Time, scrub func(string) string) {
	if j == nil {
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	for i, l := range cmp.Or(j.all[name], &pages{}).lines {
		if l.Time.Before(since) {
			continue
		}
		p := j.all[name]
		fields := slices.Clone(l.Fields)
		for n := range fields {
			fields[n].Value = scrub(fields[n].Value)
		}
		p.lines[i].Fields = fields
		grown := p.lines[i].size() - l.size()
		p.bytes += grown
		j.bytes += grown
	}
}
