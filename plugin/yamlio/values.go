package yamlio

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// Text reads a string. It refuses unquoted words that are booleans in YAML 1.1, since other
// programs would read a boolean.
func (r *Reader) Text(n *yaml.Node, at string) string {
	if n.Kind != yaml.ScalarNode || n.ShortTag() != yaml.NodeTagString {
		r.Found(n, at, "wanted text, found %s", KindOf(n))
		return ""
	}
	if _, odd := BoolWord(n.Value); odd && n.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) == 0 {
		r.Found(n, at, "wanted text, found the boolean word %s: put it in quotes", n.Value)
		return ""
	}
	return n.Value
}

// Texts reads a list of strings.
func (r *Reader) Texts(n *yaml.Node, at string) []string {
	var all []string
	r.List(n, at, func(value *yaml.Node, at string) { all = append(all, r.Text(value, at)) })
	return all
}

// TextMap reads a mapping of strings to strings.
func (r *Reader) TextMap(n *yaml.Node, at string) map[string]string {
	out := map[string]string{}
	r.Entries(n, at, func(key, value *yaml.Node, at string) { out[key.Value] = r.Text(value, at) })
	return out
}

// OneOf reads a string that must be one of the words.
func (r *Reader) OneOf(n *yaml.Node, at string, words ...string) string {
	word := r.Text(n, at)
	if word != "" && !slices.Contains(words, word) {
		r.Found(n, at, "wanted %s; found %s%s", strings.Join(words, ", "), strconv.Quote(word), wording.Near(word, words))
		return ""
	}
	return word
}

// Bool reads a boolean in any spelling of YAML 1.1.
func (r *Reader) Bool(n *yaml.Node, at string) bool {
	value, ok := BoolWord(n.Value)
	quoted := n.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) != 0
	if n.Kind != yaml.ScalarNode || quoted || !ok {
		r.Found(n, at, "wanted true or false, found %s", KindOf(n))
	}
	return value
}

// BoolWord reports whether an unquoted word is a boolean in YAML 1.1, and returns its value.
func BoolWord(s string) (value, ok bool) {
	switch strings.ToLower(s) {
	case "true", "yes", "on", "y":
		return true, true
	case "false", "no", "off", "n":
		return false, true
	}
	return false, false
}

// IsNull reports whether a value is null or empty.
func IsNull(n *yaml.Node) bool {
	return n.Kind == yaml.ScalarNode && n.ShortTag() == yaml.NodeTagNull
}

// KindOf describes the type of a node for a message.
func KindOf(n *yaml.Node) string {
	switch n.Kind {
	case yaml.MappingNode:
		return "a mapping"
	case yaml.SequenceNode:
		return "a list"
	}
	switch n.ShortTag() {
	case yaml.NodeTagString:
		return "text"
	case yaml.NodeTagInt, yaml.NodeTagFloat:
		return "a number"
	case yaml.NodeTagBool:
		return "a boolean"
	case yaml.NodeTagNull:
		return "nothing"
	}
	return "a value of type " + n.ShortTag()
}

// maxCount limits numbers, so that a duration in seconds can't overflow.
const maxCount = 1 << 31

// Count reads a non-negative integer.
func (r *Reader) Count(n *yaml.Node, at string) int {
	value, err := strconv.Atoi(n.Value)
	if n.Kind != yaml.ScalarNode || n.ShortTag() != yaml.NodeTagInt || err != nil || value < 0 || value > maxCount {
		found := KindOf(n)
		if n.ShortTag() == yaml.NodeTagInt {
			found = n.Value
		}
		r.Found(n, at, "wanted a whole number, 0 or more; found %s", found)
		return 0
	}
	return value
}

// Seconds reads a non-negative integer as a number of seconds.
func (r *Reader) Seconds(n *yaml.Node, at string) time.Duration {
	return time.Duration(r.Count(n, at)) * time.Second
}

// Source returns the node as YAML text without aliases, for another parser.
func (r *Reader) Source(n *yaml.Node, at string) []byte {
	text, err := yaml.String(r.written(n))
	if err != nil {
		r.Found(n, at, "%v", err)
		return nil
	}
	return []byte(text)
}

// written returns a copy of a node with all aliases resolved.
func (r *Reader) written(n *yaml.Node) *yaml.Node {
	n = r.resolve(n)
	own := *n
	own.Anchor, own.Alias, own.Content = "", nil, nil
	own.HeadComment, own.LineComment, own.FootComment = "", "", ""
	for _, c := range n.Content {
		if r.merges > maxMerges {
			break
		}
		own.Content = append(own.Content, r.written(c))
	}
	return &own
}
