package planner

import (
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// maxValueBytes is the API server's fixed limit for the values of a ConfigMap or Secret, in bytes.
// Keys don't count.
const maxValueBytes = 1 << 20

// checkSize fails if a ConfigMap or Secret exceeds maxValueBytes. Refusing it early
// avoids the cost of processing and sending its values.
func checkSize(body map[string]any) error {
	ref := object.RefOf(body)
	if ref.Group != "" || (ref.Kind != kinds.ConfigMap.Kind && ref.Kind != kinds.Secret.Kind) {
		return nil
	}
	texts, _ := body["stringData"].(map[string]any)
	size := 0
	for _, part := range []string{"data", "stringData", "binaryData"} {
		values, _ := body[part].(map[string]any)
		encoded := part == "binaryData" || (part == "data" && ref.Kind == kinds.Secret.Kind)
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
		return nil
	}
	return fmt.Errorf("too large: its values have %d bytes, and a %s allows at most %d", size, ref.Kind, maxValueBytes)
}
