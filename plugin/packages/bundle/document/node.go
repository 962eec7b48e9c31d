package document

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// checkNode reports mistakes that the YAML decoder ignores: text after the document ("{a: 1}
// b", or a second document after a line with three dots), and plain keys that the decoder
// converts to booleans.
func checkNode(text []byte, firstLine int) error {
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	var node, next yaml.Node
	err := decoder.Decode(&node)
	if err == nil {
		err = decoder.Decode(&next)
	}
	if errors.Is(err, io.EOF) {
		return checkKeys(&node, firstLine)
	}
	fault := &SyntaxError{}
	if err != nil {
		fault = yamlFault(err, firstLine)
	}
	fault.Line = max(fault.Line, firstLine) // the decoder omits the line for line 1
	fault.Text = "unexpected text after the document: separate documents with a line of three dashes"
	return fault
}

// checkKeys checks all keys in the text. It doesn't follow aliases, because their targets are
// checked too.
func checkKeys(n *yaml.Node, firstLine int) error {
	for i, child := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 0 && becomesBoolean(child) {
			return &SyntaxError{
				Line: child.Line + firstLine - 1, Column: child.Column,
				Text: fmt.Sprintf("the plain key %s is read as a boolean; quote it", child.Value),
			}
		}
		if err := checkKeys(child, firstLine); err != nil {
			return err
		}
	}
	return nil
}

// becomesBoolean reports whether a plain key is a word that YAML 1.1 reads as a boolean, such
// as "on" or "no".
func becomesBoolean(key *yaml.Node) bool {
	if key.Kind != yaml.ScalarNode || key.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle|yaml.LiteralStyle|yaml.FoldedStyle) != 0 {
		return false
	}
	switch strings.ToLower(key.Value) {
	case "y", "n", "yes", "no", "on", "off":
		return true
	}
	return false
}

// hasOnlyMergedDuplicates reports whether a text is YAML in which no mapping repeats a key itself.
// The strict decoder also refuses a key that overrides one of a merge (<<), which YAML allows.
func hasOnlyMergedDuplicates(text []byte) bool {
	var node yaml.Node
	return bytes.Contains(text, []byte("<<")) && yaml.Unmarshal(text, &node) == nil && !repeatsKey(&node)
}

func repeatsKey(n *yaml.Node) bool {
	seen := map[string]bool{}
	for i, child := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 0 {
			if seen[child.Value] {
				return true
			}
			seen[child.Value] = true
		}
		if repeatsKey(child) {
			return true
		}
	}
	return false
}
