package cluster

import (
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Permission allows one verb on a resource. An empty namespace or name stands for all.
type Permission struct {
	Verb            string
	Resource        schema.GroupResource
	Namespace, Name string
}

// String returns a text such as "patch deployments.apps/web in namespace shop".
func (r Permission) String() string {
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
func (c *Client) IsAllowed(ctx context.Context, right Permission) (bool, error) {
	answer, err := c.review(ctx, "authorization.k8s.io", "SelfSubjectAccessReview", map[string]any{"spec": map[string]any{"resourceAttributes": map[string]any{
		"verb": right.Verb, "group": right.Resource.Group, "resource": right.Resource.Resource, "namespace": right.Namespace, "name": right.Name,
	}}})
	if err != nil {
		return false, err
	}
	allowed, _, err := unstructured.NestedBool(answer.Object, "status", "allowed")
	return allowed, err
}

// User is the identity with which the server knows the client.
type User struct {
	Name   string
	Groups []string
}

// WhoAmI asks the server for the user, as `kubectl auth whoami` does.
func (c *Client) WhoAmI(ctx context.Context) (user User, _ error) {
	answer, err := c.review(ctx, "authentication.k8s.io", "SelfSubjectReview", map[string]any{})
	if err != nil {
		return user, err
	}
	user.Name, _, err = unstructured.NestedString(answer.Object, "status", "userInfo", "username")
	if err != nil {
		return user, err
	}
	user.Groups, _, err = unstructured.NestedStringSlice(answer.Object, "status", "userInfo", "groups")
	return user, err
}

// Username returns the name of WhoAmI.
func (c *Client) Username(ctx context.Context) (string, error) {
	user, err := c.WhoAmI(ctx)
	return user.Name, err
}

// review sends a question in the form of an object.
func (c *Client) review(
	ctx context.Context, group, kind string, body map[string]any,
) (*unstructured.Unstructured, error) {
	gv := schema.GroupVersion{Group: group, Version: "v1"}
	m := Mapping{GVR: gv.WithResource(strings.ToLower(kind) + "s"), GVK: gv.WithKind(kind)}
	body["apiVersion"] = gv.String()
	body["kind"] = kind
	r := c.newRequest(verbCreate, m, "", "", "")
	data, err := object.EncodeJSON(body)
	if err != nil {
		return nil, r.fail(err)
	}
	c.write(r, m, body, data, WriteOptions{DryRun: true}) // nothing is stored, so it may be repeated
	r.contentType = mediaJSON
	return c.doObject(ctx, r, nil)
}
