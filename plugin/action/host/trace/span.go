package trace

import (
	"context"
	"crypto/rand"
	"sync"
	"time"
)

// Attribute is a fact about a span. Value is a string, a bool or an int.
type Attribute struct {
	Key   string
	Value any
}

// maxSpans limits the number of spans, since a file may have thousands of manifests.
const maxSpans = 2000

// Recorder stores the spans of a run. It is safe for concurrent use.
type Recorder struct {
	now   func() time.Time
	scrub func(string) string
	trace [16]byte

	mu      sync.Mutex
	spans   []*Span
	dropped int
}

// NewRecorder starts a trace. now returns the time for its spans. scrub hides the secrets in the
// texts of failures.
func NewRecorder(now func() time.Time, scrub func(string) string) *Recorder {
	r := &Recorder{now: now, scrub: scrub}
	_, _ = rand.Read(r.trace[:]) // never fails
	return r
}

// Span is a part of a run. A nil Span is valid and ignores all calls.
type Span struct {
	recorder *Recorder
	name     string
	id       [8]byte
	parent   [8]byte // zero for the outermost span
	start    time.Time

	mu         sync.Mutex
	end        time.Time
	attributes []Attribute
	failure    string
}

type (
	recorderKey struct{}
	spanKey     struct{}
)

// With returns a context whose spans are stored in the recorder.
func With(ctx context.Context, r *Recorder) context.Context {
	return context.WithValue(ctx, recorderKey{}, r)
}

// Start starts a child of the context's span. It returns the span and a context for its own
// children. Without a recorder, it returns the same context and a nil Span.
func Start(ctx context.Context, name string, attributes ...Attribute) (context.Context, *Span) {
	r, _ := ctx.Value(recorderKey{}).(*Recorder)
	if r == nil {
		return ctx, nil
	}
	s := &Span{recorder: r, name: name, start: r.now(), attributes: attributes}
	_, _ = rand.Read(s.id[:])
	parent, _ := ctx.Value(spanKey{}).(*Span)
	if parent != nil {
		s.parent = parent.id
	}
	return context.WithValue(ctx, spanKey{}, s), s
}

// Current returns the span of a context, or nil if the context has no span.
func Current(ctx context.Context) *Span {
	s, _ := ctx.Value(spanKey{}).(*Span)
	return s
}

// Set adds attributes.
func (s *Span) Set(attributes ...Attribute) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.attributes = append(s.attributes, attributes...)
}

// End ends a span. err is the failure, if any. Further calls have no effect.
func (s *Span) End(err error) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.end.IsZero() {
		return
	}
	s.end = s.recorder.now()
	if err != nil {
		s.failure = s.recorder.scrub(err.Error())
	}
	s.recorder.keep(s)
}

func (r *Recorder) keep(s *Span) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.spans) >= maxSpans && s.parent != ([8]byte{}) {
		r.dropped++
		return
	}
	r.spans = append(r.spans, s)
}
