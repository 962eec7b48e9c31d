package report

import (
	"encoding/json/jsontext"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

var wordPattern = regexp.MustCompile(`[\pL\pN_]+`)

// SplitDocument compares a text in YAML field by field, so that moved items find their old selves.
// isComplete is false for other texts, and if the fields would hide a changed word, as in a comment.
func (c Change) SplitDocument() (changes []Change, isComplete bool) {
	before, after, _ := c.Texts()
	oldValue, err := yamlio.Decode([]byte(before), "", yamlio.Data)
	if err != nil {
		return nil, false
	}
	newValue, err := yamlio.Decode([]byte(after), "", yamlio.Data)
	if err != nil {
		return nil, false
	}
	changes, isCompared := walkDocuments(c.Path, oldValue, newValue)
	if !isCompared {
		return nil, false
	}
	unexplained := countChangedWords(before, after)
	for i, inner := range changes {
		changes[i].Difference = c.Difference
		text := fmt.Sprint(inner.Path[len(c.Path):], inner.Before.V, " ", inner.After.V)
		for _, word := range wordPattern.FindAllString(text, -1) {
			delete(unexplained, word)
		}
	}
	return changes, len(unexplained) == 0 && listComments(before) == listComments(after)
}

// countChangedWords returns the words that one text has more often than the other.
func countChangedWords(before, after string) map[string]int {
	counts := map[string]int{}
	for _, word := range wordPattern.FindAllString(before, -1) {
		counts[word]--
	}
	for _, word := range wordPattern.FindAllString(after, -1) {
		counts[word]++
	}
	maps.DeleteFunc(counts, func(_ string, n int) bool { return n == 0 })
	return counts
}

// listComments returns all that may be a comment, in sorted lines.
func listComments(text string) string {
	var comments []string
	for line := range strings.Lines(text) {
		if _, comment, found := strings.Cut(line, "#"); found {
			comments = append(comments, strings.TrimSpace(comment))
		}
	}
	slices.Sort(comments)
	return strings.Join(comments, "\n")
}

// SplitJSON compares two texts of JSON by their values. isJSON is false for other texts.
func (c Change) SplitJSON() (changes []Change, isJSON bool) {
	before, after, _ := c.Texts()
	oldValue := decodeJSON(before)
	newValue := decodeJSON(after)
	changes, isJSON = walkDocuments(c.Path, oldValue, newValue)
	for i := range changes {
		changes[i].Difference = c.Difference
	}
	return changes, isJSON
}

// decodeJSON returns nil for other texts, and for JSON that repeats a key.
func decodeJSON(text string) any {
	trimmed := strings.TrimSpace(text)
	if (!strings.HasPrefix(trimmed, "{") && !strings.HasPrefix(trimmed, "[")) || !jsontext.Value(trimmed).IsValid() {
		return nil
	}
	document, err := object.DecodeJSON([]byte(`{"value":` + trimmed + "}"))
	if err != nil {
		return nil
	}
	return document["value"]
}

// walkDocuments only compares two mappings or two lists.
func walkDocuments(path Path, before, after any) (changes []Change, isCompared bool) {
	switch {
	case asMap(before) != nil && asMap(after) != nil:
		return walker{isCustom: true}.walkMaps(path, asMap(before), asMap(after)), true
	case asList(before) != nil && asList(after) != nil:
		return walker{isCustom: true}.walkList(path, asList(before), asList(after)), true
	}
	return nil, false
}
