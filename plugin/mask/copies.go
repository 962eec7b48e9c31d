package mask

import (
	"regexp"
	"strconv"
	"strings"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// maxKnownBytes is the maximum length of values that are searched in annotations. All
// annotations of an object together have at most 256 KiB.
const maxKnownBytes = 256 << 10

// known returns the values that were masked outside of annotations. It leaves out the
// names of the objects, which aren't secret. Many objects have no text to search, so the matcher is
// only created on demand.
func (w *walk) known(bodies ...map[string]any) func() *Secrets {
	found := w.found
	return sync.OnceValue(func() *Secrets { return secretsAmong(found, bodies) })
}

func secretsAmong(found []maskedValue, bodies []map[string]any) *Secrets {
	public := map[string]bool{}
	for _, body := range bodies {
		ref := object.RefOf(body)
		public[ref.Name] = true
		public[ref.Namespace] = true
	}
	var values []string
	for _, v := range found {
		texts := leafTexts(v.value)
		data, ok := v.bytes()
		if ok && isReadable(data) {
			texts = append(texts, string(data))
		}
		for _, text := range texts {
			if len(text) <= maxKnownBytes && !public[text] {
				values = append(values, text)
			}
		}
	}
	return newSecrets(secretLists{values: values})
}

// findDisclosingPaths returns the paths of annotations and labels that reveal values hidden by
// the rules or by the rules for Secrets. It finds them in the same way as a Masker.
func findDisclosingPaths(body map[string]any, rules []Rule) []object.Path {
	if len(rules) == 0 && !isSecretObject(body) {
		return nil
	}
	var all []object.Path
	copied := object.Copy(body)
	keep := func(v maskedValue) any { return v.value }
	w := walk{rules: append(secretRules(), rules...), replace: keep, seen: map[string]bool{}}
	w.applyKindRules(copied, kindOr(copied, kindName{}), nil)
	if len(w.found) == 0 {
		return nil
	}
	w.replace = func(v maskedValue) any {
		all = append(all, v.path)
		return v.value
	}
	w.copies(copied, nil, w.known(body))
	return all
}

// copies hides annotations and labels that reveal masked values, in the object and in
// embedded objects. It hides labels and annotations that contain a known value. It also
// hides annotations that may contain a previous version of the object or encoded data.
// Other annotations stay visible.
func (w *walk) copies(value any, at object.Path, known func() *Secrets) {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range sortedKeys(v) {
			if key == "metadata" {
				w.copiesIn(v[key], extend(at, key), known)
				continue
			}
			w.copies(v[key], extend(at, key), known)
		}
	case []any:
		for i, item := range v {
			w.copies(item, extend(at, strconv.Itoa(i)), known)
		}
	}
}

func (w *walk) copiesIn(metadata any, at object.Path, known func() *Secrets) {
	of, _ := metadata.(map[string]any)
	for _, field := range []string{"annotations", "labels"} {
		texts, _ := of[field].(map[string]any)
		for _, key := range sortedKeys(texts) {
			text, ok := texts[key].(string)
			if !ok || IsMark(text) || IsKeyed(text) {
				continue
			}
			if (field == "annotations" && (isStructured(text) || isPacked(text))) || known().In(text) {
				w.hideValue(text, extend(extend(at, field), key), func(n any) { texts[key] = n })
			}
		}
	}
}

// isStructured reports whether a text may contain an object or its values: a JSON object,
// a field of an object in YAML, or several lines of KEY: VALUE or KEY=VALUE.
func isStructured(text string) bool {
	return strings.HasPrefix(strings.TrimLeft(text, " \t\r\n["), "{") ||
		objectField.MatchString(text) || len(entryLine.FindAllStringIndex(text, 2)) > 1
}

var (
	objectField = regexp.MustCompile(`(?m)^[ \t-]*["']?(apiVersion|kind|data|stringData)["']?:(\s|$)`)
	entryLine   = regexp.MustCompile(`(?m)^[ \t-]*["']?[\w./-]+["']?(:(\s|$)|=)`)
)

// minEncodedWordBytes is the length from which a word with upper case, lower case and digits
// counts as encoded data instead of a name.
const minEncodedWordBytes = 40

// isPacked reports whether a text contains encoded or compressed data, possibly next to
// other words.
func isPacked(text string) bool {
	if _, ok := decodeText(text); ok {
		return true
	}
	for _, word := range strings.FieldsFunc(text, notInCode) {
		_, ok := decodeText(word)
		if ok && len(word) > minCodeBytes {
			return true
		}
		if len(word) >= minEncodedWordBytes && strings.ContainsAny(word, "0123456789") &&
			hasMixedCase(word) {
			return true
		}
	}
	return false
}

func hasMixedCase(word string) bool {
	return strings.ToLower(word) != word && strings.ToUpper(word) != word
}
