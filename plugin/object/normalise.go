package object

import (
	"encoding/base64"
	"slices"
)

// Normalise returns a copy for comparisons. It converts fields that contain bytes to
// the form that the server stores, which is base64 on one line. These fields are data
// of a Secret, binaryData of a ConfigMap, caBundle, and request of a
// CertificateSigningRequest. Values that aren't base64 stay unchanged. Only use the
// result for comparisons, not for sending.
func Normalise(body map[string]any) map[string]any {
	gvk := GVKOf(body)
	paths := byteFields(gvk.Group, gvk.Kind)
	if len(paths) == 0 {
		return body
	}
	var out any = body
	for _, path := range paths {
		out = rewrite(out, path, oneLine)
	}
	normalised, _ := out.(map[string]any) // rewrite keeps the type
	return normalised
}

// byteFields returns the paths of fields with bytes that users write in manifests. "*"
// means every key or every item.
func byteFields(group, kind string) []Path {
	switch {
	case group == "" && kind == "Secret":
		return []Path{{"data", "*"}}
	case group == "" && kind == "ConfigMap":
		return []Path{{"binaryData", "*"}}
	case group == "admissionregistration.k8s.io":
		return []Path{{"webhooks", "*", "clientConfig", "caBundle"}}
	case group == "apiextensions.k8s.io":
		return []Path{{"spec", "conversion", "webhook", "clientConfig", "caBundle"}}
	case group == "apiregistration.k8s.io":
		return []Path{{"spec", "caBundle"}}
	case group == "certificates.k8s.io":
		return []Path{{"spec", "request"}}
	default:
		return nil
	}
}

func oneLine(value any) any {
	text, ok := value.(string)
	if !ok {
		return value
	}
	raw, ok := DecodeBase64(text)
	if !ok {
		return value
	}
	return base64.StdEncoding.EncodeToString(raw)
}

// rewrite returns a copy in which change was applied to the selected values. The copy
// shares all other data with value.
func rewrite(value any, path Path, change func(any) any) any {
	if len(path) == 0 {
		return change(value)
	}
	switch v := value.(type) {
	case map[string]any:
		out := shallow(v)
		for key, item := range v {
			if path[0] == "*" || path[0] == key {
				out[key] = rewrite(item, path[1:], change)
			}
		}
		return out
	case []any:
		out := slices.Clone(v)
		for i, item := range v {
			if path[0] == "*" {
				out[i] = rewrite(item, path[1:], change)
			}
		}
		return out
	default:
		return value
	}
}
