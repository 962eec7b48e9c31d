package render

import (
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// Stream returns objects as a stream of YAML documents, each below a comment with its template.
// It doesn't mask Secrets.
func Stream(objects []object.Object) (string, error) {
	var b strings.Builder
	for _, o := range objects {
		text, err := yamlio.Encode(o.Body)
		if err != nil {
			return "", fmt.Errorf("print %s: %w", o.Ref(), err)
		}
		_, file, _ := strings.Cut(o.Origin.File, "/") // without the name of the chart
		b.WriteString("---\n# Source: " + file + "\n")
		b.Write(text)
	}
	return b.String(), nil
}
