package config

import (
	"bytes"
	"regexp"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// objectStart matches a text whose first key is apiVersion or kind.
var objectStart = regexp.MustCompile(`\A((#.*|---)?\r?\n)*(apiVersion|kind):\s`)

// IsTazunaFile reports whether data is a tazuna.yaml and not plain Kubernetes objects.
// A tazuna.yaml has the kind Tazuna, or it has a spec but neither apiVersion nor kind.
// Only the first document with content counts. If data is a template that isn't valid
// YAML, the function only checks the keys at the beginning of lines.
func IsTazunaFile(data []byte) bool {
	if len(data) > yamlio.MaxDocumentBytes {
		return false
	}
	if objectStart.Match(data) && !bytes.Contains(data, []byte(Kind)) {
		return false // a large object isn't parsed twice
	}
	r := &yamlio.Reader{}
	root := r.First(data)
	if root == nil {
		return r.Findings() > 0 && bytes.Contains(data, []byte("{{")) && looksLikeTazunaFile(data)
	}
	kind := r.Lookup(root, "kind")
	if kind != nil {
		return kind.Value == Kind
	}
	return r.Lookup(root, "apiVersion") == nil && r.Lookup(root, "spec") != nil
}

// looksLikeTazunaFile checks the keys at the beginning of lines.
func looksLikeTazunaFile(data []byte) bool {
	has := func(pattern string) bool { return regexp.MustCompile(`(?m)^` + pattern).Match(data) }
	if has(`kind:`) {
		return has(`kind:\s*['"]?` + Kind + `['"]?\s*(#.*)?$`)
	}
	return !has(`apiVersion:`) && has(`spec:`)
}
