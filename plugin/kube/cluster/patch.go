package cluster

import (
	"context"
	"encoding/json"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
)

// Patch sends a JSON, merge or strategic merge patch unchanged.
//
// After a lost connection, merge patches are repeated, and also JSON patches that test or set
// metadata.resourceVersion. Other JSON patches could have their effect twice, so they fail with an
// *ErrOutcomeUnknown instead. If the server refuses the repetition of a JSON patch, Patch returns
// that error. The caller then has to read the object to check whether the first attempt succeeded.
func (c *Client) Patch(
	ctx context.Context, m Mapping, namespace, name string, kind types.PatchType, data []byte, o WriteOptions,
) (*unstructured.Unstructured, error) {
	v := verbPatch
	if kind == types.JSONPatchType && !bindsVersion(data) {
		v = verbPatchOnce
	}
	r := c.newRequest(v, m, namespace, name, o.Subresource)
	if err := validTarget(m, namespace, name); err != nil {
		return nil, r.fail(err)
	}
	body := patchBody(kind, data)
	c.write(r, m, body, data, o)
	r.contentType = string(kind)
	if kind == types.JSONPatchType {
		return c.doObject(ctx, r, nil)
	}
	return c.doObject(ctx, r, c.settleBody(m, r, body))
}

// bindsVersion reports whether a JSON patch tests or sets the resourceVersion. It is then
// only valid for one version of the object, and can't succeed twice.
func bindsVersion(data []byte) bool {
	var ops []struct {
		Op   string `json:"op"`
		Path string `json:"path"`
	}
	if json.Unmarshal(data, &ops) != nil {
		return false
	}
	for _, op := range ops {
		if (op.Op == "test" || op.Op == "replace") && op.Path == "/metadata/resourceVersion" {
			return true
		}
	}
	return false
}
