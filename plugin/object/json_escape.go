package object

import (
	"fmt"
	"unicode"
	"unicode/utf8"
)

// IsVisible reports whether a character is visible and doesn't affect other characters.
// The ideographic space is common in Japanese text, but unicode.IsPrint only accepts
// the ASCII space.
func IsVisible(r rune) bool {
	return unicode.IsPrint(r) || r == '\u3000'
}

// EscapeJSON replaces invisible characters with \u escapes. In JSON, they only occur
// inside strings, so the value stays the same.
func EscapeJSON(data []byte) []byte {
	var out []byte
	start := 0
	for i := 0; i < len(data); {
		if data[i] >= ' ' && data[i] <= '~' || data[i] == '\n' {
			i++
			continue
		}
		r, size := utf8.DecodeRune(data[i:])
		if !IsVisible(r) {
			out = append(out, data[start:i]...)
			out = appendJSONRune(out, r)
			start = i + size
		}
		i += size
	}
	if start == 0 {
		return data
	}
	return append(out, data[start:]...)
}

func appendJSONRune(out []byte, r rune) []byte {
	if r > 0xffff {
		r -= 0x10000
		return fmt.Appendf(out, `\u%04x\u%04x`, 0xd800+r>>10, 0xdc00+r&0x3ff)
	}
	return fmt.Appendf(out, `\u%04x`, r)
}
