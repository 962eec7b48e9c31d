package mask

import (
	"cmp"
	"iter"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// This file turns the hash of a field and its outline into a text again.

// Passwords are known values for the outlines of a record. The zero value has none.
type Passwords struct {
	byHash Originals
	// fields has the passwords of each field, for outlines without hashes.
	fields [][]string
}

// FindPasswords returns the passwords of live objects, and the values of the Secrets among them.
func (h Hasher) FindPasswords(bodies ...map[string]any) Passwords {
	var fields [][]string
	manifest := FindInManifest(bodies)
	for _, body := range bodies {
		for _, p := range findPasswords(body, manifest) {
			fields = append(fields, p.listValues())
		}
	}
	for _, body := range slice.Filter(bodies, isSecretObject) {
		for _, value := range slices.Concat(listGeneratedValues(body), slices.Collect(maps.Values(decodeSecret(body)))) {
			fields = append(fields, []string{value})
		}
	}
	slices.SortFunc(fields, slices.Compare)
	found := Passwords{byHash: Originals{}, fields: slices.CompactFunc(fields, slices.Equal)}
	for _, value := range slices.Concat(found.fields...) {
		h.add(found.byHash, []byte(value))
		h.addJSON(found.byHash, value)
	}
	return found
}

// AsPasswords returns the values for [Hasher.Fill].
func (o Originals) AsPasswords() Passwords { return Passwords{byHash: o} }

// Fill returns a copy of a recorded body. It replaces a hash by its outline with passwords, if the result has that hash.
func (h Hasher) Fill(recorded map[string]any, outlines Outlines, known ...Passwords) map[string]any {
	out := object.Copy(recorded)
	for _, o := range outlines {
		hash := o.Path.In(recorded)
		if !IsKeyed(hash) {
			continue
		}
		for text := range o.listCandidates(hash, known) {
			if h.hashJSON(text) == hash {
				setAt(out, o.Path, text)
				break
			}
		}
	}
	return out
}

// listCandidates yields the texts that a field with this hash may have.
func (o Outline) listCandidates(hash any, known []Passwords) iter.Seq[string] {
	return func(yield func(string) bool) {
		digits, _ := cutDigits(hash)
		switch {
		case o.Text == Hidden:
			text, _ := findValue(digits, known).decodeField()
			if whole, isText := text.(string); isText {
				yield(whole)
			}
		case len(o.Hashes) > 0:
			yield(o.unfold(digits, known))
		default:
			for _, from := range known {
				for _, values := range from.fields {
					if !yield(o.interleave(values)) {
						return
					}
				}
			}
		}
	}
}

// findValue returns nil for an unknown hash.
func findValue(digits string, known []Passwords) original {
	for _, from := range known {
		if value, isKnown := from.byHash[digits]; isKnown {
			return value
		}
	}
	return nil
}

// unfold returns the text with a stand-in for each unknown password. fieldDigits is the hash of the whole field.
func (o Outline) unfold(fieldDigits string, known []Passwords) string {
	if len(o.Hashes) == 0 {
		return o.interleave([]string{keyedPrefix + fieldDigits})
	}
	values := make([]string, len(o.Hashes))
	for i, digits := range o.Hashes {
		values[i] = cmp.Or(string(findValue(digits, known)), keyedPrefix+digits)
	}
	return o.interleave(values)
}

// interleave repeats the last value if there are too few.
func (o Outline) interleave(values []string) string {
	var out strings.Builder
	for i, part := range strings.Split(o.Text, Hidden) {
		if i > 0 {
			out.WriteString(values[min(i, len(values))-1])
		}
		out.WriteString(part)
	}
	return out.String()
}

// Unfold returns a copy of a recorded body for comparing and showing. The remaining hashes of texts are replaced by their
// outlines. The keyed hash of an unknown password stands in for it, and every Masker marks that. Never write the result.
func (all Outlines) Unfold(recorded map[string]any, known ...Passwords) map[string]any {
	readable := slice.Filter(all.Evident(), func(o Outline) bool { return o.Text != Hidden })
	if len(readable) == 0 || recorded == nil {
		return recorded
	}
	out := object.Copy(recorded)
	for _, o := range readable {
		if digits, isHash := cutDigits(o.Path.In(recorded)); isHash {
			setAt(out, o.Path, o.unfold(digits, known))
		}
	}
	return out
}

var standIn = regexp.MustCompile(keyedPrefix + `[0-9a-f]{64}`)

func findStandIns(text string) (found []span) {
	if !strings.Contains(text, keyedPrefix) {
		return nil
	}
	for _, match := range standIn.FindAllStringIndex(text, -1) {
		found = append(found, span{from: match[0], to: match[1]})
	}
	return found
}

// FillByName is Fill for passwords that are lost. It takes the only password of the same name that the current bodies
// have in place of each. A field stays a hash unless all its passwords are found.
func (all Outlines) FillByName(recorded map[string]any, current []map[string]any, known ...Passwords) map[string]any {
	unfolded := all.Unfold(recorded, known...)
	own := ListPasswords(unfolded)
	successors := map[string]sets.Set[string]{}
	for _, body := range current {
		for _, p := range slice.Reject(ListPasswords(body), sets.New(own...).Has) {
			successors[p.Name] = successors[p.Name].Clone().Insert(p.Value)
		}
	}
	lost := map[string]sets.Set[string]{}
	for _, p := range slice.Filter(own, func(p Password) bool { return IsKeyed(p.Value) }) {
		lost[p.Name] = lost[p.Name].Clone().Insert(p.Value)
	}
	values := map[Password]string{}
	for name, hashes := range lost {
		if len(hashes) == 1 && len(successors[name]) == 1 {
			values[Password{Name: name, Value: hashes.UnsortedList()[0]}] = successors[name].UnsortedList()[0]
		}
	}
	out := ReplacePasswords(unfolded, values)
	for _, o := range all {
		if text, _ := o.Path.In(out).(string); standIn.MatchString(text) {
			setAt(out, o.Path, o.Path.In(recorded))
		}
	}
	return out
}

// extract returns the texts between the parts of the outline. They are its passwords if the text is that of the outline.
func (o Outline) extract(text string) (values []string) {
	parts := strings.Split(o.Text, Hidden)
	rest, hasStart := strings.CutPrefix(text, parts[0])
	rest, hasEnd := strings.CutSuffix(rest, parts[len(parts)-1])
	if len(parts) == 1 || !hasStart || !hasEnd {
		return nil
	}
	for _, part := range parts[1 : len(parts)-1] {
		var value string
		value, rest, _ = strings.Cut(rest, part)
		values = append(values, value)
	}
	return append(values, rest)
}
