package host

import (
	"path/filepath"
	"runtime"
	"strings"
	"unicode"
)

// QuoteArgument returns a value as a shell reads it.
func QuoteArgument(value string) string {
	needsQuotes := func(r rune) bool {
		return !unicode.IsLetter(r) &&
			!unicode.IsDigit(r) &&
			!strings.ContainsRune("-_./:@", r) &&
			r != filepath.Separator
	}
	if !strings.ContainsFunc(value, needsQuotes) {
		return value
	}
	if runtime.GOOS == "windows" { // cmd.exe has no single quotes
		return `"` + strings.ReplaceAll(value, `"`, `\"`) + `"`
	}
	return "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
}
