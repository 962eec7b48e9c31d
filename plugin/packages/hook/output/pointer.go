package output

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// pointer is a parsed JSON pointer (RFC 6901). An empty pointer means the whole document.
type pointer []string

var unescape = strings.NewReplacer("~1", "/", "~0", "~")

func parsePointer(text string) (pointer, error) {
	if text == "" {
		return nil, nil
	}
	if text[0] != '/' {
		return nil, errors.New("wanted a path that begins with /")
	}
	for i := range len(text) {
		if text[i] == '~' && (i+1 == len(text) || (text[i+1] != '0' && text[i+1] != '1')) {
			return nil, errors.New("invalid escape (write ~0 for ~, and ~1 for / in a key)")
		}
	}
	var p pointer
	for token := range strings.SplitSeq(text[1:], "/") {
		p = append(p, unescape.Replace(token))
	}
	return p, nil
}

// String returns the pointer as text.
func (p pointer) String() string {
	var b strings.Builder
	for _, token := range p {
		b.WriteByte('/')
		b.WriteString(strings.ReplaceAll(strings.ReplaceAll(token, "~", "~0"), "/", "~1"))
	}
	return b.String()
}

// isWithin reports whether p equals q or is below it.
func (p pointer) isWithin(q pointer) bool {
	if len(p) < len(q) {
		return false
	}
	for i := range q {
		if p[i] != q[i] {
			return false
		}
	}
	return true
}

// mayIndex reports whether a token of the path could be a list index.
func (p pointer) mayIndex() bool {
	for _, token := range p {
		_, err := strconv.ParseUint(token, 10, 64)
		if err == nil || token == endOfList {
			return true
		}
	}
	return false
}

// endOfList is the index after the last element.
const endOfList = "-"

// absentError reports a path that doesn't exist.
type absentError struct{ path pointer }

// Error names the part of the path that doesn't exist.
func (e *absentError) Error() string { return fmt.Sprintf("path %s not found", e.path) }

// get returns the value at a path.
func get(value any, p pointer) (any, error) {
	for i, token := range p {
		switch v := value.(type) {
		case map[string]any:
			next, ok := v[token]
			if !ok {
				return nil, &absentError{p[:i+1]}
			}
			value = next
		case []any:
			at, err := parseIndex(token, len(v)-1)
			if err != nil {
				return nil, &absentError{p[:i+1]}
			}
			value = v[at]
		default:
			return nil, &absentError{p[:i+1]}
		}
	}
	return value, nil
}

// parseIndex parses a list index from 0 to maxIndex.
func parseIndex(token string, maxIndex int) (int, error) {
	at, err := strconv.Atoi(token)
	if err != nil || at < 0 || at > maxIndex || strconv.Itoa(at) != token {
		return 0, errors.New("invalid list index")
	}
	return at, nil
}

// editParent returns a copy of value in which edit has changed the parent of the last token. It
// copies only the values on the path.
func editParent(value any, p, whole pointer, edit func(parent any, token string) (any, error)) (any, error) {
	if len(p) == 1 {
		return edit(value, p[0])
	}
	here := whole[:len(whole)-len(p)+1]
	switch v := value.(type) {
	case map[string]any:
		child, ok := v[p[0]]
		if !ok {
			return nil, &absentError{here}
		}
		next, err := editParent(child, p[1:], whole, edit)
		if err != nil {
			return nil, err
		}
		return withKey(v, p[0], next), nil
	case []any:
		at, err := parseIndex(p[0], len(v)-1)
		if err != nil {
			return nil, &absentError{here}
		}
		next, err := editParent(v[at], p[1:], whole, edit)
		if err != nil {
			return nil, err
		}
		out := append([]any(nil), v...)
		out[at] = next
		return out, nil
	}
	return nil, &absentError{here}
}

func withKey(m map[string]any, key string, value any) map[string]any {
	out := make(map[string]any, len(m)+1)
	for k, v := range m {
		out[k] = v
	}
	out[key] = value
	return out
}

func withoutKey(m map[string]any, key string) map[string]any {
	out := make(map[string]any, len(m))
	for k, v := range m {
		if k != key {
			out[k] = v
		}
	}
	return out
}
