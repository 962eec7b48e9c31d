package yamlio

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Field is a key of a mapping.
type Field struct {
	Key string
	// Read gets the value and its path in the document. It isn't called if the key is missing, or
	// if the value is null and Null isn't set.
	Read func(value *Node, at string)
	Null bool
}

// Keys returns the names of the fields.
func Keys(fields []Field) []string {
	all := make([]string, len(fields))
	for i, f := range fields {
		all[i] = f.Key
	}
	return all
}

// Mapping reads a mapping that may only have these fields, in the order of the file. It returns
// false if the node isn't a mapping.
func (r *Reader) Mapping(n *Node, at string, fields ...Field) bool {
	pairs, ok := r.Pairs(n, at)
	r.rememberUnset(at, fields, pairs)
	for _, p := range pairs {
		i := slices.IndexFunc(fields, func(f Field) bool { return f.Key == p.Key.Value })
		switch {
		case i < 0 && r.Unknown != nil:
			r.Unknown(p.Key, at, Keys(fields))
		case i < 0:
			r.reportUnknownField(p.Key, at, fields)
		case fields[i].Null || !IsNull(p.Value):
			fields[i].Read(p.Value, Join(at, p.Key.Value))
		}
	}
	return ok
}

// Entries calls entry for each key of a mapping with arbitrary keys, in the order of the file. It
// returns false if the node isn't a mapping.
func (r *Reader) Entries(n *Node, at string, entry func(key, value *Node, at string)) bool {
	pairs, ok := r.Pairs(n, at)
	for _, p := range pairs {
		entry(p.Key, p.Value, Join(at, p.Key.Value))
	}
	return ok
}

// List calls item for each element of a list.
func (r *Reader) List(n *Node, at string, item func(value *Node, at string)) {
	if n.Kind != SequenceNode {
		r.Found(n, at, "wanted a list, found %s", KindOf(n))
		return
	}
	for i, c := range n.Content {
		item(Resolve(c), fmt.Sprintf("%s[%d]", at, i))
	}
}

// Text reads a string, which may be empty.
func (r *Reader) Text(n *Node, at string) string {
	if _, isWord := boolWord(n); isWord {
		r.Found(n, at, "wanted text, found the boolean word %s: put it in quotes", n.Value)
		return ""
	}
	text, ok := readScalar[string](n)
	if !ok {
		r.Found(n, at, "wanted text, found %s", KindOf(n))
	}
	return text
}

// readScalar returns the value of a scalar. ok is false if the node has another type.
func readScalar[T any](n *Node) (typed T, ok bool) {
	if n.Kind == ScalarNode {
		value, err := scalarValue(n)
		typed, ok = value.(T)
		ok = ok && err == nil
	}
	return typed, ok
}

// Filled reads a string that must not be blank.
func (r *Reader) Filled(n *Node, at string) string {
	text := r.Text(n, at)
	if strings.TrimSpace(text) == "" && IsText(n) {
		r.Found(n, at, "is empty")
		return ""
	}
	return text
}

// FilledTexts reads a list of strings that must not be blank.
func (r *Reader) FilledTexts(n *Node, at string) []string {
	all := []string{}
	r.List(n, at, func(value *Node, at string) { all = append(all, r.Filled(value, at)) })
	return all
}

// Texts reads a list of strings.
func (r *Reader) Texts(n *Node, at string) []string {
	var all []string
	r.List(n, at, func(value *Node, at string) { all = append(all, r.Text(value, at)) })
	return all
}

// TextMap reads a mapping of strings to strings.
func (r *Reader) TextMap(n *Node, at string) map[string]string {
	out := map[string]string{}
	r.Entries(n, at, func(key, value *Node, at string) { out[key.Value] = r.Text(value, at) })
	return out
}

// OneOf reads a string that must be one of the words, or empty.
func (r *Reader) OneOf(n *Node, at string, words ...string) string {
	if n.Value == "" && IsText(n) {
		return ""
	}
	return r.Word(n, at, words...)
}

// Word reads a string that must be one of the words.
func (r *Reader) Word(n *Node, at string, words ...string) string {
	word := r.Text(n, at)
	if IsText(n) && !slices.Contains(words, word) {
		r.Found(n, at, "wanted %s; found %q%s", strings.Join(words, ", "), word, wording.Near(word, words))
		return ""
	}
	return word
}

// Bool reads a boolean in any spelling of YAML 1.1.
func (r *Reader) Bool(n *Node, at string) bool {
	value, ok := readScalar[bool](n)
	if !ok && isPlain(n) {
		value, ok = BoolWord(n.Value)
	}
	if !ok {
		r.Found(n, at, "wanted true or false, found %s", KindOf(n))
	}
	return value
}

// Integer reads an integer from low to high.
func (r *Reader) Integer(n *Node, at string, low, high int64) int64 {
	number, ok := readScalar[int64](n)
	switch {
	case !ok:
		r.Found(n, at, "wanted a whole number, found %s", KindOf(n))
	case number < low && high == math.MaxInt64:
		r.Found(n, at, "wanted a whole number of at least %d, found %d", low, number)
	case number < low || number > high:
		r.Found(n, at, "wanted a whole number from %d to %d, found %d", low, high, number)
	default:
		return number
	}
	return 0
}

// maxCount limits numbers, so that a duration in seconds can't overflow.
const maxCount = 1 << 31

// Count reads a non-negative decimal integer. Unlike for Integer, 010 is ten.
func (r *Reader) Count(n *Node, at string) int {
	value, err := strconv.Atoi(n.Value)
	if n.Kind != ScalarNode || n.ShortTag() != "!!int" || err != nil || value < 0 || value > maxCount {
		found := KindOf(n)
		if n.ShortTag() == "!!int" {
			found = n.Value
		}
		r.Found(n, at, "wanted a whole number, 0 or more; found %s", found)
		return 0
	}
	return value
}

// Seconds reads a non-negative integer as a number of seconds.
func (r *Reader) Seconds(n *Node, at string) time.Duration {
	return time.Duration(r.Count(n, at)) * time.Second
}
