package secretsource

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Secret is the content of a GenesisSecret file: the sources of values, and the
// outputs.
type Secret struct {
	// Path is the path of the file.
	Path string
	// Provider is the name of the provider. It is never empty.
	Provider string
	// Sources are read in order. If two sources set the same key, the later one wins.
	Sources []Source
	// Static maps keys to values that need no provider.
	Static  map[string]string
	Outputs []Output
}

// Source lists the fields to read from one item of a provider.
type Source struct {
	// URI identifies the item: op://HOST/VAULT/ITEM. Only 1Password uses it.
	URI string
	// PreferLabel identifies fields by label instead of by ID.
	PreferLabel bool
	Items       []Item
	// Line is the line in the file.
	Line int
}

// Item maps a field of the source to a key of the Secret.
type Item struct {
	Field, MapTo string
	Line         int
}

// Output is a Secret in the cluster, or lines on standard output if Stdout is set.
type Output struct {
	Stdout bool
	// Namespace may be empty. The Secret then gets the namespace of the run.
	Namespace, Name string
	// Type is never empty for a Secret.
	Type                string
	Labels, Annotations map[string]string
	Line                int
}

// Values maps keys to secret values.
type Values map[string]string

// Objects returns one Secret for each output, in the order of the file. The Secrets
// only contain the labels and annotations of the file, so other live labels and
// annotations are kept.
func (s *Secret) Objects(values Values) []object.Object {
	var all []object.Object
	for _, o := range s.Outputs {
		if !o.Stdout {
			all = append(all, object.Object{
				Body:   o.body(values),
				Origin: object.Origin{File: s.Path, Document: 1, Line: o.Line},
			})
		}
	}
	return all
}

func (o Output) body(values Values) map[string]any {
	metadata := map[string]any{"name": o.Name}
	if o.Namespace != "" {
		metadata["namespace"] = o.Namespace
	}
	if len(o.Labels) > 0 {
		metadata["labels"] = asJSON(o.Labels)
	}
	if len(o.Annotations) > 0 {
		metadata["annotations"] = asJSON(o.Annotations)
	}
	return map[string]any{
		"apiVersion": "v1", "kind": "Secret", "type": o.Type,
		"metadata": metadata, "stringData": asJSON(values),
	}
}

func asJSON(texts map[string]string) map[string]any {
	out := make(map[string]any, len(texts))
	for k, v := range texts {
		out[k] = v
	}
	return out
}

// Text returns the lines for outputs to stdout: KEY=VALUE, sorted by key, once for each
// output. A value with line breaks, quotes, backslashes or surrounding blanks is
// quoted, so that every value is on one line. Without such outputs, the text is empty.
func (s *Secret) Text(values Values) string {
	var b strings.Builder
	for _, o := range s.Outputs {
		if !o.Stdout {
			continue
		}
		for _, key := range slices.Sorted(maps.Keys(values)) {
			fmt.Fprintf(&b, "%s=%s\n", key, lineValue(values[key]))
		}
	}
	return b.String()
}

func lineValue(value string) string {
	if strings.TrimSpace(value) != value || strings.ContainsAny(value, "\n\r\"'\\") {
		return strconv.Quote(value)
	}
	return value
}
