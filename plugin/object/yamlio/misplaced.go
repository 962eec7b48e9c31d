package yamlio

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// rememberUnset stores the fields that a mapping doesn't set, for the messages of its children.
func (r *Reader) rememberUnset(at string, fields []Field, pairs []Pair) {
	if r.unset == nil {
		r.unset = map[string][]string{}
	}
	r.unset[at] = slices.DeleteFunc(Keys(fields), func(key string) bool {
		hasKey := func(p Pair) bool { return p.Key.Value == key }
		return slices.ContainsFunc(pairs, hasKey)
	})
}

func (r *Reader) reportUnknownField(key *Node, at string, fields []Field) {
	advice, isTypo := r.advise(key.Value, at, fields)
	r.Loose(key, at, "unknown field %q%s", key.Value, advice)
	if !r.Lenient {
		r.Faults[len(r.Faults)-1].isTypo = isTypo
	}
}

// advise returns the end of a message about an unknown key of the mapping at a path. A key that the
// parent lacks is probably indented too far.
func (r *Reader) advise(key, at string, fields []Field) (advice string, isTypo bool) {
	i := strings.LastIndex(at, ".")
	parent := at[:max(i, 0)]
	block := at[i+1:]
	if at != "" && slices.Contains(r.unset[parent], key) {
		block, _, _ = strings.Cut(block, "[")
		return `; move it one level up, next to "` + block + `"`, true
	}
	return wording.DidYouMean(key, Keys(fields)), wording.Near(key, Keys(fields)) != ""
}
