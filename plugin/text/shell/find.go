package shell

import (
	"regexp"
	"strings"
	"sync"
)

// Span is a range of bytes in a text.
type Span struct{ From, To int }

const (
	programPattern = `(?:\w+=true )?(?:kubectl-tazuna|kubectl|helm|flux|git)`
	// wordPattern matches an argument. Punctuation at its end belongs to the sentence, but the directory "." doesn't.
	wordPattern = ` (?:(?:'[^'\n]*'|"[^"\n]*"|[^\s'"])*(?:'[^'\n]*'|"[^"\n]*"|[^\s'",;:.])|\.)`
	// maxPlainWords limits a command of another program that has neither a flag nor a path. A longer text is a sentence.
	maxPlainWords = 4
)

// commandPattern has a group for a command in backquotes, one in double quotes, and one that starts a line or follows a colon.
var commandPattern = regexp.MustCompile("`(" + programPattern + " [^`\n]+)`" +
	`|"(` + programPattern + ` (?:'[^'\n]*'|"\$TOKEN"|[^"\n])+)"` +
	`|(?m:^ *|: +)(` + programPattern + `(?:` + wordPattern + `)+)`)

// FindCommands returns the places of the commands in a message, without their quotes.
func FindCommands(text string) (spans []Span) {
	for _, match := range commandPattern.FindAllStringSubmatchIndex(text, -1) {
		switch {
		case match[2] >= 0:
			spans = append(spans, Span{match[2], match[3]})
		case match[4] >= 0:
			spans = append(spans, Span{match[4], match[5]})
		case !isSentence(text[match[6]:match[7]]):
			spans = append(spans, Span{match[6], match[7]})
		}
	}
	return spans
}

// isSentence reports whether a text is only about a program, as in "kubectl owns three of these fields".
func isSentence(text string) bool {
	hasArgument := strings.Contains(text, " -") || strings.Contains(text, "/")
	isOwn := strings.Contains(text, "kubectl tazuna ") || strings.Contains(text, "kubectl-tazuna ")
	return !hasArgument && !isOwn && len(strings.Fields(text)) > maxPlainWords
}

// Commands is a set of spelled commands. A nil *Commands stays empty. It is safe for concurrent use.
type Commands struct{ texts sync.Map }

func (c *Commands) add(command string) {
	if c != nil {
		c.texts.Store(command, true)
	}
}

// FindIn returns the places of these commands in a message. A variable before a command and further arguments
// after it aren't part of its place.
func (c *Commands) FindIn(text string) (spans []Span) {
	if c == nil {
		return nil
	}
	for _, span := range FindCommands(text) {
		first, _, _ := strings.Cut(text[span.From:span.To], " ")
		if strings.Contains(first, "=") {
			span.From += len(first) + 1
		}
		length := c.measurePrefix(text[span.From:span.To])
		if length > 0 {
			spans = append(spans, Span{span.From, span.From + length})
		}
	}
	return spans
}

// measurePrefix returns the length of the longest command with which a text starts, or 0.
func (c *Commands) measurePrefix(text string) int {
	for end := len(text); end > 0; end = strings.LastIndexByte(text[:end], ' ') {
		if _, isKnown := c.texts.Load(text[:end]); isKnown {
			return end
		}
	}
	return 0
}
