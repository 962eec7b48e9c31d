package mask

import (
	"slices"
	"strings"
)

// minSecretBytes is the minimum length of secrets that are hidden everywhere. A shorter
// secret would match parts of many words.
const minSecretBytes = 4

// matcher finds whole secrets in texts. It groups them by their first bytes. This is fast
// because a text is short, but a Secret may have a megabyte.
type matcher struct {
	begins [1 << 16 / 8]byte // a bit for the first two bytes, which exclude nearly all positions
	runs   map[string][]secretRun
}

// secretRun is one notation of a value.
type secretRun struct {
	text string
	// word means that the run only counts without a letter, a digit or one of -_./ next to it.
	word bool
}

// add adds a run exactly as it is.
func (m *matcher) add(text string, word bool) {
	if len(text) < minSecretBytes {
		return
	}
	if m.runs == nil {
		m.runs = map[string][]secretRun{}
	}
	m.begins[int(text[0])<<5|int(text[1]>>3)] |= 1 << (text[1] & 7)
	if key, run := text[:minSecretBytes], (secretRun{text, word}); !slices.Contains(m.runs[key], run) {
		m.runs[key] = append(m.runs[key], run)
	}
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
	for _, run := range m.runs[text[i:i+minSecretBytes]] {
		end := i + len(run.text)
		if strings.HasPrefix(text[i:], run.text) && (!run.word || !isWordByte(text, i-1) && !isWordByte(text, end)) {
			longest = max(longest, len(run.text))
		}
	}
	return longest
}

// isWordByte reports whether the byte at i is part of a word.
func isWordByte(text string, i int) bool {
	return i >= 0 && i < len(text) && (isLetter(text[i]) || '0' <= text[i] && text[i] <= '9' || strings.IndexByte("-_./", text[i]) >= 0)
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
		if size := m.at(v.text, i); size > 0 {
			from, _ := v.span(i)
			_, to := v.span(i + size - 1)
			hide(hidden, from, to)
		}
	}
}
