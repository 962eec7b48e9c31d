package yamlio

import (
	"encoding/json"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
	kubeyaml "sigs.k8s.io/yaml"
)

func resolveAlias(n *yaml.Node) *yaml.Node {
	if n != nil && n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

// isMergeKey recognises the key "<<", which includes the keys of another mapping.
func isMergeKey(n *yaml.Node) bool {
	return n.Kind == yaml.ScalarNode && n.Value == "<<" && (isPlain(n) || n.Tag == "!!merge")
}

// entries returns the values of a mapping by key, as kubectl's parser reads them. A
// merge key is replaced by the keys that it includes, and later entries override
// earlier ones. boundSize must run before this function.
func entries(n *yaml.Node) map[string]*yaml.Node {
	found := make(map[string]*yaml.Node, len(n.Content)/2)
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		if isMergeKey(key) {
			for _, source := range mergeSources(value) {
				for k, v := range entries(source) {
					found[k] = v
				}
			}
			continue
		}
		if text, ok := keyText(key); ok {
			found[text] = value
		}
	}
	return found
}

// mergeSources returns the mappings that a merge key includes. Later ones take
// precedence.
func mergeSources(value *yaml.Node) []*yaml.Node {
	value = resolveAlias(value)
	if value.Kind == yaml.MappingNode {
		return []*yaml.Node{value}
	}
	var sources []*yaml.Node
	for i := len(value.Content) - 1; i >= 0; i-- {
		if source := resolveAlias(value.Content[i]); source.Kind == yaml.MappingNode {
			sources = append(sources, source)
		}
	}
	return sources
}

// keyText converts a key to text, because JSON only has string keys. ok is false for
// null, lists and mappings.
func keyText(n *yaml.Node) (text string, ok bool) {
	n = resolveAlias(n)
	if n == nil || n.Kind != yaml.ScalarNode {
		return "", false
	}
	if !isPlain(n) {
		return n.Value, true
	}
	switch classify(n.Value) {
	case textScalar, integerScalar:
		return n.Value, true
	case nullScalar:
		return "", false
	case boolScalar:
		if value, isWord := boolWord(n.Value); isWord {
			return map[bool]string{true: "true", false: "false"}[value], true
		}
		return strings.ToLower(n.Value), true
	default:
		return unusualKey(n.Value)
	}
}

// unusualKey uses kubectl's parser to convert a plain key such as 0x10.
func unusualKey(text string) (string, bool) {
	encoded, err := kubeyaml.YAMLToJSON([]byte(text + ": 0\n"))
	if err != nil {
		return "", false
	}
	var keys map[string]any
	if json.Unmarshal(encoded, &keys) != nil || len(keys) != 1 {
		return "", false
	}
	for key := range keys {
		return key, true
	}
	return "", false
}

// nodeAt returns the node of a field below nested mappings, or nil if the field is
// missing.
func nodeAt(n *yaml.Node, keys ...string) *yaml.Node {
	for _, key := range keys {
		n = resolveAlias(n)
		if n == nil || n.Kind != yaml.MappingNode {
			return nil
		}
		n = entries(n)[key]
	}
	return n
}
