package builder

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/secretsource"
)

// kustomize copies a value once for each level above it, which takes most of the time for the schemas of CRDs. So it
// gets a token instead of each schema, and the output gets the schema back.

// schemaKey is in the path of every patch, replacement or transformer that reaches into a schema.
const schemaKey = "openAPIV3Schema"

// errSchemaInText asks for a build with the real schemas.
var errSchemaInText = errors.New("kustomize has copied the schema of a CRD into a text")

// opaqueSchemas holds the schemas that kustomize doesn't see. A nil value leaves all files as they are.
type opaqueSchemas struct {
	// prefix begins each token.
	prefix string
	// values has the schemas by token, and files has the texts with tokens by canonical path.
	values map[string]any
	files  map[string][]byte
}

func newOpaqueSchemas() *opaqueSchemas {
	return &opaqueSchemas{prefix: "schema-" + rand.Text(), values: map[string]any{}, files: map[string][]byte{}}
}

// cut returns the text of a resource file with tokens instead of schemas. All other lines keep their numbers.
func (s *opaqueSchemas) cut(path string, data []byte) []byte {
	if s == nil || !bytes.Contains(data, []byte(schemaKey)) || secretsource.SOPSFormat(data, path) != "" {
		return data
	}
	if s.files[path] == nil {
		s.files[path] = data
		known := len(s.values)
		text := s.replaceBlocks(slices.Collect(bytes.Lines(data)))
		if s.countInDefinitions(text) == len(s.values)-known { // otherwise a block is something else, such as a text
			s.files[path] = text
		}
	}
	return s.files[path]
}

// findCut returns the result of cut for a file, or else its data.
func (s *opaqueSchemas) findCut(path string, data []byte) []byte {
	if s == nil || s.files[path] == nil {
		return data
	}
	return s.files[path]
}

// replaceBlocks replaces the indented lines below each schemaKey.
func (s *opaqueSchemas) replaceBlocks(lines [][]byte) (text []byte) {
	for i := 0; i < len(lines); i++ {
		if string(bytes.TrimSpace(lines[i])) != schemaKey+":" {
			text = append(text, lines[i]...)
			continue
		}
		margin := countMargin(lines[i])
		end := i + 1
		for end < len(lines) && (countMargin(lines[end]) > margin || isBlank(lines[end])) {
			end++
		}
		if value := parseSchema(bytes.Join(lines[i+1:end], nil)); value != nil {
			token := fmt.Sprint(s.prefix, len(s.values))
			s.values[token] = value
			text = fmt.Appendf(text, "%*s%s: %s%s", margin, "", schemaKey, token, strings.Repeat("\n", end-i))
		} else {
			text = append(text, bytes.Join(lines[i:end], nil)...)
		}
		i = end - 1
	}
	return text
}

func countMargin(line []byte) int { return len(line) - len(bytes.TrimLeft(line, " ")) }

// parseSchema returns nil unless the text is a mapping that comes out of kustomize as it goes in.
func parseSchema(text []byte) any {
	reader := &yamlio.Reader{Dialect: yamlio.Objects}
	documents := reader.Documents(text)
	if len(documents) != 1 || documents[0].Root.Kind != yamlio.MappingNode || !isStable(documents[0].Root) {
		return nil
	}
	quoteWords(documents[0].Root)
	value := reader.Value(documents[0].Root, "")
	if len(reader.Faults)+len(reader.Warnings) > 0 {
		return nil
	}
	return value
}

// stableNumber matches the numbers that survive the way through JSON, which every JSON patch takes.
var stableNumber = regexp.MustCompile(`^(0|-?[1-9][0-9]{0,14})$`)

func isStable(n *yamlio.Node) bool {
	switch {
	case n.Anchor != "" || n.Kind == yamlio.AliasNode:
		return false
	case n.Kind == yamlio.ScalarNode:
		return n.Tag == "!!str" || n.Tag == "!!bool" || (n.Tag == "!!int" && stableNumber.MatchString(n.Value))
	}
	return !slices.ContainsFunc(n.Content, func(child *yamlio.Node) bool { return !isStable(child) })
}

// countInDefinitions counts the tokens that stand for the schema of a CRD's version.
func (s *opaqueSchemas) countInDefinitions(text []byte) (count int) {
	reader := &yamlio.Reader{}
	for _, d := range reader.Documents(text) {
		body, _ := reader.Value(d.Root, "").(map[string]any)
		versions, _ := object.Field(body, "spec", "versions").([]any)
		for _, version := range versions {
			fields, _ := version.(map[string]any)
			token, _ := object.Field(fields, "schema", schemaKey).(string)
			if s.values[token] != nil && body["kind"] == "CustomResourceDefinition" {
				count++
			}
		}
	}
	if reader.Err() != nil {
		return -1
	}
	return count
}

// restore replaces the tokens below a value. A patch or a replacement may have copied them to any place.
func (s *opaqueSchemas) restore(value any) error {
	if s == nil || len(s.values) == 0 {
		return nil
	}
	switch value := value.(type) {
	case string:
		if strings.Contains(value, s.prefix) {
			return errSchemaInText
		}
	case []any:
		for _, item := range value {
			if err := s.restore(item); err != nil {
				return err
			}
		}
	case map[string]any:
		for key, inner := range value {
			if token, _ := inner.(string); s.values[token] != nil {
				value[key] = object.Copy(s.values[token])
			} else if err := s.restore(inner); err != nil {
				return err
			}
		}
	}
	return nil
}
