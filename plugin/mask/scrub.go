package mask

import (
	"encoding/base64"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Scrub hides the values of bodies that Default masks. See [Masker.Scrub].
func Scrub(text string, secrets ...map[string]any) string {
	return Default().Scrub(text, secrets...)
}

// hiddenRun replaces a secret in a text.
const hiddenRun = "<hidden>"

// Scrub hides all masked values of the bodies in a text, in plain, escaped and encoded
// form (see findWhole). If a value is a document, its lines and inner values count as
// secrets too (see piecesOf).
//
// Parts of a secret stay visible. Otherwise an attacker who can influence the text
// could try parts, see which ones are hidden, and so find the secret step by step. For
// texts that an API server quotes, use [Masker.ScrubAnswer].
func (m Masker) Scrub(text string, bodies ...map[string]any) string {
	return m.Scrubber(bodies...)(text)
}

// Scrubber returns a function that does the same as Scrub for many texts.
func (m Masker) Scrubber(bodies ...map[string]any) func(text string) string {
	if m.Show {
		return func(text string) string { return text }
	}
	values := m.secretValues(bodies)
	if len(values) == 0 { // every printed line is scrubbed, and needles are costly to create
		return m.Secrets.replaceIn
	}
	secrets := newNeedles(values)
	return func(text string) string { return secrets.hide(m.Secrets.replaceIn(text)) }
}

// hide replaces all secrets in a text.
func (n *needles) hide(text string) string {
	if n.empty() || text == "" {
		return text
	}
	text = n.hideShort(text)
	hidden := make([]bool, len(text))
	n.findWhole(text, hidden)
	showSigns(text, hidden)
	return replaceHidden(text, hidden)
}

// secretValues returns the decoded masked values of the bodies.
func (m Masker) secretValues(bodies []map[string]any) [][]byte {
	var values [][]byte
	for _, body := range bodies {
		m.replace(nil, func(v maskedValue) any {
			values = append(values, m.valuesOf(v)...)
			return nil
		}, body)
	}
	return values
}

// valuesOf returns the secret parts of a masked value. If an annotation contains a
// previous version of an object, only the masked values of that object are secret.
func (m Masker) valuesOf(v maskedValue) (values [][]byte) {
	text, isText := v.value.(string)
	if n := len(v.path); isText && n >= 2 && v.path[n-2] == "annotations" {
		if former, err := object.DecodeJSON([]byte(text)); err == nil {
			return m.secretValues([]map[string]any{former})
		}
		for line := range strings.Lines(text) { // the annotation may be a diff between two objects
			values = append(values, []byte(strings.TrimLeft(line, "+- ")))
		}
	}
	for _, leaf := range leafTexts(v.value) {
		values = append(values, []byte(leaf))
		if decoded, ok := object.DecodeBase64(leaf); ok {
			values = append(values, decoded)
		}
	}
	return values
}

// leafTexts returns all scalars of a value. The value may be a mapping or list, even
// where only text is valid.
func leafTexts(value any) []string {
	var texts []string
	switch v := value.(type) {
	case map[string]any:
		for _, key := range sortedKeys(v) {
			texts = append(texts, leafTexts(v[key])...)
		}
	case []any:
		for _, item := range v {
			texts = append(texts, leafTexts(item)...)
		}
	case string:
		texts = []string{v}
	default:
		if number, ok := object.NumberText(value); ok {
			texts = []string{number}
		}
	}
	return texts
}

// needles contains the secrets of objects, to search for in the texts of servers and programs.
type needles struct {
	matcher
	// short secrets are only hidden if they are a complete quoted value.
	short []string
}

func newNeedles(values [][]byte) *needles {
	n := &needles{}
	seen, common := map[string]bool{}, commonWords()
	for _, value := range values {
		if string(value) == "<value not shown>" { // from output that was masked before
			continue
		}
		for _, secret := range append(piecesOf(string(value), common), string(value), strings.TrimSpace(string(value))) {
			if secret == "" || seen[secret] {
				continue
			}
			seen[secret] = true
			if len(secret) < shortestRun {
				n.short = append(n.short, secret, base64.StdEncoding.EncodeToString([]byte(secret)))
				continue
			}
			n.addSecret(secret, false)
		}
	}
	return n
}

func (n *needles) empty() bool { return len(n.runs) == 0 && len(n.short) == 0 }

// hideShort hides short secrets between quotes.
func (n *needles) hideShort(text string) string {
	for _, secret := range slices.Compact(n.short) {
		for _, quote := range []string{`"`, `'`, "`"} {
			text = strings.ReplaceAll(text, quote+secret+quote, quote+hiddenRun+quote)
		}
	}
	return text
}

// showSigns keeps existing replacements visible, because a text may be scrubbed twice.
func showSigns(text string, hidden []bool) {
	for from := 0; ; {
		i := strings.Index(text[from:], hiddenRun)
		if i < 0 {
			return
		}
		for at := from + i; at < from+i+len(hiddenRun); at++ {
			hidden[at] = false
		}
		from += i + len(hiddenRun)
	}
}

func hide(hidden []bool, from, to int) {
	for i := from; i < to; i++ {
		hidden[i] = true
	}
}

// replaceHidden replaces each hidden range with a text of fixed length.
func replaceHidden(text string, hidden []bool) string {
	var out strings.Builder
	for i := range len(text) {
		switch {
		case !hidden[i]:
			out.WriteByte(text[i])
		case i == 0 || !hidden[i-1]:
			out.WriteString(hiddenRun)
		}
	}
	return out.String()
}
