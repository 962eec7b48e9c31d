package mask

import (
	"regexp"
	"strings"
)

// keyLine matches a full line of a PEM block. The end of a log may begin in the middle of a key.
var keyLine = regexp.MustCompile(`^\s*[A-Za-z0-9+/]{64,76}\s*$`)

// keyEnd matches a text that begins with the END line of a private key, or with the short line before it.
var keyEnd = regexp.MustCompile(`^([A-Za-z0-9+/=]+\r?\n)?-----END [A-Z0-9 ]*PRIVATE KEY`)

// LogScrubber applies the password rule to the lines of one log, in their order.
type LogScrubber struct{ isInKey bool }

// Scrub is [Masker.ScrubOutput] for the next line.
func (l *LogScrubber) Scrub(m Masker, line string) string {
	if m.Show {
		return line
	}
	if l.advance(line) {
		return Hidden
	}
	return m.ScrubOutput(line)
}

// advance reads the next line, and reports whether it is a part of a key.
func (l *LogScrubber) advance(line string) (isKey bool) {
	bare := strings.TrimSpace(line)
	isEncoded := bare != "" && strings.IndexFunc(strings.TrimRight(bare, "="), notInCode) < 0 && bare[0] != '-'
	if isEncoded && (l.isInKey || isFullKeyLine(line)) {
		l.isInKey = true
		return true
	}
	l.isInKey = namesPrivateKey(line) && !strings.Contains(line, "-----END")
	return false
}

func isFullKeyLine(line string) bool { return keyLine.MatchString(line) && hasMixedCase(line) }

// beginsInKey reports whether a key continues after the first line of the text. That line may be cut or short.
func beginsInKey(text string) bool {
	_, rest, _ := strings.Cut(text, "\n")
	second, _, _ := strings.Cut(rest, "\n")
	return isFullKeyLine(second) || keyEnd.MatchString(rest)
}

// findKeyLines returns the lines of private keys, also if the text lacks their BEGIN line.
func findKeyLines(text string) (found []span) {
	log := LogScrubber{isInKey: beginsInKey(text)}
	from := 0
	for line := range strings.SplitSeq(text, "\n") {
		if log.advance(line) {
			found = append(found, span{from: from, to: from + len(line), name: "key", isKey: true})
		}
		from += len(line) + 1
	}
	return found
}

// ScrubOutput is [Masker.Scrub] for the output of a container. It also hides the values with secret names, private
// keys and random texts, because a program may get secrets that no object has.
func (m Masker) ScrubOutput(text string) string {
	if m.Show {
		return text
	}
	text = m.Scrub(text)
	spans := append(findInDocument(text, m.secrets), findKeyLines(text)...)
	return m.HideRandomTexts(hideSpans(text, mergeSpans(spans)))
}
