package object

import (
	"encoding/base64"
)

// IsSecret reports whether the object is a Secret of the core group.
func IsSecret(body map[string]any) bool {
	gvk := GVKOf(body)
	return gvk.Group == "" && gvk.Kind == "Secret"
}

// FoldStringData returns a copy of a Secret with stringData merged into data, as the
// server stores it. The values are base64, and stringData overrides data. Invalid
// values stay in place, so that the server reports them. Other objects are returned
// unchanged. The copy shares all other data with body.
func FoldStringData(body map[string]any) map[string]any {
	given, ok := body["stringData"].(map[string]any)
	if !ok || !IsSecret(body) {
		return body
	}
	data, ok := body["data"].(map[string]any)
	if !ok && body["data"] != nil {
		return body
	}
	data, left := foldInto(shallow(data), given)
	out := shallow(body)
	delete(out, "stringData")
	if len(left) > 0 {
		out["stringData"] = left
	}
	if len(data) > 0 {
		out["data"] = data
	}
	return out
}

// foldInto writes the strings of given to data and returns all other values in left. A
// null means a missing value.
func foldInto(data, given map[string]any) (folded, left map[string]any) {
	left = map[string]any{}
	for key, value := range given {
		switch text := value.(type) {
		case string:
			data[key] = base64.StdEncoding.EncodeToString([]byte(text))
		case nil:
		default:
			left[key] = value
		}
	}
	return data, left
}

// DecodeBase64 decodes base64 and ignores line breaks, as the server does.
func DecodeBase64(text string) ([]byte, bool) {
	raw, err := base64.StdEncoding.DecodeString(text)
	return raw, err == nil
}
