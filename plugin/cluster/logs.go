package cluster

import (
	"context"
	"io"
	"net/url"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// maxLogBytes limits how much of a log is read, because a line can have any length.
const maxLogBytes = 64 << 10

// Logs returns the last lines of a container's log. If previous is set, it reads the
// log of the previous instance of the container. The text isn't masked.
func (c *Client) Logs(ctx context.Context, namespace, pod, container string, previous bool, lines int64) ([]string, error) {
	query := url.Values{"container": {container}, "tailLines": {strconv.FormatInt(lines, 10)}, "limitBytes": {strconv.Itoa(maxLogBytes)}}
	if previous {
		query.Set("previous", "true")
	}
	body, err := c.readLog(ctx, namespace, pod, query)
	if err != nil {
		return nil, err
	}
	text := strings.TrimRight(string(body), "\n")
	if text == "" {
		return nil, nil
	}
	return strings.Split(text, "\n"), nil
}

// LogSince returns a container's log from the second of a time on, or all of it if the time is
// zero. Each line begins with its time in RFC 3339 format and a space. The text isn't masked.
func (c *Client) LogSince(ctx context.Context, namespace, pod, container string, since time.Time) ([]byte, error) {
	return c.readLog(ctx, namespace, pod, LogOptions{Since: since, Tail: -1}.query(container))
}

// LogOptions select a part of a container's log.
type LogOptions struct {
	Follow, Previous bool
	// Since is the time of the first line, rounded down to the second. It may be zero.
	Since time.Time
	// Tail is the number of last lines. A negative value selects all.
	Tail int64
}

// OpenLog opens a container's log. Each line begins with its time, as for LogSince. The text isn't
// masked. The request timeout only applies to opening the log.
func (c *Client) OpenLog(ctx context.Context, namespace, pod, container string, o LogOptions) (io.ReadCloser, error) {
	r, err := c.logRequest(namespace, pod, o.query(container))
	if err != nil {
		return nil, err
	}
	return c.openStream(ctx, r)
}

func (o LogOptions) query(container string) url.Values {
	query := url.Values{"container": {container}, "timestamps": {"true"}}
	if o.Follow {
		query.Set("follow", "true")
	}
	if o.Previous {
		query.Set("previous", "true")
	}
	if !o.Since.IsZero() {
		query.Set("sinceTime", o.Since.UTC().Format(time.RFC3339))
	}
	if o.Tail >= 0 {
		query.Set("tailLines", strconv.FormatInt(o.Tail, 10))
	}
	return query
}

func (c *Client) readLog(ctx context.Context, namespace, pod string, query url.Values) ([]byte, error) {
	r, err := c.logRequest(namespace, pod, query)
	if err != nil {
		return nil, err
	}
	return c.do(ctx, r, nil)
}

func (c *Client) logRequest(namespace, pod string, query url.Values) (*request, error) {
	r := c.newRequest(verbGet, podMapping(), namespace, pod, "log")
	if err := validTarget(podMapping(), namespace, pod); err != nil {
		return nil, r.fail(err)
	}
	r.accept, r.query = "text/plain, */*", query
	return r, nil
}

func podMapping() Mapping {
	return Mapping{
		GVR: schema.GroupVersionResource{Version: "v1", Resource: "pods"},
		GVK: schema.GroupVersionKind{Version: "v1", Kind: "Pod"}, Namespaced: true,
	}
}
