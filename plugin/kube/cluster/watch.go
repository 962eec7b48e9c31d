package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/watch"
)

// Watch opens a single watch of the selected objects. Most callers should use Follow
// instead. The watch starts at o.ResourceVersion. If that is empty, it begins with all
// existing objects.
//
// Events contain an *unstructured.Unstructured, or a *metav1.Status for errors.
// Bookmarks only have a resourceVersion. The channel is closed when the server or the
// network ends the watch. The request timeout only applies to opening the watch.
func (c *Client) Watch(ctx context.Context, m Mapping, namespace string, o ListOptions) (watch.Interface, error) {
	o.Namespace = namespace
	r := c.listRequest(verbWatch, m, o)
	if err := validSegment(namespace); err != nil {
		return nil, r.fail(err)
	}
	r.query.Set("watch", "true")
	if o.ResourceVersion != "" {
		r.query.Set("resourceVersion", o.ResourceVersion)
	}
	// Only a watch that continues needs bookmarks. A server with an old etcd refuses any other that asks for them.
	if o.ResourceVersion != "" && o.ResourceVersion != "0" {
		r.query.Set("allowWatchBookmarks", "true")
	}
	body, err := c.openStream(ctx, r)
	if err != nil {
		return nil, err
	}
	stream := &watchStream{mapping: m, metadataOnly: o.MetadataOnly, body: body, decoder: json.NewDecoder(body)}
	return watch.NewStreamWatcher(stream, apierrors.NewClientErrorReporter(http.StatusInternalServerError, "watch", "ClientWatchDecoding")), nil
}

type watchStream struct {
	mapping      Mapping
	metadataOnly bool
	body         io.Closer
	decoder      *json.Decoder
}

// Decode reads the next event. It returns io.EOF at the end of the watch.
func (s *watchStream) Decode() (watch.EventType, runtime.Object, error) {
	var event struct {
		Type   watch.EventType `json:"type"`
		Object json.RawMessage `json:"object"`
	}
	if err := s.decoder.Decode(&event); err != nil {
		return "", nil, err
	}
	if event.Type == watch.Error {
		status := &metav1.Status{}
		if err := json.Unmarshal(event.Object, status); err != nil {
			return "", nil, fmt.Errorf("decode the error of a watch: %w", err)
		}
		return event.Type, status, nil
	}
	var content map[string]any
	if err := utiljson.Unmarshal(event.Object, &content); err != nil {
		return "", nil, fmt.Errorf("decode a watch event: %w", err)
	}
	if content == nil {
		return "", nil, fmt.Errorf("decode a watch event: %s without an object", event.Type)
	}
	o := withKind(content, s.mapping)
	if s.metadataOnly {
		onlyMetadata(o)
	}
	return event.Type, o, nil
}

// Close ends the request.
func (s *watchStream) Close() { drop(s.body) }
