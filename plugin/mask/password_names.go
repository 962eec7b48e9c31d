package mask

import (
	"cmp"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Password is a value that the password rule finds. Name is the same for the password of another version, also if that
// has moved to another argument or container. Values with one name are written in the same way.
type Password struct{ Name, Value string }

// ListPasswords returns the passwords of an object, also those in its files. It skips the values of a Secret.
func ListPasswords(body map[string]any) (all []Password) {
	for _, p := range findPasswords(body, nil) {
		for _, s := range p.spans {
			if !IsKeyed(p.text) {
				all = append(all, p.describe(body, s))
			}
		}
	}
	return all
}

// ReplacePasswords returns a copy of an object with new values for some passwords.
func ReplacePasswords(body map[string]any, values map[Password]string) map[string]any {
	out := object.Copy(body)
	for _, p := range findPasswords(body, nil) {
		text := replaceSpans(p.text, p.spans, func(s span) string { return cmp.Or(values[p.describe(body, s)], p.text[s.from:s.to]) })
		if text != p.text {
			setAt(out, p.path, text)
		}
	}
	return out
}

func (p password) describe(body map[string]any, s span) Password {
	last := len(p.path) - 1
	field := p.path[last]
	if item, isNamed := object.Field(p.path[:last].In(body), "name").(string); isNamed && field == "value" {
		field = item
	}
	name := cmp.Or(strings.TrimLeft(s.name, "-"), field)
	if s.from > 0 && strings.ContainsAny(p.text[s.from-1:s.from], `"':`) { // quotes and URLs escape their values
		name += p.text[s.from-1 : s.from]
	}
	return Password{Name: name, Value: p.text[s.from:s.to]}
}
