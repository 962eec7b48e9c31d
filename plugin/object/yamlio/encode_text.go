package yamlio

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// literalHeader returns the header of a literal block for a multi-line text. ok is
// false if a block can't represent the text.
func literalHeader(text string) (header string, ok bool) {
	core := strings.TrimRight(text, "\n")
	if !strings.Contains(text, "\n") || strings.TrimSpace(core) == "" {
		return "", false
	}
	for _, r := range text {
		if r != '\n' && r != '\t' && !printable(r) {
			return "", false
		}
	}
	last := core[strings.LastIndexByte(core, '\n')+1:]
	if strings.TrimSpace(last) == "" {
		return "", false // some parsers remove trailing blanks
	}
	header = "|"
	if strings.IndexByte(" \t\n", text[0]) >= 0 {
		header += "2" // the first line doesn't show the indentation
	}
	switch len(text) - len(core) {
	case 0:
		header += "-"
	case 1:
	default:
		header += "+"
	}
	return header, true
}

// quoteText formats a text for one line, in the same style as kubectl. It uses no
// quotes if the text is unambiguous, double quotes if it could be read as another type,
// and single quotes if it contains YAML syntax.
func quoteText(text string) string {
	text = strings.ToValidUTF8(text, "\uFFFD")
	switch {
	case !printableText(text), text == "", ambiguous(text):
		return doubleQuoted(text)
	case plainSyntax(text):
		return text
	default:
		return "'" + strings.ReplaceAll(text, "'", "''") + "'"
	}
}

// ambiguous reports whether a parser for YAML 1.1 or 1.2 could read the plain text as a
// number, a boolean, a date or null.
func ambiguous(text string) bool {
	switch classify(text) {
	case textScalar:
		return false
	case unusual:
		return text == "<<" || numeric(text) || dateLike.MatchString(text) || sexagesimal.MatchString(text)
	default:
		return true
	}
}

var (
	yamlFloat   = regexp.MustCompile(`^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?$`)
	yamlSpecial = regexp.MustCompile(`^[-+]?\.(?i:inf|nan)$`)
	dateLike    = regexp.MustCompile(`^[0-9]{1,4}-[0-9]{1,2}-[0-9]{1,2}([Tt \t].*)?$`)
	sexagesimal = regexp.MustCompile(`^[-+]?[0-9][0-9_]*(:[0-5]?[0-9])+(\.[0-9_]*)?$`)
)

func numeric(text string) bool {
	bare := strings.ReplaceAll(text, "_", "")
	if yamlFloat.MatchString(bare) || yamlSpecial.MatchString(text) {
		return true
	}
	digits := strings.TrimLeft(bare, "+-")
	if _, err := strconv.ParseUint(digits, 0, 64); err == nil {
		return true
	}
	_, err := strconv.ParseFloat(bare, 64) // accepts hexadecimal floats
	return err == nil
}

// plainSyntax reports whether a printable text needs no quotes in block style.
func plainSyntax(text string) bool {
	if strings.HasPrefix(text, "---") || strings.HasPrefix(text, "...") || text == "=" {
		return false
	}
	if strings.IndexByte("?:,[]{}#&*!|>'\"%@`", text[0]) >= 0 {
		return false
	}
	if text == "-" || strings.HasPrefix(text, "- ") {
		return false
	}
	return strings.TrimSpace(text) == text &&
		!strings.HasSuffix(text, ":") && !strings.Contains(text, ": ") && !strings.Contains(text, " #")
}

func printableText(text string) bool {
	for _, r := range text {
		if !printable(r) {
			return false
		}
	}
	return true
}

// printable reports whether a character can be written unescaped. It excludes
// characters that some parsers treat as line ends, and characters that change how a
// terminal displays others, such as the text direction. The two joiners are allowed,
// because words and emoji need them.
func printable(r rune) bool {
	switch {
	case 0x20 <= r && r <= 0x7e: // most characters need no search in the tables of Unicode
		return true
	case r == '\u200C', r == '\u200D':
		return true
	case r == '\u2028', r == '\u2029', unicode.Is(unicode.Cf, r):
		return false
	case 0xa0 <= r && r <= 0xd7ff, 0xe000 <= r && r <= 0xfffd:
		return true
	default:
		return r >= 0x10000
	}
}

func doubleQuoted(text string) string {
	var out strings.Builder
	out.WriteByte('"')
	for _, r := range text {
		switch {
		case r == '"' || r == '\\':
			out.WriteByte('\\')
			out.WriteRune(r)
		case r == '\n':
			out.WriteString(`\n`)
		case r == '\t':
			out.WriteString(`\t`)
		case r == '\r':
			out.WriteString(`\r`)
		case printable(r):
			out.WriteRune(r)
		case r < 0x100:
			fmt.Fprintf(&out, `\x%02x`, r)
		case r > 0xffff:
			fmt.Fprintf(&out, `\U%08x`, r)
		default:
			fmt.Fprintf(&out, `\u%04x`, r)
		}
	}
	out.WriteByte('"')
	return out.String()
}
