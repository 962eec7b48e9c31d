package mask

import (
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// IsSecretSchema reports whether an OpenAPI schema marks its value as secret.
func IsSecretSchema(schema map[string]any) bool {
	isMarked := func(keyword string) bool { return schema[keyword] == true }
	return schema["format"] == "password" || slices.ContainsFunc([]string{"writeOnly", "x-secret", "x-deckhouse-ui-secure-field"}, isMarked)
}

// maxSchemaSteps limits the search in a schema whose references multiply.
const maxSchemaSteps = 100_000

// FindBySchema returns the paths that an OpenAPI schema marks as secret. Where a path can't be exact, it selects more.
func FindBySchema(schema map[string]any) []object.Path {
	s := schemaSearch{root: schema}
	s.visit(schema, nil, nil)
	if s.steps > maxSchemaSteps {
		return []object.Path{{}}
	}
	if len(s.found) == 0 {
		return nil
	}
	return append(s.found, s.cycles...)
}

type schemaSearch struct {
	root map[string]any
	// cycles are the places at which a schema contains itself.
	found, cycles []object.Path
	steps         int
}

// visit searches a schema or a list of schemas. followed has the references that lead to it.
func (s *schemaSearch) visit(value any, at object.Path, followed []string) {
	list, _ := value.([]any)
	for _, item := range list {
		s.visit(item, at, followed)
	}
	schema, isSchema := value.(map[string]any)
	if !isSchema || s.steps > maxSchemaSteps {
		return
	}
	s.steps++
	reference, _ := schema["$ref"].(string)
	target := object.Path(strings.Split(reference, "/")[1:]).In(s.root)
	switch {
	case IsSecretSchema(schema), target == nil:
		s.found = append(s.found, at)
		return
	case slices.Contains(followed, reference):
		s.cycles = append(s.cycles, at)
	case reference != "":
		s.visit(target, at, append(slices.Clip(followed), reference))
	}
	named, _ := schema["properties"].(map[string]any)
	for _, name := range sortedKeys(named) {
		s.visit(named[name], extend(at, name), followed)
	}
	patterns, _ := schema["patternProperties"].(map[string]any)
	s.visit(append(slices.Collect(maps.Values(patterns)), schema["additionalProperties"], schema["items"], schema["additionalItems"]), extend(at, "*"), followed)
	s.visit([]any{schema["allOf"], schema["anyOf"], schema["oneOf"]}, at, followed)
}

// FindTexts returns the paths of all strings in a value.
func FindTexts(value any) []object.Path {
	return findScalars(value, nil, nil, isText)
}

func isText(value any) bool {
	_, ok := value.(string)
	return ok
}
