package trace

import (
	"time"

	"google.golang.org/protobuf/encoding/protowire"
)

// Field numbers in OpenTelemetry's messages (opentelemetry/proto, v1).
const (
	requestResourceSpans = 1 // ExportTraceServiceRequest

	resourceSpansResource = 1
	resourceSpansScopes   = 2
	resourceAttributes    = 1
	scopeSpansScope       = 1
	scopeSpansSpans       = 2
	scopeName             = 1
	scopeVersion          = 2

	spanTraceID    = 1
	spanID         = 2
	spanParentID   = 4
	spanName       = 5
	spanKind       = 6
	spanStart      = 7
	spanEnd        = 8
	spanAttributes = 9
	spanEvents     = 11
	spanStatus     = 15

	eventTime       = 1
	eventName       = 2
	eventAttributes = 3

	statusMessage = 2
	statusCode    = 3

	pairKey     = 1
	pairValue   = 2
	valueString = 1
	valueBool   = 2
	valueInt    = 3
)

// Values of enumerations in these messages.
const (
	kindInternal = 1
	statusError  = 2
)

// These names are the same as in the original tool.
const (
	serviceName = "tazuna"
	scopeOfRuns = "tazuna/runner"
)

// encode returns the message of an export request. version is the version of this program.
func (r *Recorder) encode(version string) []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	resource := appendAttributes(nil, resourceAttributes, []Attribute{{"service.name", serviceName}, {"service.version", version}})
	if r.dropped > 0 {
		resource = appendAttributes(resource, resourceAttributes, []Attribute{{"tazuna.spans.dropped", r.dropped}})
	}
	scope := appendText(appendText(nil, scopeName, scopeOfRuns), scopeVersion, version)
	scoped := appendBytes(nil, scopeSpansScope, scope)
	for _, s := range r.spans {
		scoped = appendBytes(scoped, scopeSpansSpans, s.encode(r.trace))
	}
	group := appendBytes(appendBytes(nil, resourceSpansResource, resource), resourceSpansScopes, scoped)
	return appendBytes(nil, requestResourceSpans, group)
}

func (s *Span) encode(trace [16]byte) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := appendBytes(nil, spanTraceID, trace[:])
	out = appendBytes(out, spanID, s.id[:])
	if s.parent != ([8]byte{}) {
		out = appendBytes(out, spanParentID, s.parent[:])
	}
	out = appendText(out, spanName, s.name)
	out = appendNumber(out, spanKind, kindInternal)
	out = appendTime(appendTime(out, spanStart, s.start), spanEnd, s.end)
	out = appendAttributes(out, spanAttributes, s.attributes)
	if s.failure == "" {
		return out
	}
	event := appendText(appendTime(nil, eventTime, s.end), eventName, "exception")
	event = appendAttributes(event, eventAttributes, []Attribute{{"exception.message", s.failure}})
	out = appendBytes(out, spanEvents, event)
	return appendBytes(out, spanStatus, appendNumber(appendText(nil, statusMessage, s.failure), statusCode, statusError))
}

func appendAttributes(out []byte, field protowire.Number, all []Attribute) []byte {
	for _, a := range all {
		var value []byte
		switch v := a.Value.(type) {
		case string:
			value = appendText(nil, valueString, v)
		case bool:
			value = appendNumber(nil, valueBool, protowire.EncodeBool(v))
		case int:
			value = appendNumber(nil, valueInt, uint64(v)) //nolint:gosec // the format encodes negative numbers as two's complement
		}
		out = appendBytes(out, field, appendBytes(appendText(nil, pairKey, a.Key), pairValue, value))
	}
	return out
}

func appendBytes(out []byte, field protowire.Number, value []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(out, field, protowire.BytesType), value)
}

func appendText(out []byte, field protowire.Number, value string) []byte {
	return protowire.AppendString(protowire.AppendTag(out, field, protowire.BytesType), value)
}

func appendNumber(out []byte, field protowire.Number, value uint64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(out, field, protowire.VarintType), value)
}

func appendTime(out []byte, field protowire.Number, at time.Time) []byte {
	return protowire.AppendFixed64(protowire.AppendTag(out, field, protowire.Fixed64Type), uint64(at.UnixNano())) //nolint:gosec // after 1970
}
