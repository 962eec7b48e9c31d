package mask

import (
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// WithoutPasswords returns a Masker without the password rule.
func (m Masker) WithoutPasswords() Masker {
	m.skipsPasswords = true
	return m
}

func (m Masker) findPasswords(body map[string]any) []password {
	if m.skipsPasswords || body == nil {
		return nil
	}
	return findPasswords(body, m.secrets)
}

// replacePasswords applies the password rule to the masked versions of an object. It searches the plain versions, since
// another rule may have masked the name of a variable. seen has the places that are masked already.
func (m Masker) replacePasswords(plain, masked []map[string]any, seen []map[string]bool, replace func(maskedValue) any) {
	found := make([][]password, len(plain))
	var copies Rule
	for i, side := range plain {
		found[i] = m.findPasswords(side)
		var paths []object.Path
		for _, p := range found[i] {
			if p.hasCopy() && !p.isDocument {
				paths = append(paths, p.path)
			}
		}
		if len(paths) > 0 { // the other versions may have an earlier value of the Secret, which isn't known
			copies.Paths = append(copies.Paths, AnchorPaths(side, paths)...)
		}
	}
	for i, side := range masked {
		if side == nil {
			continue
		}
		w := walk{replace: replace, seen: seen[i]}
		w.rule(side, copies, nil)
		for _, p := range found[i] {
			if !seen[i][pathKey(p.path)] {
				setAt(side, p.path, p.mark(pathKey(nameItems(plain[i], p.path, false)), replace))
			}
		}
	}
}

// mark returns the masked value of the field. slot identifies the field in all versions.
func (p password) mark(slot string, replace func(maskedValue) any) any {
	markSpan := func(s span) any {
		return replace(maskedValue{path: object.Path{slot + "\x00" + s.name}, value: p.text[s.from:s.to]})
	}
	if p.isWhole() {
		return markSpan(span{to: len(p.text), name: p.spans[0].name})
	}
	return replaceSpans(p.text, p.spans, func(s span) string {
		mark, _ := markSpan(s).(string)
		return "<" + strings.TrimPrefix(mark, markArrow) + ">"
	})
}

// setAt replaces a value in place. It does nothing if the parent is missing, as when that is masked completely.
func setAt(body map[string]any, path object.Path, value any) {
	last := path[len(path)-1]
	switch parent := path[:len(path)-1].In(body).(type) {
	case map[string]any:
		parent[last] = value
	case []any:
		i, err := strconv.Atoi(last)
		if err == nil && 0 <= i && i < len(parent) {
			parent[i] = value
		}
	}
}

// MaskedAnnotation marks a printed object with masked values. An API server refuses this key, and quotes it in its error.
const MaskedAnnotation = "values are masked, use --show-secrets"

// PreventApply returns masked with [MaskedAnnotation] if it differs from plain. Otherwise a pipe into "kubectl apply"
// would replace a password by its mask.
func PreventApply(plain, masked map[string]any) map[string]any {
	if object.Equal(plain, masked) {
		return masked
	}
	out := object.Copy(masked)
	parent := out
	for _, key := range []string{"metadata", "annotations"} {
		child, _ := parent[key].(map[string]any)
		if child == nil {
			child = map[string]any{}
			parent[key] = child
		}
		parent = child
	}
	parent[MaskedAnnotation] = ""
	return out
}
