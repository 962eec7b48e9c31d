package cluster

import (
	"context"
	"io"
	"net/url"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// LogOptions select a part of a container's log.
type LogOptions struct {
	Follow, Previous bool
	// Since is the time of the first line, rounded down to the second. It may be zero.
	Since time.Time
	// Tail is the number of last lines. A negative value selects all.
	Tail int64
}

// OpenLog opens a container's log. Each line begins with its time in RFC 3339 format and a space. The
// text isn't masked, so only package podlog may call it. The request timeout only applies to opening the log.
func (c *Client) OpenLog(ctx context.Context, namespace, pod, container string, o LogOptions) (io.ReadCloser, error) {
	r := c.newRequest(verbGet, podMapping(), namespace, pod, "log")
	if err := validTarget(podMapping(), namespace, pod); err != nil {
		return nil, r.fail(err)
	}
	r.accept = "text/plain, */*"
	r.query = o.query(container)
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

func podMapping() Mapping {
	return Mapping{
		GVR:        schema.GroupVersionResource{Version: "v1", Resource: "pods"},
		GVK:        schema.GroupVersionKind{Version: "v1", Kind: "Pod"},
		Namespaced: true,
	}
}
