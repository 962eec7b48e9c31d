package builder

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// parseDocuments parses YAML text and reports duplicate keys. kustomize would silently use
// one of them.
func (r *reading) parseDocuments(file string, data []byte) []yamlio.Document {
	reader := &yamlio.Reader{File: file}
	documents := reader.Documents(data)
	for _, d := range documents {
		reader.Value(d.Root, "")
	}
	r.addError(reader.Err())
	return documents
}

// parseWithinLimits parses YAML text, and only reports the documents that exceed a limit. kustomize
// must not read them, because it has no limits. It reports the other mistakes itself.
func parseWithinLimits(file string, data []byte) ([]yamlio.Document, []yamlio.Finding) {
	reader := &yamlio.Reader{File: file}
	documents := reader.Documents(data)
	return documents, slices.DeleteFunc(reader.Faults, func(f yamlio.Finding) bool { return !f.TooLarge })
}

// forEachEntry calls read for every entry of a mapping, including the entries from merge
// keys that another entry overrides: kustomize may use either. It does nothing for other nodes.
func forEachEntry(n *yamlio.Node, read func(key, value *yamlio.Node)) {
	walkEntries(n, map[*yamlio.Node]bool{}, read)
}

// walkEntries implements entries. seen prevents endless loops through merge keys.
func walkEntries(n *yamlio.Node, seen map[*yamlio.Node]bool, read func(key, value *yamlio.Node)) {
	if n.Kind != yamlio.MappingNode || seen[n] {
		return
	}
	seen[n] = true
	for i := 0; i+1 < len(n.Content); i += 2 {
		key := n.Content[i]
		value := yamlio.Resolve(n.Content[i+1])
		switch {
		case key.Tag != "!!merge":
			read(key, value)
		case value.Kind == yamlio.SequenceNode:
			forEachItem(value, func(c *yamlio.Node) { walkEntries(c, seen, read) })
		default:
			walkEntries(value, seen, read)
		}
	}
}

// findValue returns the value of a key in a mapping, or nil.
func findValue(n *yamlio.Node, name string) (found *yamlio.Node) {
	forEachEntry(n, func(key, value *yamlio.Node) {
		if foldKey(key.Value) == name {
			found = value
		}
	})
	return found
}

// forEachItem calls read for every element of a list. It does nothing for other nodes.
func forEachItem(n *yamlio.Node, read func(*yamlio.Node)) {
	if n.Kind != yamlio.SequenceNode {
		return
	}
	for _, c := range n.Content {
		read(yamlio.Resolve(c))
	}
}
