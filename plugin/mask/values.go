package mask

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Placeholders. Objects have numbered marks instead, see [Masker.Pair].
const (
	// Hidden replaces a secret inside a text.
	Hidden = "<hidden>"
	// Value replaces a whole value of settings.
	Value = "<" + notShown + ">"
)

// HasPlaceholder reports whether a text is masked output. JSON may escape the brackets.
func HasPlaceholder(text string) bool {
	return IsMark(text) || strings.Contains(text, Hidden) || strings.Contains(text, `\u003chidden\u003e`)
}

// AsSecret returns a Secret with all texts and numbers of the values. Pass it to [Masker.With] or
// [Masker.Scrub].
func AsSecret(values ...any) map[string]any {
	data := map[string]any{}
	for i, text := range leafTexts(values) {
		data[strconv.Itoa(i)] = text
	}
	return map[string]any{"apiVersion": "v1", "kind": "Secret", "stringData": data}
}

// ScrubValue returns a copy of a JSON value in which the secrets of m are hidden in all strings
// except keys.
func ScrubValue[T any](m Masker, value T) T {
	return rewrite(value, func(_ string, inner any) (any, bool) {
		text, ok := inner.(string)
		if m.Show {
			return text, ok
		}
		return m.secrets.hideIn(text), ok
	})
}

// Object returns a copy of one object for reading. Passwords and the places that a rule selects are marked. In all
// other strings, only the secrets themselves are hidden.
func (m Masker) Object(body map[string]any) map[string]any {
	marker := Masker{rules: m.rules, secrets: m.secrets.onlyManifest(), Show: m.Show, skipsRandomTexts: m.skipsRandomTexts}
	return ScrubValue(m, marker.One(m.scrubAroundPasswords(body)))
}

// scrubAroundPasswords hides the known secrets in the texts that are only masked partly. A URL may be secret
// as a whole, and would no longer be found with a mark in it.
func (m Masker) scrubAroundPasswords(body map[string]any) map[string]any {
	partial := slice.Reject(append(m.findPasswords(body), m.findRandomFields(body)...), password.isWhole)
	if len(partial) == 0 {
		return body
	}
	out := object.Copy(body)
	for _, p := range partial {
		setAt(out, p.path, ScrubValue(m, p.text))
	}
	return out
}

// Scalars returns a copy of a JSON value in which all scalars are hidden. Its structure stays.
func Scalars(value any) any {
	return rewrite(value, func(_ string, inner any) (any, bool) {
		switch inner.(type) {
		case map[string]any, []any, nil:
			return nil, false
		}
		return Value, true
	})
}

// Texts does the same as [ByName], and also hides all texts that aren't empty.
func Texts(values map[string]any) map[string]any {
	return rewrite(values, func(key string, value any) (any, bool) {
		text, isText := value.(string)
		return Value, text != "" || (!isText && value != nil && IsSecretName(key))
	})
}

// rewrite copies a JSON value. It offers every value to replace, outer values first. The key of a
// list item is empty.
func rewrite[T any](value T, replace func(key string, value any) (any, bool)) T {
	var visit func(key string, value any) any
	visit = func(key string, value any) any {
		if replacement, ok := replace(key, value); ok {
			return replacement
		}
		switch v := value.(type) {
		case map[string]any:
			out := maps.Clone(v)
			for key, item := range v {
				out[key] = visit(key, item)
			}
			return out
		case []any:
			out := slices.Clone(v)
			for i, item := range v {
				out[i] = visit("", item)
			}
			return out
		}
		return value
	}
	out, _ := visit("", value).(T) // only fails for nil, which is the zero value
	return out
}

var yamlStructure = regexp.MustCompile(`^[ \t]*(- +)*([a-zA-Z][\w./-]{0,62}:( +|$))?([|>][-+]?$|["'\[{#])?`)

// YAMLLine hides a line of invalid YAML, except its indentation, its key and the signs that the parser reads. A later
// line of a secret may look like a key, so the caller must know the key from another place.
func YAMLLine(line string, isKnownKey func(key string) bool) string {
	line = strings.TrimRight(line, " \r")
	parts := yamlStructure.FindStringSubmatch(line)
	structure := parts[0]
	value := line[len(structure):]
	if key, _, hasKey := strings.Cut(parts[2], ":"); hasKey && !isKnownKey(key) {
		structure = strings.Replace(structure, key, Hidden, 1)
	}
	structure = HideGeneratedWords(structure)
	switch {
	case value == "":
		return structure
	case strings.Contains(value, ": "):
		return structure + Hidden + ": " + Hidden
	case strings.ContainsAny(value[len(value)-1:], `"']}:`):
		return structure + Hidden + value[len(value)-1:]
	}
	return structure + Hidden
}
