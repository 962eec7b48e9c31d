package mask

import (
	"bytes"
	"slices"
	"strings"
)

// minSecretBytes is the minimum length of secrets that are hidden everywhere. A shorter
// secret would match parts of many words.
const minSecretBytes = 4

// matcher finds whole secrets in texts. The cost of a search doesn't depend on the number of secrets,
// even if they begin alike.
type matcher struct {
	begins [1 << 16 / 8]byte // a bit for the first two bytes, which exclude nearly all positions
	root   runNode
}

// runNode is a node of a radix tree of runs. A run is one notation of a value.
type runNode struct {
	// text follows the text of the parent. firsts has the first byte of each child's text.
	text     string
	firsts   []byte
	children []*runNode
	// endsRun marks the end of a run. endsWord marks a run that only counts without a letter, a digit or
	// one of -_./ next to it.
	endsRun, endsWord bool
}

// add adds a run exactly as it is.
func (m *matcher) add(text string, word bool) {
	if len(text) < minSecretBytes {
		return
	}
	m.begins[int(text[0])<<5|int(text[1]>>3)] |= 1 << (text[1] & 7)
	n := &m.root
	for text != "" {
		n = n.addChild(text)
		text = text[len(n.text):]
	}
	n.endsRun = n.endsRun || !word
	n.endsWord = n.endsWord || word
}

// addChild returns a child whose text is the start of this text. It adds or splits one if necessary.
func (n *runNode) addChild(text string) *runNode {
	i := bytes.IndexByte(n.firsts, text[0])
	if i < 0 {
		n.firsts = append(n.firsts, text[0])
		n.children = append(n.children, &runNode{text: text})
		return n.children[len(n.children)-1]
	}
	child := n.children[i]
	common := 1
	for common < min(len(text), len(child.text)) && text[common] == child.text[common] {
		common++
	}
	if common < len(child.text) {
		child.text = child.text[common:]
		n.children[i] = &runNode{text: text[:common], firsts: []byte{child.text[0]}, children: []*runNode{child}}
	}
	return n.children[i]
}

// addSecret adds a secret for a search in the layers of a text. A secret may itself look escaped,
// and a layer then changes it too. So its own layers are added, and its form in a URL's query.
func (m *matcher) addSecret(secret string, word bool) {
	for _, spelling := range slices.Compact([]string{secret, strings.ReplaceAll(secret, " ", "+")}) {
		for layer := range (view{text: spelling}).layers() {
			m.add(layer.text, word)
			// In a layer of the text, a last backslash may have escaped the next character.
			m.add(strings.TrimRight(layer.text, `\`), word)
		}
	}
}

// at returns the length of the longest run at position i, or 0.
func (m *matcher) at(text string, i int) int {
	if i+minSecretBytes > len(text) || m.begins[int(text[i])<<5|int(text[i+1]>>3)]&(1<<(text[i+1]&7)) == 0 {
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
		if n.endsRun || (n.endsWord && !isWordByte(text, i-1) && !isWordByte(text, end)) {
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

// isIn reports whether a layer of a text contains one of the runs.
func (m *matcher) isIn(text string) bool {
	for layer := range (view{text: text}).layers() {
		for i := range len(layer.text) {
			if m.at(layer.text, i) > 0 {
				return true
			}
		}
	}
	return false
}

// mark marks the bytes of the original text that a view shows as runs.
func (m *matcher) mark(v view, hidden []bool) {
	for i := range len(v.text) {
		size := m.at(v.text, i)
		if size > 0 {
			from, _ := v.span(i)
			_, to := v.span(i + size - 1)
			hide(hidden, from, to)
		}
	}
}
