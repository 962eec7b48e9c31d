package cluster

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

const (
	mediaJSON     = "application/json"
	mediaMetadata = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json"
)

// request describes one API request. It can be sent several times.
type request struct {
	verb        verb
	path        string
	query       url.Values
	accept      string
	contentType string
	body        []byte

	// These fields describe the object for errors.
	gk              schema.GroupKind
	version         string
	namespace, name string
	// dryRun marks requests that change nothing. They are cancelled immediately when
	// the context ends.
	dryRun bool
	// scrub removes secrets from the server's texts. It may be nil.
	scrub func(string) string
	// readBody reads the answer of each attempt. nil means io.ReadAll.
	readBody func(io.Reader) ([]byte, error)
}

func (r *request) writes() bool { return r.verb.writes() && !r.dryRun }

// fail wraps an error with the verb and the object of the request.
func (r *request) fail(err error) error {
	if r.gk == noGroupKind {
		return err
	}
	return &Error{Verb: r.verb.String(), GroupKind: r.gk, Namespace: r.namespace, Name: r.name, Err: err}
}

// newRequest creates a request for one object, or for a collection if name is empty.
func (c *Client) newRequest(v verb, m Mapping, namespace, name, subresource string) *request {
	if !m.Namespaced {
		namespace = ""
	}
	return &request{
		verb:      v,
		path:      resourcePath(m, namespace, name, subresource),
		query:     url.Values{},
		accept:    mediaJSON,
		gk:        m.GVK.GroupKind(),
		version:   m.GVK.Version,
		namespace: namespace,
		name:      name,
	}
}

// resourcePath returns the path of an object or collection on the server, without the
// prefix of the server's address.
func resourcePath(m Mapping, namespace, name, subresource string) string {
	parts := []string{"/apis", m.GVR.Group, m.GVR.Version}
	if m.GVR.Group == "" {
		parts = []string{"/api", m.GVR.Version}
	}
	if namespace != "" {
		parts = append(parts, "namespaces", namespace)
	}
	parts = append(parts, m.GVR.Resource)
	if name != "" {
		parts = append(parts, name)
	}
	if subresource != "" {
		parts = append(parts, subresource)
	}
	return strings.Join(parts, "/")
}

// validTarget refuses an object without a name or namespace, and names that would
// change the path, such as ".." and "a/b".
func validTarget(m Mapping, namespace, name string) error {
	if name == "" {
		return fmt.Errorf("the object has no name")
	}
	if m.Namespaced && namespace == "" {
		return fmt.Errorf("%s is namespaced, but no namespace was given", m.GVK.Kind)
	}
	if err := validSegment(namespace); err != nil {
		return err
	}
	return validSegment(name)
}

// validSegment applies the API server's rule for names in a path.
func validSegment(part string) error {
	if part == "." || part == ".." || strings.ContainsAny(part, "/%") {
		return fmt.Errorf("%q can't be part of a request path", part)
	}
	return nil
}

// httpRequest creates the HTTP request for one attempt.
func (c *Client) httpRequest(ctx context.Context, r *request) (*http.Request, error) {
	u := *c.base
	u.Path = path.Join(c.base.Path, r.path)
	u.RawPath = ""
	u.RawQuery = r.query.Encode()
	req, err := http.NewRequestWithContext(withScrub(ctx, r.scrub), r.verb.method(), u.String(), bytes.NewReader(r.body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Accept", r.accept)
	if r.contentType != "" {
		req.Header.Set("Content-Type", r.contentType)
	}
	return req, nil
}
