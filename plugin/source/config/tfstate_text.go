package config

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// plainText matches strings that YAML keeps in any place of a scalar.
var plainText = regexp.MustCompile(`^[\w./][\w./@+=-]*$`)

// standIn takes the place of an inserted string, to see the structure that the author has written.
const standIn = "tfstate0value0stand0in"

// checkInserted refuses the strings of states that YAML would change. inserted maps them to their
// addresses. The parser's own message could quote a secret.
func (d *document) checkInserted(text string, inserted map[string]string) (ok bool) {
	ok = true
	for _, value := range slices.Sorted(maps.Keys(inserted)) {
		if !survivesYAML(text, value) {
			before, _, _ := strings.Cut(text, value)
			d.FoundAt(1+strings.Count(before, "\n"), "", "YAML would change the text of %s: insert it with tfstateJSON, without quotes",
				inserted[value])
			ok = false
		}
	}
	return ok
}

// survivesYAML reports whether a string that a template has inserted into text is still complete
// after parsing, and whether the structure around it is the same as around a plain word.
func survivesYAML(text, inserted string) bool {
	isNull := strings.EqualFold(inserted, "null")
	if inserted == "" || (plainText.MatchString(inserted) && !isNull) || !strings.Contains(text, inserted) {
		return true
	}
	written := new(yamlio.Reader).Document([]byte(strings.ReplaceAll(text, inserted, standIn)))
	if written == nil {
		return true // the file has another mistake, which the reader reports
	}
	parsed := new(yamlio.Reader).Document([]byte(text))
	return parsed != nil && isSameTree(written, parsed, inserted)
}

func isSameTree(written, parsed *yamlio.Node, inserted string) bool {
	if written.Kind != parsed.Kind || len(written.Content) != len(parsed.Content) {
		return false
	}
	if strings.Contains(written.Value, standIn) {
		return !yamlio.IsNull(parsed) && parsed.Value == strings.ReplaceAll(written.Value, standIn, inserted)
	}
	for i, child := range written.Content {
		if !isSameTree(child, parsed.Content[i], inserted) {
			return false
		}
	}
	return true
}
