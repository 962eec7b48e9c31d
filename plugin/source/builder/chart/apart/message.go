package apart

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"

	"github.com/fxamacker/cbor/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// order is the message that requests a rendering.
type order struct {
	Files   []chart.File
	Request chart.Request // without Lookup
	// Asks is set if the caller answers lookups.
	Asks bool
}

// reply is a message of the child. Exactly one of Question, Result and Failure is set.
type reply struct {
	Question *chart.Lookup
	Result   *chart.Result
	Failure  *failure
	// Last is sent with a result or a failure. It announces that the child exits.
	Last bool
}

// answer is the caller's reply to a lookup.
type answer struct {
	Object map[string]any
	Error  string
}

// failure is the error of a rendering. It keeps the error types that callers inspect.
type failure struct {
	Text     string
	Template *chart.TemplateError
	Output   *chart.OutputError
	Values   *yamlio.Error
}

func failureOf(err error) *failure {
	f := &failure{Text: err.Error()}
	errors.As(err, &f.Template)
	errors.As(err, &f.Output)
	errors.As(err, &f.Values)
	return f
}

// Error returns the error text of the child.
func (f *failure) Error() string { return f.Text }

// Unwrap returns the typed error, if there is one.
func (f *failure) Unwrap() error {
	switch {
	case f.Template != nil:
		return f.Template
	case f.Output != nil:
		return f.Output
	case f.Values != nil:
		return f.Values
	}
	return nil
}

const (
	// headerSize is the size of the length in front of each message, in bytes.
	headerSize = 8
	// numberTag marks a json.Number, so that it isn't read as text. RFC 8949 leaves
	// this number free for applications.
	numberTag = 80001
	// maxElements is the limit for lists and maps. The limit on the size of a message
	// takes effect earlier.
	maxElements = 1<<31 - 1
	// deepest is the limit on the nesting of a value.
	deepest = 10_000
)

// format encodes and decodes messages. Values keep their types: CBOR distinguishes 1
// from 1.0, and an empty list from a missing one.
type format struct {
	encode cbor.EncMode
	decode cbor.DecMode
}

func newFormat() (*format, error) {
	tags := cbor.NewTagSet()
	required := cbor.TagOptions{EncTag: cbor.EncTagRequired, DecTag: cbor.DecTagRequired}
	if err := tags.Add(required, reflect.TypeFor[json.Number](), numberTag); err != nil {
		return nil, fmt.Errorf("messages: %w", err)
	}
	encode, err := cbor.EncOptions{}.EncModeWithTags(tags)
	if err != nil {
		return nil, fmt.Errorf("messages: %w", err)
	}
	options := cbor.DecOptions{
		DefaultMapType:   reflect.TypeFor[map[string]any](),
		IntDec:           cbor.IntDecConvertSignedOrFail,
		UTF8:             cbor.UTF8DecodeInvalid,
		MaxNestedLevels:  deepest,
		MaxArrayElements: maxElements,
		MaxMapPairs:      maxElements,
	}
	decode, err := options.DecModeWithTags(tags)
	if err != nil {
		return nil, fmt.Errorf("messages: %w", err)
	}
	return &format{encode, decode}, nil
}

func (f *format) write(to io.Writer, message any) error {
	data, err := f.encode.Marshal(message)
	if err != nil {
		return fmt.Errorf("write a message: %w", err)
	}
	header := binary.BigEndian.AppendUint64(make([]byte, 0, headerSize), uint64(len(data)))
	if _, err := to.Write(header); err != nil {
		return err
	}
	_, err = to.Write(data)
	return err
}

// read receives one message of at most maxBytes. With maxBytes 0 there is no limit.
func (f *format) read(from io.Reader, maxBytes int64, into any) error {
	data, err := readFrame(from, maxBytes)
	if err != nil {
		return err
	}
	return f.decodeMessage(data, into)
}

func (f *format) decodeMessage(data []byte, into any) error {
	if err := f.decode.Unmarshal(data, into); err != nil {
		return fmt.Errorf("read a message: %w", err)
	}
	return nil
}

// largeError reports a message that exceeds the size limit.
type largeError struct{ size uint64 }

func (e *largeError) Error() string { return fmt.Sprintf("a message has %d bytes", e.size) }

func readFrame(from io.Reader, maxBytes int64) ([]byte, error) {
	var header [headerSize]byte
	if _, err := io.ReadFull(from, header[:]); err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint64(header[:])
	if maxBytes > 0 && size > uint64(maxBytes) {
		return nil, &largeError{size}
	}
	data := make([]byte, size)
	_, err := io.ReadFull(from, data)
	return data, err
}
