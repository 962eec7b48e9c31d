package cluster

import (
	"encoding/json"
	"errors"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// withheld replaces a text that can't be scrubbed.
const withheld = "(the server's message is hidden: it may contain values of the Secret)"

// scrubFor returns the function that scrubs the server's texts about a write. body is
// the object that is sent. If it is nil, texts about a Secret are withheld.
func (c *Client) scrubFor(m Mapping, body map[string]any) func(string) string {
	if body == nil {
		if m.GVK.GroupKind() == kinds.Secret {
			return func(string) string { return withheld }
		}
		return nil
	}
	// The kind decides which values are secret, and a patch may not contain the kind.
	named := map[string]any{}
	for k, v := range body {
		named[k] = v
	}
	named["apiVersion"] = m.GVK.GroupVersion().String()
	named["kind"] = m.GVK.Kind
	return func(text string) string { return c.scrub(text, named) }
}

// scrubError scrubs the status in an error.
func scrubError(err error, scrub func(string) string) error {
	var status *apierrors.StatusError
	if scrub != nil && errors.As(err, &status) {
		scrubStatus(&status.ErrStatus, scrub)
	}
	return err
}

// scrubStatus scrubs every text of a status, so that no wrapping error can show a
// secret.
func scrubStatus(s *metav1.Status, scrub func(string) string) {
	s.Message = scrub(s.Message)
	if s.Details == nil {
		return
	}
	for i := range s.Details.Causes {
		s.Details.Causes[i].Message = scrub(s.Details.Causes[i].Message)
	}
}

// patchBody converts a patch to the object that it would create, for scrubbing. It
// returns nil if the patch can't be parsed.
func patchBody(kind types.PatchType, data []byte) map[string]any {
	if kind != types.JSONPatchType {
		var body map[string]any
		if json.Unmarshal(data, &body) != nil {
			return nil
		}
		return body
	}
	var ops []struct {
		Path  string `json:"path"`
		Value any    `json:"value"`
	}
	if json.Unmarshal(data, &ops) != nil {
		return nil
	}
	body := map[string]any{}
	for _, op := range ops {
		put(body, pointer(op.Path), op.Value)
	}
	return body
}

// pointer splits a JSON pointer into its parts.
func pointer(path string) []string {
	unescape := strings.NewReplacer("~1", "/", "~0", "~")
	var parts []string
	for _, part := range strings.Split(path, "/")[1:] {
		parts = append(parts, unescape.Replace(part))
	}
	return parts
}

// put sets a value in nested maps. It keeps existing values under another key, because
// any of them may be secret.
func put(into map[string]any, at []string, value any) {
	if len(at) == 0 {
		if whole, ok := value.(map[string]any); ok {
			for k, v := range whole {
				put(into, []string{k}, v)
			}
		}
		return
	}
	key := at[0]
	if len(at) == 1 {
		for _, taken := into[key]; taken; _, taken = into[key] {
			key += "'"
		}
		into[key] = value
		return
	}
	inner, ok := into[key].(map[string]any)
	if !ok {
		inner = map[string]any{}
		if old, taken := into[key]; taken {
			inner[""] = old
		}
		into[key] = inner
	}
	put(inner, at[1:], value)
}
