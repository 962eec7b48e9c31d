package cluster

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

const (
	mediaEncodedList = "application/vnd.kubernetes.protobuf,application/json"
	// metadataTag and contentTag begin the first two fields of a protobuf list, and of its envelope.
	metadataTag = 0x0a
	contentTag  = 0x12
	// maxFieldBytes is far above the size that a server stores.
	maxFieldBytes = 64 << 20
)

// Encoded is a listed Pod or event. Searching it is many times cheaper than decoding it.
type Encoded struct {
	protobuf []byte
	// decoded is set instead if the server has sent JSON.
	decoded *unstructured.Unstructured
}

// ListEncoded lists Pods or events, for a caller that needs few of them and has no selector for those. It doesn't
// support MetadataOnly.
func (c *Client) ListEncoded(ctx context.Context, m Mapping, o ListOptions) ([]Encoded, error) {
	o.keepsEncoded = true
	all, err := c.Collect(ctx, m, o)
	for _, u := range all.Items {
		all.encoded = append(all.encoded, Encoded{decoded: u})
	}
	return all.encoded, err
}

// Decode returns the object as List does, but without fields that are newer than our libraries.
func (e Encoded) Decode(m Mapping) (*unstructured.Unstructured, error) {
	if e.decoded != nil {
		return e.decoded, nil
	}
	var typed interface{ Unmarshal(data []byte) error } = &corev1.Pod{}
	if m.GVK.GroupKind() == kinds.Event {
		typed = &corev1.Event{}
	}
	if err := typed.Unmarshal(e.protobuf); err != nil {
		return nil, fmt.Errorf("decode a listed %s: %w", m.GVK.Kind, err)
	}
	body, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
	if err != nil {
		return nil, fmt.Errorf("decode a listed %s: %w", m.GVK.Kind, err)
	}
	return withKind(body, m), nil
}

// MayMention is false if no text of the object equals a word. The field with its namespace doesn't count.
func (e Encoded) MayMention(word, namespace string) bool {
	text := append(binary.AppendUvarint(nil, uint64(len(word))), word...)
	count := bytes.Count(e.protobuf, text)
	if word == namespace {
		count--
	}
	return count > 0 || e.decoded != nil
}

// pageSplitter cuts a protobuf list into its objects while it arrives. That saves two copies of the page.
type pageSplitter struct {
	// page is nil if the server has sent JSON.
	page *listPage
}

// read only returns a page that isn't protobuf. It forgets an earlier attempt.
func (s *pageSplitter) read(body io.Reader) ([]byte, error) {
	s.page = nil
	mark, err := io.ReadAll(io.LimitReader(body, int64(len(protobufMark))))
	if err != nil {
		return nil, err
	}
	if !isProtobuf(mark) {
		return io.ReadAll(io.MultiReader(bytes.NewReader(mark), body))
	}
	return nil, readFields(body, func(tag uint64, field *io.LimitedReader) error {
		if tag != contentTag {
			_, err := io.Copy(io.Discard, field)
			return err
		}
		s.page = &listPage{}
		return readFields(field, s.addField)
	})
}

func (s *pageSplitter) addField(tag uint64, field *io.LimitedReader) error {
	data := make([]byte, min(field.N, maxFieldBytes))
	if _, err := io.ReadFull(field, data); err != nil {
		return err
	}
	switch tag {
	case contentTag:
		s.page.encoded = append(s.page.encoded, Encoded{protobuf: data})
	case metadataTag:
		var meta metav1.ListMeta
		if err := meta.Unmarshal(data); err != nil {
			return err
		}
		s.page.Metadata.Continue = meta.Continue
	}
	return nil
}

// readFields reads a protobuf message whose fields all have a length. visit must read each field completely.
func readFields(message io.Reader, visit func(tag uint64, field *io.LimitedReader) error) error {
	buffered := bufio.NewReader(message)
	for {
		tag, err := binary.ReadUvarint(buffered)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		size, err := binary.ReadUvarint(buffered)
		if err != nil {
			return err
		}
		field := &io.LimitedReader{R: buffered, N: int64(min(size, math.MaxInt64))}
		if err := visit(tag, field); err != nil {
			return err
		}
		if field.N > 0 {
			return io.ErrUnexpectedEOF
		}
	}
}
