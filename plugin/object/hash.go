package object

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
)

// Hash returns the SHA-256 of an object's JSON in lower-case hex, without status and the
// server's metadata. It is the hash as the original tool computes it, with nulls and unchanged
// values. An attacker could guess the values of a Secret from this hash, so it is only
// used for comparisons and never stored.
func Hash(body map[string]any) (string, error) {
	content := StripServerFields(body)
	if content == nil {
		content = map[string]any{}
	}
	delete(content, "status")
	data, err := appendHashed(make([]byte, 0, 1024), content)
	if err != nil {
		return "", fmt.Errorf("content hash of %s: %w", RefOf(body), err)
	}
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:]), nil
}

// appendHashed appends the output of Go's encoding/json, without a copy and without reflection. It converts
// numbers as apimachinery's decoder does: to int64 if possible, otherwise to float64.
func appendHashed(out []byte, value any) (_ []byte, err error) {
	switch v := value.(type) {
	case map[string]any:
		keys := slices.AppendSeq(make([]string, 0, len(v)), maps.Keys(v))
		slices.Sort(keys)
		out = append(out, '{')
		for _, key := range keys {
			out, err = appendHashed(append(appendText(out, key), ':'), v[key])
			if err != nil {
				return nil, err
			}
			out = append(out, ',')
		}
		return append(out[:len(out)-min(len(v), 1)], '}'), nil
	case []any:
		out = append(out, '[')
		for _, item := range v {
			out, err = appendHashed(out, item)
			if err != nil {
				return nil, err
			}
			out = append(out, ',')
		}
		return append(out[:len(out)-min(len(v), 1)], ']'), nil
	case string:
		return appendText(out, v), nil
	case json.Number:
		value, err = apimachineryNumber(v)
		if err != nil {
			return nil, err
		}
	}
	text, err := json.Marshal(value)
	return append(out, text...), err
}

// appendText leaves every text that may need an escape to encoding/json.
func appendText(out []byte, text string) []byte {
	for _, c := range []byte(text) {
		if c < ' ' || c > '~' || c == '"' || c == '\\' || c == '<' || c == '>' || c == '&' {
			quoted, _ := json.Marshal(text) // a string can't fail
			return append(out, quoted...)
		}
	}
	return append(append(append(out, '"'), text...), '"')
}

func apimachineryNumber(n json.Number) (any, error) {
	if i, err := strconv.ParseInt(n.String(), 10, 64); err == nil {
		return i, nil
	}
	f, err := strconv.ParseFloat(n.String(), 64)
	if err != nil {
		return nil, errors.New("a number is out of the range of a float64")
	}
	return f, nil
}
