package shell

import (
	"path/filepath"
	"runtime"
	"strings"
	"unicode"
)

// TokenVariable is an argument that stands for the user's secret token. The shell expands it.
const TokenVariable = `"$TOKEN"`

// Command is a list of arguments without quotes.
type Command []string

// NewCommand splits words at spaces, such as "kubectl tazuna apply", and adds the arguments unchanged.
func NewCommand(words string, arguments ...string) Command {
	return append(strings.Fields(words), arguments...)
}

// String quotes the arguments and joins them.
func (c Command) String() string { return strings.TrimPrefix(c.Suffix(), " ") }

// Suffix is String for the end of another command. Each argument follows a space.
func (c Command) Suffix() string {
	var text strings.Builder
	for _, argument := range c {
		text.WriteString(" " + Quote(argument))
	}
	return text.String()
}

// Quote returns one argument as a shell reads it.
func Quote(value string) string {
	needsQuotes := func(r rune) bool {
		return !unicode.IsLetter(r) &&
			!unicode.IsDigit(r) &&
			!strings.ContainsRune("-_./:@", r) &&
			r != filepath.Separator
	}
	isPlain := value != "" && !strings.ContainsFunc(value, needsQuotes)
	if isPlain || value == TokenVariable {
		return value
	}
	if runtime.GOOS == "windows" { // cmd.exe has no single quotes
		return `"` + strings.ReplaceAll(value, `"`, `\"`) + `"`
	}
	return "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
}
