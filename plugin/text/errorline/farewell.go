package errorline

import (
	"regexp"
	"strings"
	"unicode"
)

var (
	// origin matches the name of a thread or a logger in brackets, and a place in the source code.
	origin = regexp.MustCompile(`\[[\w./:#-]*\]|[\w./-]+\.\w+:\d+`)
	// farewellWord matches a word with which a program announces its end.
	farewellWord = regexp.MustCompile(`^(exit(ing|ed)?|quit(ting)?|abort(ing|ed)?|(good)?bye|shut(ting|down)?|terminat(ing|ed)|stopp(ing|ed)|giving|gave)$`)
	// surrender matches a line that ends a series of attempts, and has no reason after that.
	surrender = regexp.MustCompile(`(?i)\b(giving|gives|give|gave) up\b[^:]*$`)
	// emptyWord matches a word that adds no reason to a farewell: a filler, a level, or the key of a structured line.
	emptyWord = regexp.MustCompile(`^(the|is|will|now|down|completed?|gracefully|due|to|with|errors|code|status|` +
		`up|after|tries|attempts|retries|too|many|server|process|program|app|application|service|level|lvl|severity|msg|message|time|timestamp|ts|caller|pid|[a-z]|` +
		levelNames + `)$`)
)

// dropFarewells drops the last entries if they only announce the program's end. The first entry always stays.
func dropFarewells(entries []entry) []entry {
	for len(entries) > 1 {
		last := entries[len(entries)-1]
		if last.hasStack || !isFarewell(last.text) {
			break
		}
		entries = entries[:len(entries)-1]
	}
	return entries
}

// isFarewell reports whether a line announces the end, and has no other word that could be its reason.
func isFarewell(line string) bool {
	line = timestamp.ReplaceAllString(line, " ")
	line = origin.ReplaceAllString(line, " ")
	hasFarewell := false
	for word := range strings.FieldsFuncSeq(strings.ToLower(line), func(r rune) bool { return !unicode.IsLetter(r) }) {
		switch {
		case farewellWord.MatchString(word):
			hasFarewell = true
		case !emptyWord.MatchString(word):
			return false
		}
	}
	return hasFarewell
}
