package mask

import (
	"encoding/base64"
	"encoding/hex"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// secretLists has secrets by their origin.
type secretLists struct {
	// values come from secret sources.
	values []string
	// guesses are only likely to be secret, for example because of their names.
	guesses []string
	// contents come from the masked places of objects.
	contents []string
	// copies and secretNames are for the password rule, see FindInManifest.
	copies, secretNames []string
	// passwords are results of the password rule. They are hidden in messages, but not in other objects.
	passwords []string
	// publicNames stay visible in messages, see keepNames.
	publicNames []string
}

func (l *secretLists) fields() []*[]string {
	return []*[]string{&l.values, &l.guesses, &l.contents, &l.copies, &l.secretNames, &l.passwords, &l.publicNames}
}

func (l *secretLists) count() (count int) {
	for _, list := range l.fields() {
		count += len(*list)
	}
	return count
}

func joinLists(layers []*layer) (joined secretLists) {
	for _, l := range layers {
		own := l.fields()
		for i, list := range joined.fields() {
			*list = append(*list, *own[i]...)
		}
	}
	return joined
}

// layer is an immutable part of a Secrets. Its lists are sorted.
type layer struct {
	secretLists
	// short has the secrets that are too short for the tree.
	short map[string]bool
	tree  patternTree
	// sources has only the values. copyTree finds copies, and messageTree also finds passwords and their parts. Each may return nil.
	sources               func() *layer
	copyTree, messageTree func() *patternTree
}

const (
	// minSubstringBytes is the minimum length of values that are found inside of words.
	minSubstringBytes = 8
	// minLineBytes is the minimum length of a line that counts as a secret by itself.
	// Templates indent the lines of keys and certificates, so the whole value may not
	// match.
	minLineBytes = 16
	// maxEncodedBytes limits the part of a value whose encodings are kept. It is too long to be guessed.
	maxEncodedBytes = 256
)

// compileLayer returns nil if the lists have nothing of use.
func compileLayer(lists secretLists) *layer {
	for _, list := range lists.fields() {
		*list = sortedSet(slices.Clone(*list))
	}
	l := &layer{secretLists: lists, short: map[string]bool{}}
	l.values = l.addValues(lists.values)
	l.guesses = l.addValues(lists.guesses)
	l.contents = slices.DeleteFunc(l.contents, func(text string) bool { return text == "" || text == Value }) // masked before
	for _, content := range l.contents {
		l.add(content, false)
	}
	if l.count() == 0 {
		return nil
	}
	l.copyTree = sync.OnceValue(func() *patternTree { return compileCopies(l.copies) })
	l.messageTree = sync.OnceValue(l.compileForMessages)
	l.sources = sync.OnceValue(func() *layer {
		if !l.hasGuesses() {
			return l
		}
		return compileLayer(secretLists{values: l.values, publicNames: l.publicNames})
	})
	return l
}

func (l *layer) hasGuesses() bool { return len(l.guesses)+len(l.contents) > 0 }

// valueTree returns nil for a layer without values, guesses and contents.
func (l *layer) valueTree() *patternTree {
	if len(l.values) == 0 && !l.hasGuesses() {
		return nil
	}
	return &l.tree
}

// addValues returns the values that it has added.
func (l *layer) addValues(values []string) (added []string) {
	for _, value := range values {
		bare := strings.TrimSpace(value)
		if isDistinctive(bare) {
			added = append(added, value)
			l.add(bare, len(bare) < minSubstringBytes)
			l.addEncodings(bare, value, bare+"\n") // with a trailing newline, as shells often encode it
		}
	}
	return added
}

func (l *layer) add(value string, word bool) {
	if len(value) < minSecretBytes {
		l.short[value] = true
		l.short[base64.StdEncoding.EncodeToString([]byte(value))] = true
		return
	}
	l.tree.addSecret(value, word)
}

// addEncodings adds the encoded forms of a value, because decoding every word of every object would
// be slow. spellings are variants that are only searched in base64.
func (l *layer) addEncodings(value string, spellings ...string) {
	if len(value) < minSecretBytes {
		return
	}
	if len(value) > maxEncodedBytes {
		value = value[:maxEncodedBytes]
		spellings = nil
	}
	word := len(value) < minSubstringBytes
	forms := append(numberForms(value), hex.EncodeToString([]byte(value)), base64.RawURLEncoding.EncodeToString([]byte(value)))
	for _, spelling := range append(spellings, value) {
		forms = append(forms, base64.RawStdEncoding.EncodeToString([]byte(spelling)))
	}
	if !word {
		forms = append(forms, insideBase64(value)...)
	}
	for _, form := range forms {
		l.tree.add(form, word)
	}
}

// numberForms returns the notations that YAML and Helm's templates use for a number.
func numberForms(value string) []string {
	number, err := strconv.ParseFloat(value, 64)
	if err != nil {
		return nil
	}
	return []string{strconv.FormatFloat(number, 'f', -1, 64), strconv.FormatFloat(number, 'g', -1, 64)}
}

// insideBase64 returns the characters of a value in the base64 of a longer text. Base64
// encodes groups of three bytes, so there is one result for each position in a group.
func insideBase64(value string) []string {
	var forms []string
	for skipped, first := range []int{0, 2, 3} {
		data := append(make([]byte, skipped), value...)
		last := len(data) * 8 / 6
		for _, encoding := range []*base64.Encoding{base64.RawStdEncoding, base64.RawURLEncoding} {
			forms = append(forms, encoding.EncodeToString(data)[first:last])
		}
	}
	return forms
}
