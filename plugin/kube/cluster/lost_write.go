package cluster

import (
	"context"
	"encoding/json"
	"maps"
	"reflect"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// lostWriteCheck checks whether the server performed a write whose response was lost and whose repetition
// was refused. If it did, it returns the missing response.
type lostWriteCheck = func(ctx context.Context, refusalErr error) ([]byte, bool)

// settleBody returns a check of whether the write would still change the
// object. It reads the object and sends the same write as a dry-run, without the
// resourceVersion that was refused. If the dry-run changes nothing, the write has
// succeeded.
func (c *Client) settleBody(m Mapping, r *request, body map[string]any) lostWriteCheck {
	if r.dryRun || body == nil {
		return nil
	}
	return func(ctx context.Context, _ error) ([]byte, bool) {
		live, err := c.Get(ctx, m, r.namespace, r.name)
		if err != nil {
			return nil, false
		}
		again, err := c.dryRunRequest(m, r, body, live)
		if err != nil {
			return nil, false
		}
		would, err := c.doObject(ctx, again, nil)
		if err != nil || !sameContent(live, would) {
			return nil, false
		}
		answer, err := json.Marshal(live.Object)
		return answer, err == nil
	}
}

// dryRunRequest returns the request for a dry-run of a write on the current object. A create
// becomes an update.
func (c *Client) dryRunRequest(
	m Mapping, r *request, body map[string]any, live *unstructured.Unstructured,
) (*request, error) {
	version := ""
	if r.verb == verbCreate || r.verb == verbUpdate {
		version = live.GetResourceVersion()
	}
	data, err := encodeYAML(withVersion(body, version))
	if err != nil {
		return nil, err
	}
	again := *r
	again.body = data
	again.dryRun = true
	again.accept = mediaJSON
	again.query = maps.Clone(r.query)
	again.query.Set("dryRun", "All")
	if r.verb == verbCreate {
		again.verb = verbUpdate
		again.path = resourcePath(m, r.namespace, r.name, "")
	}
	return &again, nil
}

// withVersion returns a copy of body with another resourceVersion, or without one if
// version is "".
func withVersion(body map[string]any, version string) map[string]any {
	body = maps.Clone(body)
	metadata, _ := body["metadata"].(map[string]any)
	metadata = maps.Clone(metadata)
	if metadata == nil {
		metadata = map[string]any{}
	}
	delete(metadata, "resourceVersion")
	if version != "" {
		metadata["resourceVersion"] = version
	}
	body["metadata"] = metadata
	return body
}

// sameContent compares two objects without the metadata that every write changes.
func sameContent(a, b *unstructured.Unstructured) bool {
	return reflect.DeepEqual(withoutBookkeeping(a), withoutBookkeeping(b))
}

func withoutBookkeeping(o *unstructured.Unstructured) map[string]any {
	o = o.DeepCopy()
	o.SetManagedFields(nil)
	o.SetResourceVersion("")
	o.SetGeneration(0)
	return o.Object
}
