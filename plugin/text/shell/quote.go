package shell

import (
	"path/filepath"
	"runtime"
	"strings"
	"unicode"
)

// TokenVariable is an argument that stands for the user's secret token. The shell expands it.
const TokenVariable = `"$TOKEN"`

// Join quotes words and separates them by spaces.
func Join(words []string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = Quote(word)
	}
	return strings.Join(quoted, " ")
}

// Quote returns one argument as a shell reads it.
func Quote(value string) string {
	plainMarks := "-_./:@,="
	if runtime.GOOS == "windows" { // its shells split an argument at the last two
		plainMarks = "-_./:@"
	}
	needsQuotes := func(r rune) bool {
		return !unicode.IsLetter(r) &&
			!unicode.IsDigit(r) &&
			!strings.ContainsRune(plainMarks, r) &&
			r != filepath.Separator
	}
	isExpanded := strings.HasPrefix(value, "=") // by zsh
	isPlain := value != "" && !isExpanded && !strings.ContainsFunc(value, needsQuotes)
	if isPlain || value == TokenVariable {
		return value
	}
	if runtime.GOOS == "windows" { // cmd.exe has no single quotes
		return `"` + strings.ReplaceAll(value, `"`, `\"`) + `"`
	}
	return "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
}
