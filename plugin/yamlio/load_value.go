package yamlio

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
	kubeyaml "sigs.k8s.io/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// value returns the value of the document. If all scalars are common ones, it converts
// the nodes directly. Otherwise (aliases, tags, merge keys, dates, unusual numbers)
// kubectl's parser reads the document again, and only the text of numbers is taken from
// the nodes. A fuzz test compares both ways.
func (r *reading) value() (any, bool) {
	if r.json != nil {
		return jsonValue(r.node), true
	}
	if !bareTag.Match(r.text) {
		if value, ok := ordinary(r.node); ok {
			return value, true
		}
	}
	value, err := kubectlValue(r.text)
	if err != nil {
		r.fault(r.node, "", "the document can't be read: %s", withoutValues(err))
		return nil, false
	}
	return exact(value, r.node), true
}

// bareTag matches the tag "!", which turns any scalar into text. The nodes don't show
// this tag.
var bareTag = regexp.MustCompile(`!([\s,\]}]|$)`)

// kubectlValue parses a document with kubectl's parser.
func kubectlValue(text []byte) (value any, err error) {
	defer func() {
		if fault := recover(); fault != nil {
			value, err = nil, fmt.Errorf("the YAML parser failed")
		}
	}()
	encoded, err := kubeyaml.YAMLToJSON(text)
	if err != nil {
		return nil, err
	}
	return object.DecodeValue(encoded)
}

// ordinary converts a node to its value. ok is false if kubectl's parser is necessary.
func ordinary(n *yaml.Node) (value any, ok bool) {
	if n.Style&yaml.TaggedStyle != 0 {
		return nil, false
	}
	switch n.Kind {
	case yaml.ScalarNode:
		return scalar(n)
	case yaml.SequenceNode:
		list := make([]any, len(n.Content))
		for i, item := range n.Content {
			if list[i], ok = ordinary(item); !ok {
				return nil, false
			}
		}
		return list, true
	case yaml.MappingNode:
		return ordinaryMap(n)
	default:
		return nil, false
	}
}

func ordinaryMap(n *yaml.Node) (any, bool) {
	m := make(map[string]any, len(n.Content)/2)
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, ok := scalar(n.Content[i])
		if !ok {
			return nil, false
		}
		value, ok := ordinary(n.Content[i+1])
		if !ok {
			return nil, false
		}
		switch k := key.(type) {
		case string:
			m[k] = value
		case int64:
			m[strconv.FormatInt(k, 10)] = value
		default:
			return nil, false
		}
	}
	return m, true
}

// jsonValue converts a node that was parsed from JSON.
func jsonValue(n *yaml.Node) any {
	switch n.Kind {
	case yaml.SequenceNode:
		list := make([]any, len(n.Content))
		for i, item := range n.Content {
			list[i] = jsonValue(item)
		}
		return list
	case yaml.MappingNode:
		m := make(map[string]any, len(n.Content)/2)
		for i := 0; i+1 < len(n.Content); i += 2 {
			m[n.Content[i].Value] = jsonValue(n.Content[i+1])
		}
		return m
	}
	switch {
	case n.Style == yaml.DoubleQuotedStyle:
		return n.Value
	case n.Value == "true" || n.Value == "false":
		return n.Value == "true"
	case n.Value == "null":
		return nil
	default:
		return object.ExactNumber(json.Number(n.Value))
	}
}

// exact restores the original text of numbers, because kubectl's parser reduces them to
// 64 bits. It changes value in place.
func exact(value any, n *yaml.Node) any {
	n = resolveAlias(n)
	if n == nil {
		return value
	}
	switch v := value.(type) {
	case map[string]any:
		if n.Kind != yaml.MappingNode {
			return value
		}
		for key, entry := range entries(n) {
			if item, ok := v[key]; ok {
				v[key] = exact(item, entry)
			}
		}
	case []any:
		if n.Kind == yaml.SequenceNode && len(n.Content) == len(v) {
			for i := range v {
				v[i] = exact(v[i], n.Content[i])
			}
		}
	case json.Number:
		return exactText(v, n)
	}
	return value
}

// exactText returns the number as written in the document, if that is valid JSON with
// the same value.
func exactText(number json.Number, n *yaml.Node) any {
	if !isPlain(n) {
		return number
	}
	text := strings.TrimPrefix(strings.ReplaceAll(n.Value, "_", ""), "+")
	written, err := json.Number(text).Float64()
	if read, _ := number.Float64(); err != nil || !json.Valid([]byte(text)) || written != read {
		return number
	}
	return object.ExactNumber(json.Number(text))
}
