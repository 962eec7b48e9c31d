package plan

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	invalid "k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// maxValueBytes is the API server's fixed limit for the values of a ConfigMap or Secret, in bytes.
// Keys don't count.
const maxValueBytes = 1 << 20

// overfull returns a message if a ConfigMap or Secret exceeds maxValueBytes, or "". Refusing it early
// avoids the cost of processing and sending its values.
func overfull(body map[string]any) string {
	ref := object.RefOf(body)
	if ref.Group != "" || ref.Kind != "ConfigMap" && ref.Kind != "Secret" {
		return ""
	}
	texts, _ := body["stringData"].(map[string]any)
	size := 0
	for _, part := range []string{"data", "stringData", "binaryData"} {
		values, _ := body[part].(map[string]any)
		encoded := part == "binaryData" || part == "data" && ref.Kind == "Secret"
		for key, value := range values {
			text, _ := value.(string)
			switch {
			case part == "data" && texts[key] != nil: // stringData overwrites it
			case encoded:
				text = strings.TrimRight(text, "=\r\n")
				size += base64.RawStdEncoding.DecodedLen(len(text) - strings.Count(text, "\n") - strings.Count(text, "\r"))
			default:
				size += len(text)
			}
		}
	}
	if size <= maxValueBytes {
		return ""
	}
	return fmt.Sprintf("too large: its values have %d bytes, and a %s allows at most %d", size, ref.Kind, maxValueBytes)
}

// Oversized returns a message suffix with the size of the sent object if err refuses it as too
// large. Otherwise it returns "".
func Oversized(err error, send map[string]any) string {
	if err == nil || !IsTooLarge(err) {
		return ""
	}
	text, encodeErr := object.EncodeJSON(send)
	if encodeErr != nil {
		return ""
	}
	return fmt.Sprintf("; the sent object has %d bytes", len(text))
}

// IsTooLarge reports whether an object exceeded a size limit of the request, the validation or the
// storage. A retry won't help.
func IsTooLarge(err error) bool {
	if apierrors.IsRequestEntityTooLargeError(err) || strings.Contains(err.Error(), "etcdserver: request is too large") ||
		strings.Contains(err.Error(), "trying to send message larger than max") {
		return true
	}
	return slices.ContainsFunc(causesOf(err), func(c metav1.StatusCause) bool {
		return string(c.Type) == string(invalid.ErrorTypeTooLong) && WholeObject(c.Field)
	})
}

// WholeObject reports whether the field name of a status cause refers to the whole object.
func WholeObject(name string) bool { return name == "" || name == "[]" || name == "<nil>" }
