package mask

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// HideNamed returns a copy of an application's values in which the texts with secret names are hidden. It also hides
// private keys, and the passwords of URLs.
func HideNamed(values map[string]any) map[string]any {
	return rewriteTexts(values, func(keys []string, text string) string {
		if isNamedSecret(keys, text) {
			return Value
		}
		if len(findURLPasswords(text)) > 0 {
			return hideLogins(text)
		}
		return text
	})
}

// FindNamed returns the secrets among the values of flags or of a chart: those with secret names, private keys and the
// passwords of URLs.
func FindNamed(values any) (found []string) {
	rewriteScalars(values, func(keys []string, value any) any {
		for _, text := range leafTexts(value) {
			inURLs := findURLPasswords(text)
			found = append(found, inURLs...)
			isOneURL := len(inURLs) > 0 && !strings.ContainsAny(text, " \n") // its other parts occur in harmless texts
			if !isOneURL && len(keys) > 0 && isTypedSecret(keys, text) {
				found = append(found, text)
			}
		}
		return value
	})
	return sortedSet(slices.DeleteFunc(found, func(text string) bool { return len(text) < minSecretBytes }))
}

// FindInFlags is [FindNamed] for the flags that have built these objects. It leaves out the parts of their names and
// images, whose masks would betray the password. It adds a value with a secret word in its key that a Secret has.
func FindInFlags(values map[string]any, bodies []map[string]any) []string {
	found := FindNamed(values)
	inSecrets := sync.OnceValue(func() sets.Set[string] { return collectSecretValues(bodies) })
	rewriteTexts(values, func(keys []string, text string) string {
		key := keys[len(keys)-1]
		hasSecretWord := (IsSecretName(key) || hasSecretParent(keys)) && !harmlessKey.MatchString(key)
		if hasSecretWord && !isOrdinary(text, nil) && !mode.MatchString(text) && inSecrets().Has(text) {
			found = append(found, text)
		}
		return text
	})
	if len(found) == 0 {
		return nil
	}
	var names []string
	for _, body := range bodies {
		names = append(names, listOwnNames(body)...)
	}
	return slice.Reject(found, sets.New(findPresent(sortedSet(found), names, asGuesses)...).Has)
}

// collectSecretValues returns the decoded values of the Secrets among bodies.
func collectSecretValues(bodies []map[string]any) sets.Set[string] {
	values := sets.New[string]()
	for _, body := range slice.Filter(bodies, isSecretObject) {
		for _, value := range decodeSecret(body) {
			values.Insert(value)
		}
	}
	return values
}

// decodeSecret returns the values of a Secret by their keys.
func decodeSecret(secret map[string]any) map[string]string {
	values := map[string]string{}
	for _, field := range []string{"data", "stringData"} {
		data, _ := secret[field].(map[string]any)
		for key, encoded := range data {
			content, _ := maskedValue{path: object.Path{field, key}, value: encoded}.bytes()
			values[key] = string(content)
		}
	}
	return values
}

// rewriteTexts is rewriteScalars for the strings.
func rewriteTexts(values map[string]any, replace func(keys []string, text string) string) map[string]any {
	out, _ := rewriteScalars(values, func(keys []string, value any) any {
		if text, isText := value.(string); isText {
			return replace(keys, text)
		}
		return value
	}).(map[string]any)
	return out
}

// rewriteScalars copies values, and replaces each scalar. keys leaves out the positions in lists. The value of an item
// such as {name: TOKEN, value: x} has that name as its last key.
func rewriteScalars(values any, replace func(keys []string, value any) any) any {
	var visit func(keys []string, value any) any
	visit = func(keys []string, value any) any {
		switch v := value.(type) {
		case map[string]any:
			out := maps.Clone(v)
			name, _ := v["name"].(string)
			for key, item := range v {
				below := extend(keys, key)
				if key == "value" && name != "" {
					below = extend(below, name)
				}
				out[key] = visit(below, item)
			}
			return out
		case []any:
			out := slices.Clone(v)
			for i, item := range v {
				out[i] = visit(keys, item)
			}
			return out
		}
		return replace(keys, value)
	}
	return visit(nil, values)
}
