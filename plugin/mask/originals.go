package mask

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"strings"
	"unicode/utf8"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// jsonPrefix precedes the JSON of a value in the input of its hash. The values of a Secret have no prefix.
const jsonPrefix = "json\x00"

// Originals has secret values, by the hex digits of their keyed hashes. A value is the input of its hash.
type Originals map[string][]byte

// original is one of Originals.
type original []byte

// decodeField returns the value of a field. It reports false for that of a Secret, and for a password.
func (o original) decodeField() (any, bool) {
	data, isJSON := bytes.CutPrefix(o, []byte(jsonPrefix))
	if !isJSON {
		return nil, false
	}
	value, err := object.DecodeValue(data)
	return value, err == nil
}

// add adds a value under its hash.
func (h Hasher) add(to Originals, input []byte) { to[h.hashDigits(input)] = input }

func (h Hasher) hashDigits(input []byte) string {
	sum := hmac.New(sha256.New, h.Key)
	sum.Write(input)
	return hex.EncodeToString(sum.Sum(nil))
}

func (h Hasher) addJSON(to Originals, value any) {
	if data, err := json.Marshal(value); err == nil { // other values have no hash either
		h.add(to, append([]byte(jsonPrefix), data...))
	}
}

// FindOriginals returns the values of a Secret, and those that the rules select. With outlines, it also returns the
// passwords of the texts. body may be nil.
func (h Hasher) FindOriginals(body map[string]any, rules []Rule, outlines Outlines) Originals {
	found := Originals{}
	if body == nil || len(h.Key) == 0 {
		return found
	}
	if isSecretObject(body) {
		w := walk{rules: secretRules(), seen: map[string]bool{}, replace: func(v maskedValue) any {
			if data, ok := v.bytes(); ok {
				h.add(found, data)
			}
			return nil
		}}
		w.applyKindRules(object.Copy(body), kindOr(body, kindName{}), nil)
	}
	w := walk{rules: rules, seen: map[string]bool{}, replace: func(v maskedValue) any {
		h.addJSON(found, v.value)
		return nil
	}}
	w.applyKindRules(object.Normalise(object.Copy(body)), kindOr(body, kindName{}), nil)
	h.addPasswords(found, body, outlines)
	return found
}

// IsEmpty reports whether the hash in a recorded Secret is that of an empty value.
func (h Hasher) IsEmpty(hash any) bool {
	return len(h.Key) > 0 && hash == keyedPrefix+h.hashDigits(nil)
}

// addPasswords also follows the outlines, since only another object may show that a word is a password.
func (h Hasher) addPasswords(to Originals, body map[string]any, outlines Outlines) {
	if len(outlines) == 0 {
		return
	}
	for _, p := range ListPasswords(body) {
		h.add(to, []byte(p.Value))
	}
	for _, o := range outlines {
		text, _ := o.Path.In(body).(string)
		for _, value := range o.extract(text) {
			h.add(to, []byte(value))
		}
	}
}

// Verify returns stored values under their true hashes, since other users can change them.
func (h Hasher) Verify(stored Originals) Originals {
	verified := Originals{}
	for _, input := range stored {
		h.add(verified, input)
	}
	return verified
}

// AsFields returns the values of Secrets as other objects repeat them: within a text, as text, and in base64.
func (h Hasher) AsFields(values Originals) Originals {
	out := Originals{}
	for _, input := range values {
		h.add(out, input)
		h.addJSON(out, string(input))
		h.addJSON(out, base64.StdEncoding.EncodeToString(input))
	}
	return out
}

// listHashes returns the digits of the keyed hashes in a recorded body.
func listHashes(recorded map[string]any) (all []string) {
	object.HasScalar(recorded, func(value any) bool {
		if digits, ok := cutDigits(value); ok {
			all = append(all, digits)
		}
		return false
	})
	return all
}

func cutDigits(value any) (string, bool) {
	text, _ := value.(string)
	return strings.TrimPrefix(text, keyedPrefix), IsKeyed(value)
}

// Reveal returns a copy of a recorded body with the known values in place of their hashes.
func (o Originals) Reveal(recorded map[string]any) map[string]any {
	out := revealAll(recorded, func(hash string) (any, bool) {
		return original(o[strings.TrimPrefix(hash, keyedPrefix)]).decodeField()
	})
	if isSecretObject(out) {
		o.revealData(out, "data", func(input []byte) (string, bool) {
			return base64.StdEncoding.EncodeToString(input), true
		})
		o.revealData(out, "stringData", func(input []byte) (string, bool) { return string(input), utf8.Valid(input) })
	}
	return out
}

func (o Originals) revealData(secret map[string]any, field string, encode func([]byte) (string, bool)) {
	values, _ := secret[field].(map[string]any)
	for key, value := range values {
		digits, isHash := cutDigits(value)
		input, isKnown := o[digits]
		text, ok := encode(input)
		if isHash && isKnown && ok {
			values[key] = text
		}
	}
}
