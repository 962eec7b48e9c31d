package printers

import (
	"sort"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// span is a range of lines. Lines are counted from zero, and to is exclusive.
type span struct{ from, to int }

// locator finds the lines of a field path in an encoded object. It uses the positions
// from a YAML parser, so it doesn't depend on details of the encoder.
type locator struct {
	body   encoded
	parsed bool
	root   *yamlio.Node
}

// parse parses the text on first use, because most diffs don't need it. If the text
// can't be parsed, comments are printed as notes instead.
func (l *locator) parse() {
	l.parsed = true
	l.root = new(yamlio.Reader).Document([]byte(l.body.text))
}

// find returns the lines of a path in the format of structured-merge-diff
// (.spec.containers[name="app"].image). Field names in a path aren't quoted, so
// .metadata.annotations.kapp.k14s.io/app is ambiguous. find therefore tries all
// matching keys, longest first.
func (l *locator) find(path string) (span, bool) {
	if !l.parsed {
		l.parse()
	}
	if l.root == nil {
		return span{}, false
	}
	return descend(l.root, path, span{0, len(l.body.lines)})
}

func descend(n *yamlio.Node, path string, at span) (span, bool) {
	if path == "" {
		return at, true
	}
	switch {
	case n.Kind == yamlio.MappingNode && path[0] == '.':
		return descendMap(n, path[1:], at)
	case n.Kind == yamlio.SequenceNode && path[0] == '[':
		return descendList(n, path, at)
	}
	return span{}, false
}

func descendMap(n *yamlio.Node, path string, at span) (span, bool) {
	var fitting []int
	for i := 0; i+1 < len(n.Content); i += 2 {
		key := n.Content[i].Value
		if strings.HasPrefix(path, key) && endsElement(path[len(key):]) {
			fitting = append(fitting, i)
		}
	}
	sort.SliceStable(fitting, func(i, j int) bool {
		return len(n.Content[fitting[i]].Value) > len(n.Content[fitting[j]].Value)
	})
	for _, i := range fitting {
		inner := childSpan(n, i, 2, at)
		if found, ok := descend(n.Content[i+1], path[len(n.Content[i].Value):], inner); ok {
			return found, true
		}
	}
	return span{}, false
}

func endsElement(rest string) bool {
	return rest == "" || rest[0] == '.' || rest[0] == '['
}

func descendList(n *yamlio.Node, path string, at span) (span, bool) {
	element, rest, ok := cutElement(path)
	if !ok {
		return span{}, false
	}
	best, i := 0, 0
	for k, item := range n.Content {
		if score := element.fits(k, item); score > best {
			best, i = score, k
		}
	}
	if best == 0 {
		return span{}, false
	}
	return descend(n.Content[i], rest, childSpan(n, i, 1, at))
}

// childSpan returns the lines of a child: from its first node to the beginning of the
// next child. i is the index of the child's node, and step the number of nodes for each
// child.
func childSpan(n *yamlio.Node, i, step int, at span) span {
	out := span{n.Content[i].Line - 1, at.to}
	if i+step < len(n.Content) {
		// In flow style, several children may be on one line.
		out.to = max(n.Content[i+step].Line-1, out.from+1)
	}
	return out
}

// listElement is a path element in brackets. It is an index, the keys of an item, or
// the value of an item in a set.
type listElement struct {
	index int // -1 if the element isn't an index
	value *string
	keys  map[string]string
}

// cutElement parses [0], [="v"] or [name="a",port=80] at the beginning of a path.
func cutElement(path string) (listElement, string, bool) {
	rest := path[1:]
	if digits := leadingDigits(rest); digits > 0 && strings.HasPrefix(rest[digits:], "]") {
		index, err := strconv.Atoi(rest[:digits])
		return listElement{index: index}, rest[digits+1:], err == nil
	}
	out := listElement{index: -1, keys: map[string]string{}}
	for {
		name, after, ok := strings.Cut(rest, "=")
		if !ok {
			return listElement{}, "", false
		}
		value, tail, ok := cutValue(after)
		if !ok || tail == "" {
			return listElement{}, "", false
		}
		if name == "" {
			out.value = &value
		} else {
			out.keys[name] = value
		}
		rest = tail[1:]
		if tail[0] == ']' {
			return out, rest, true
		}
		if tail[0] != ',' {
			return listElement{}, "", false
		}
	}
}

func leadingDigits(s string) int {
	n := 0
	for n < len(s) && s[n] >= '0' && s[n] <= '9' {
		n++
	}
	return n
}

// cutValue parses a quoted string, or a number or boolean that ends at a comma or
// closing bracket.
func cutValue(s string) (value, rest string, ok bool) {
	if !strings.HasPrefix(s, `"`) {
		end := strings.IndexAny(s, ",]")
		if end < 0 {
			return "", "", false
		}
		return s[:end], s[end:], true
	}
	quoted, err := strconv.QuotedPrefix(s)
	if err != nil {
		return "", "", false
	}
	value, err = strconv.Unquote(quoted)
	return value, s[len(quoted):], err == nil
}

// fits rates how well an item matches the element. 0 means that it doesn't match.
func (e listElement) fits(i int, item *yamlio.Node) int {
	switch {
	case e.index >= 0:
		return oneIf(i == e.index)
	case e.value != nil:
		return oneIf(item.Kind == yamlio.ScalarNode && item.Value == *e.value)
	case item.Kind == yamlio.MappingNode:
		return e.fittingKeys(item)
	}
	return 0
}

func oneIf(ok bool) int {
	if ok {
		return 1
	}
	return 0
}

// fittingKeys returns the number of matching keys. Some keys may be missing, because
// the server has defaults for them (protocol of a port). If any key differs, it returns
// 0.
func (e listElement) fittingKeys(item *yamlio.Node) int {
	found := 0
	for i := 0; i+1 < len(item.Content); i += 2 {
		want, ok := e.keys[item.Content[i].Value]
		if !ok {
			continue
		}
		if item.Content[i+1].Value != want {
			return 0
		}
		found++
	}
	return found
}
