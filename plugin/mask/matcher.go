package mask

import (
	"bytes"
	"slices"
	"strings"
)

// minSecretBytes is the minimum length of secrets that are hidden everywhere. A shorter
// secret would match parts of many words.
const minSecretBytes = 4

// matcher finds whole secrets in texts. It has a tree for each layer of a [Secrets].
type matcher []*patternTree

// patternTree has patterns. The cost of a search doesn't depend on their number, even if they begin alike.
type patternTree struct {
	begins [1 << 16 / 8]byte // a bit for the first two bytes, which exclude nearly all positions
	root   patternNode
}

// patternNode is a node of a radix tree of patterns. A pattern is one spelling of a secret: the secret "a b c" has
// the patterns "a b c" and "a+b+c".
type patternNode struct {
	// text follows the text of the parent. firsts has the first byte of each child's text.
	text     string
	firsts   []byte
	children []*patternNode
	// endsPattern marks the end of a pattern. endsWord marks a pattern that only counts without a letter, a digit or
	// one of -_./ next to it.
	endsPattern, endsWord bool
}

// add adds a pattern exactly as it is.
func (m *patternTree) add(text string, word bool) {
	if len(text) < minSecretBytes {
		return
	}
	index, bit := locateBit(text[0], text[1])
	m.begins[index] |= bit
	n := &m.root
	for text != "" {
		n = n.addChild(text)
		text = text[len(n.text):]
	}
	n.endsPattern = n.endsPattern || !word
	n.endsWord = n.endsWord || word
}

// locateBit returns the place of two bytes in patternTree.begins.
func locateBit(first, second byte) (index int, bit byte) {
	return int(first)<<5 | int(second>>3), 1 << (second & 7)
}

// addChild returns a child whose text is the start of this text. It adds or splits one if necessary.
func (n *patternNode) addChild(text string) *patternNode {
	i := bytes.IndexByte(n.firsts, text[0])
	if i < 0 {
		n.firsts = append(n.firsts, text[0])
		n.children = append(n.children, &patternNode{text: text})
		return n.children[len(n.children)-1]
	}
	child := n.children[i]
	common := 1
	for common < min(len(text), len(child.text)) && text[common] == child.text[common] {
		common++
	}
	if common < len(child.text) {
		child.text = child.text[common:]
		n.children[i] = &patternNode{text: text[:common], firsts: []byte{child.text[0]}, children: []*patternNode{child}}
	}
	return n.children[i]
}

// addSecret adds the patterns of a secret. A search also looks at the layers of a text, which are the results of
// unescaping it. The secret "50%25" is "50%" in such a layer, so the secret's own layers are patterns too.
func (m *patternTree) addSecret(secret string, word bool) {
	for _, spelling := range slices.Compact([]string{secret, strings.ReplaceAll(secret, " ", "+")}) {
		for layer := range (view{text: spelling}).layers() {
			m.add(layer.text, word)
			// In a layer of the text, a last backslash may have escaped the next character.
			m.add(strings.TrimRight(layer.text, `\`), word)
		}
	}
}

// matchLength returns the length of the longest pattern at position i, or 0.
func (m matcher) matchLength(text string, i int) (longest int) {
	for _, tree := range m {
		longest = max(longest, tree.matchLength(text, i))
	}
	return longest
}

func (m *patternTree) matchLength(text string, i int) int {
	if i+minSecretBytes > len(text) {
		return 0
	}
	index, bit := locateBit(text[i], text[i+1])
	if m.begins[index]&bit == 0 {
		return 0
	}
	longest := 0
	for n, end := &m.root, i; end < len(text); {
		next := bytes.IndexByte(n.firsts, text[end])
		if next < 0 || !strings.HasPrefix(text[end:], n.children[next].text) {
			break
		}
		n = n.children[next]
		end += len(n.text)
		if n.endsPattern || (n.endsWord && !isWordByte(text, i-1) && !isWordByte(text, end)) {
			longest = end - i
		}
	}
	return longest
}

// isWordByte reports whether the byte at i is part of a word.
func isWordByte(text string, i int) bool {
	return i >= 0 &&
		i < len(text) &&
		(isLetter(text[i]) || ('0' <= text[i] && text[i] <= '9') || strings.IndexByte("-_./", text[i]) >= 0)
}

// isIn reports whether a layer of a text contains one of the patterns.
func (m matcher) isIn(text string) bool {
	for layer := range (view{text: text}).layers() {
		for i := range len(layer.text) {
			if m.matchLength(layer.text, i) > 0 {
				return true
			}
		}
	}
	return false
}

// mark marks the bytes of the original text that a view shows as patterns.
func (m matcher) mark(v view, hidden []bool) {
	for i := range len(v.text) {
		size := m.matchLength(v.text, i)
		if size > 0 {
			from, _ := v.span(i)
			_, to := v.span(i + size - 1)
			hide(hidden, from, to)
		}
	}
}
