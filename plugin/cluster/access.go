package cluster

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Right is the permission for a request. An empty namespace or name stands for all.
type Right struct {
	Verb            string
	Resource        schema.GroupResource
	Namespace, Name string
}

// String returns a text such as "patch deployments.apps/web in namespace shop".
func (r Right) String() string {
	text := r.Verb + " " + r.Resource.String()
	if r.Name != "" {
		text += "/" + r.Name
	}
	if r.Namespace != "" {
		text += " in namespace " + r.Namespace
	}
	return text
}

// IsAllowed asks the server whether the user has a right, as `kubectl auth can-i` does.
func (c *Client) IsAllowed(ctx context.Context, right Right) (bool, error) {
	gv := schema.GroupVersion{Group: "authorization.k8s.io", Version: "v1"}
	m := Mapping{GVR: gv.WithResource("selfsubjectaccessreviews"), GVK: gv.WithKind("SelfSubjectAccessReview")}
	body := map[string]any{"apiVersion": gv.String(), "kind": m.GVK.Kind, "spec": map[string]any{"resourceAttributes": map[string]any{
		"verb": right.Verb, "group": right.Resource.Group, "resource": right.Resource.Resource, "namespace": right.Namespace, "name": right.Name,
	}}}
	r := c.newRequest(verbCreate, m, "", "", "")
	data, err := object.EncodeJSON(body)
	if err != nil {
		return false, r.fail(err)
	}
	c.write(r, m, body, data, WriteOptions{DryRun: true}) // nothing is stored, so it may be repeated
	r.contentType = mediaJSON
	answer, err := c.doObject(ctx, r, nil)
	if err != nil {
		return false, err
	}
	allowed, _, err := unstructured.NestedBool(answer.Object, "status", "allowed")
	return allowed, err
}
