package cluster

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// WriteOptions are the options of a create, update or patch.
type WriteOptions struct {
	// DryRun returns the resulting object without changing the cluster.
	DryRun bool
	// Manager is the field manager that owns the fields. The default is the client's
	// field manager.
	Manager string
	// Validation is Strict, Warn or Ignore. If it is empty, the server uses its
	// default, which is Warn.
	Validation string
	// Subresource is "status" or "scale". If it is empty, the object itself is written.
	Subresource string
	// MetadataOnly asks the server to answer with only the metadata of the written object.
	MetadataOnly bool
}

// Create creates an object. If it exists already, apierrors.IsAlreadyExists recognises the error.
// After a lost connection Create succeeds if the object exists with the desired content.
func (c *Client) Create(
	ctx context.Context, m Mapping, body map[string]any, o WriteOptions,
) (*unstructured.Unstructured, error) {
	return c.writeBody(ctx, verbCreate, m, body, o)
}

// Update replaces an object. If the body has a metadata.resourceVersion and the object has changed
// since, the error is a conflict.
func (c *Client) Update(
	ctx context.Context, m Mapping, body map[string]any, o WriteOptions,
) (*unstructured.Unstructured, error) {
	return c.writeBody(ctx, verbUpdate, m, body, o)
}

func (c *Client) writeBody(
	ctx context.Context, v verb, m Mapping, body map[string]any, o WriteOptions,
) (*unstructured.Unstructured, error) {
	target := unstructured.Unstructured{Object: body}
	namespace := target.GetNamespace()
	name := target.GetName()
	r := c.newRequest(v, m, namespace, name, o.Subresource)
	if err := validTarget(m, namespace, name); err != nil {
		return nil, r.fail(err)
	}
	if v == verbCreate {
		r.path = resourcePath(m, r.namespace, "", "")
	}
	data, err := object.EncodeJSON(body)
	if err != nil {
		return nil, r.fail(err)
	}
	c.write(r, m, body, data, o)
	r.contentType = mediaJSON
	return c.doObject(ctx, r, c.settleBody(m, r, body))
}

// write sets the options of a write on its request.
func (c *Client) write(r *request, m Mapping, body map[string]any, data []byte, o WriteOptions) {
	r.body = data
	r.dryRun = o.DryRun
	r.scrub = c.scrubFor(m, body)
	manager := c.manager(o.Manager)
	if manager != "" {
		r.query.Set("fieldManager", manager)
	}
	if o.DryRun {
		r.query.Set("dryRun", "All")
	}
	if o.MetadataOnly {
		r.accept = mediaMetadata
	}
	if o.Validation != "" {
		r.query.Set("fieldValidation", o.Validation)
	}
}
