package yamlio

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Pair is an entry of a mapping. Key.Value is the text of the key. Aliases are resolved.
type Pair struct{ Key, Value *Node }

// Pairs returns the entries of a mapping and of its merge keys. Each key occurs once.
func (r *Reader) Pairs(n *Node, at string) ([]Pair, bool) {
	n = Resolve(n)
	if n.Kind != MappingNode {
		r.Found(n, at, "wanted a mapping, found %s", KindOf(n))
		return nil, false
	}
	return r.pairs(n, &path{key: at}), true
}

func (r *Reader) pairs(n *Node, at *path) []Pair {
	all := pairList{pairs: make([]Pair, 0, len(n.Content)/2)}
	written := make(map[string]*Node, len(n.Content)/2)
	var deferred []Pair
	for i := 0; i+1 < len(n.Content); i += 2 {
		key := n.Content[i]
		value := Resolve(n.Content[i+1])
		isMerge := isMergeKey(key)
		if isMerge && r.Dialect.prefersOwnKeys() {
			deferred = append(deferred, r.readMergeKey(value, at)...)
			continue
		}
		named := r.key(key, at)
		if named == nil {
			continue
		}
		first := written[named.Value]
		if first == nil {
			written[named.Value] = named
		} else if !r.acceptRepeated(key, first, at) {
			continue
		}
		if isMerge {
			r.override(&all, key, r.readMergeKey(value, at), written, at)
		} else {
			all.set(Pair{named, value})
		}
	}
	all.fill(deferred)
	return all.pairs
}

// acceptRepeated reports a key that a mapping has twice. It returns true if the second one counts.
func (r *Reader) acceptRepeated(key, first *Node, at *path) bool {
	const twice = "key %q is defined twice, first on line %d"
	if !r.Dialect.allowsRepeatedKeys() {
		r.refuse(key, at, twice, first.Value, r.Line(first))
		return false
	}
	r.warnAboutMistake(key, at, twice+"; the last one is used", first.Value, r.Line(first))
	return true
}

// override adds the entries of a merge key as kubectl does: they replace earlier ones.
func (r *Reader) override(all *pairList, key *Node, merged []Pair, written map[string]*Node, at *path) {
	var lost []string
	for _, p := range merged {
		all.set(p)
		if written[p.Key.Value] != nil {
			lost = append(lost, p.Key.Value)
		}
	}
	slices.Sort(lost)
	if len(lost) > 0 {
		r.warnAboutMistake(key, at, "the merge key << overrides %s, which is defined before it; put << first",
			strings.Join(lost, ", "))
	}
}

// isMergeKey recognises the key "<<", which includes the keys of other mappings.
func isMergeKey(n *Node) bool {
	return n.Value == "<<" && (isPlain(n) || n.Tag == "!!merge")
}

// readMergeKey returns the entries of a merge key. Its value is a mapping, or a list of mappings in which
// earlier ones win.
func (r *Reader) readMergeKey(n *Node, at *path) []Pair {
	sources := []*Node{n}
	if n.Kind == SequenceNode {
		sources = n.Content
	}
	var all pairList
	for _, source := range sources {
		source = Resolve(source)
		if source.Kind != MappingNode {
			r.Found(source, at.String(), "wanted a mapping after <<, found %s", KindOf(source))
			continue
		}
		all.fill(r.pairs(source, at))
	}
	return all.pairs
}

// key returns a node with the text of a key, or nil after a mistake.
func (r *Reader) key(n *Node, at *path) *Node {
	target := Resolve(n)
	text := target.Value
	ok := target.Kind == ScalarNode
	word, isWord := boolWord(target)
	switch {
	case !ok || r.Dialect.keepsKeys() || (isWord && r.Dialect.keepsWordKeys()):
	case isWord && r.Dialect.refusesWordKeys():
		r.refuse(n, at, "the plain key %s is read as the boolean %t; quote it", text, word)
		return nil
	default:
		text, ok = keyText(target)
	}
	switch {
	case !ok:
		r.refuse(n, at, "wanted text as key, found %s", KindOf(target))
		return nil
	case target == n && text == n.Value && (r.Dialect.keepsKeys() || !isPlain(n) || classify(text) == textScalar):
		return n
	case text != target.Value && isPlain(target):
		r.warnAboutMistake(n, at, "the plain key %s is read as %q; quote it to keep it", target.Value, text)
	}
	return &Node{Kind: ScalarNode, Style: yaml.DoubleQuotedStyle, Value: text, Line: n.Line, Column: n.Column}
}

// pairList keeps pairs in the order in which their keys first occur.
type pairList struct {
	pairs []Pair
	index map[string]int
}

// set adds a pair, or replaces the pair with the same key.
func (l *pairList) set(p Pair) {
	if i, exists := l.index[p.Key.Value]; exists {
		l.pairs[i] = p
		return
	}
	if l.index == nil {
		l.index = make(map[string]int, cap(l.pairs))
	}
	l.index[p.Key.Value] = len(l.pairs)
	l.pairs = append(l.pairs, p)
}

// fill adds the pairs whose keys are missing.
func (l *pairList) fill(pairs []Pair) {
	for _, p := range pairs {
		if _, exists := l.index[p.Key.Value]; !exists {
			l.set(p)
		}
	}
}
