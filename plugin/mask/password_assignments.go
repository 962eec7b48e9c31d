package mask

import (
	"regexp"
	"strings"
)

// findAssignments returns the secret values in NAME=value, name: value, "name":"value", --name value and Bearer value.
// It also finds those of password_syntaxes.go. It reads no format exactly, because a text may be any file, a script or a log.
func findAssignments(text string, manifest *Secrets) []span {
	s := assignmentScanner{text: text, manifest: manifest}
	for line := range strings.Lines(text) {
		s.line = strings.TrimRight(line, " \t\r\n")
		s.next = s.offset + len(line)
		s.scanLine()
		s.offset = s.next
	}
	return s.found
}

type assignmentScanner struct {
	text     string
	manifest *Secrets
	found    []span
	// line is the current line. It begins at offset in text, and the following one at next.
	line         string
	offset, next int
	// item is the last value of a key "name", as in the variables of a container. The key "value" has this name.
	item string
	// done is the end of the last value in text. A value isn't searched again.
	done int
}

// maxValueBytes limits the search for the end of a value that isn't secret.
const maxValueBytes = 256

func (s *assignmentScanner) scanLine() {
	s.scanDirective()
	for i := max(s.done-s.offset, 1); i < len(s.line); i = max(i+1, s.done-s.offset) {
		switch s.line[i] {
		case ':', '=':
			s.scanAssignment(i)
		case ' ':
			s.scanAfterWord(i)
		case '<':
			s.scanElement(i)
		}
	}
}

func (s *assignmentScanner) add(name string, from, to int) {
	s.found = append(s.found, span{from: s.offset + from, to: s.offset + to, name: name})
	s.done = s.offset + to
}

// assignedName is the name before a colon or an equals sign.
type assignedName struct {
	text string
	// isFirst is set if the name begins its line.
	isFirst, isQuoted bool
	// isProse is set if the name and the value may be words of a sentence, as in "invalid token: expired".
	isProse bool
}

// readName reads the name that ends before the separator at i.
func (s *assignmentScanner) readName(i int) assignedName {
	before := strings.TrimRight(s.line[:i], " \t")
	bare := strings.TrimRight(before, `"'\]`)
	start := findWordStart(bare)
	indent := strings.TrimRight(bare[:start], " \t-#\"'")
	return assignedName{
		text:     strings.TrimLeft(bare[start:], "-"),
		isFirst:  indent == "" || (len(indent) < maxValueBytes && strings.TrimSpace(indent) == "export"),
		isQuoted: len(bare) < len(before),
		isProse:  len(bare) == len(before) && s.line[i] == ':',
	}
}

func findWordStart(text string) int {
	i := len(text)
	for i > 0 && text[i-1] != '/' && isWordByte(text, i-1) {
		i--
	}
	return i
}

func (s *assignmentScanner) scanAssignment(i int) {
	name := s.readName(i)
	switch name.text {
	case "name":
		s.item = s.readItem(i + 1)
		return
	case "value":
		name.text = s.item
		s.item = ""
	}
	if !mayHaveSecretName([]string{name.text}) {
		return
	}
	from, hasValue := s.skipSeparator(i, name)
	if hasValue {
		s.scanValue(name, from)
	}
}

func (s *assignmentScanner) readItem(from int) string {
	rest := strings.TrimLeft(s.line[from:], ` "'\`)
	end := 0
	for isWordByte(rest, end) {
		end++
	}
	return rest[:end]
}

// skipSeparator returns the start of the value. It finds none in a comparison, in ${NAME:-default} and in arn:secret:db.
func (s *assignmentScanner) skipSeparator(i int, name assignedName) (from int, hasValue bool) {
	rest := s.line[i+1:]
	isSpaced := s.line[i-1] == ' '
	switch {
	case rest == "", s.line[i] == '=' && rest[0] == '=':
		return 0, false
	case isSpaced && (rest[0] == '=' || rest[0] == '>'): // := and =>
		rest = rest[1:]
	case s.line[i] == '=' && rest[0] == ' ' && !isSpaced && !name.isFirst:
		return 0, false
	case name.isProse && rest[0] != ' ' && rest[0] != '\t':
		beginsValue := isLetterOrDigit(rune(rest[0])) || rest[0] == '"'
		if !beginsValue || !endsBeforeField(s.line[:findWordStart(s.line[:i])]) {
			return 0, false
		}
	}
	rest = strings.TrimLeft(rest, " \t")
	return len(s.line) - len(rest), rest != ""
}

// endsBeforeField reports whether a field may follow, as Go prints it in {User:ann Password:x}.
func endsBeforeField(text string) bool {
	return text == "" || (strings.ContainsAny(text[len(text)-1:], " [{") && !strings.HasSuffix(text, "${"))
}

var blockScalar = regexp.MustCompile(`^[|>][-+]?$`)

func (s *assignmentScanner) scanValue(name assignedName, from int) {
	rest := s.line[from:]
	switch {
	case rest[0] == '"', rest[0] == '\'', strings.HasPrefix(rest, `\"`):
		s.scanQuoted(name.text, from)
	case blockScalar.MatchString(rest[:min(len(rest), len("|-."))]):
		s.scanBlock(name.text)
	case rest[0] == '{', rest[0] == '[', rest[0] == '`', rest[0] == '#' && s.line[from-1] == ' ':
	case isReference(rest[:min(len(rest), maxValueBytes)]):
	default:
		s.scanPlain(name, from)
	}
}

func (s *assignmentScanner) scanQuoted(name string, from int) {
	quote := s.line[from : from+1]
	if quote == `\` { // JSON inside a string
		quote = `\"`
	}
	from += len(quote)
	to := from
	for to < len(s.line) && !s.endsQuote(quote, to) {
		isEscape := (quote == `"` && s.line[to] == '\\') || (quote == "'" && s.line[to] == '\'')
		if isEscape {
			to++
		}
		to++
	}
	to = min(to, len(s.line))
	if isPassword([]string{name}, s.line[from:to], s.manifest) {
		s.add(name, from+len(scheme.FindString(s.line[from:to])), to)
	}
}

func (s *assignmentScanner) endsQuote(quote string, i int) bool {
	return strings.HasPrefix(s.line[i:], quote) && !strings.HasPrefix(s.line[i:], "''")
}

// scanBlock reads the first line of a block of YAML. A longer block is a file, whose lines have their own names.
func (s *assignmentScanner) scanBlock(name string) {
	line, _, _ := strings.Cut(s.text[s.next:], "\n")
	value := strings.TrimSpace(line)
	if !strings.Contains(value, " ") && !strings.HasSuffix(value, ":") && isPassword([]string{name}, value, s.manifest) {
		from := s.next - s.offset + strings.Index(line, value)
		s.add(name, from, from+len(value))
	}
}

// scanPlain reads a value without quotes. That is the rest of the line if the name begins it, and otherwise one word.
func (s *assignmentScanner) scanPlain(name assignedName, from int) {
	credentials := from + len(scheme.FindString(s.line[from:]))
	word := s.readWord(credentials, maxValueBytes)
	head := word[:endOr(strings.IndexAny(word, ",;&"), len(word))]
	if head != "" && !isDistinctive(head) {
		return
	}
	if (quantity.MatchString(head) && len(head) < minSecretBytes) || !isPassword([]string{name.text}, word, s.manifest) {
		return
	}
	rest, _, _ := strings.Cut(s.line[credentials:min(len(s.line), credentials+maxValueBytes)], " #")
	rest = strings.TrimSpace(rest)
	isLast := len(rest) <= len(word)
	isOfPassword := passwordName.MatchString(name.text)
	standsAlone := isLast || strings.HasPrefix(rest[len(word):], ",") || !isLetters(word)
	switch {
	case name.isFirst && isOfPassword && !name.isQuoted && !isLast:
		s.add(name.text, credentials, credentials+len(rest))
	case !name.isProse, credentials > from, hasLettersAndDigits(word), name.isFirst && isLast,
		isOfPassword && standsAlone && !isCommon(word):
		s.addWord(name.text, credentials)
	}
}

func (s *assignmentScanner) addWord(name string, from int) {
	s.add(name, from, from+len(s.readWord(from, len(s.line))))
}

func isLetters(word string) bool {
	return !strings.ContainsFunc(word, func(c rune) bool { return c < 'A' || c > 'z' })
}

// readWord leaves out the punctuation after a word.
func (s *assignmentScanner) readWord(from, maxBytes int) string {
	rest := s.line[from:min(len(s.line), from+maxBytes)]
	word := rest[:endOr(strings.IndexAny(rest, " \t\""), len(rest))]
	if end := strings.Index(word, `\n`); end >= 0 { // a file inside a string
		word = word[:end]
	}
	return strings.TrimRight(word, `,;)}]'\`)
}

// scanAfterWord handles the space at i, which may follow a flag or the word Bearer.
func (s *assignmentScanner) scanAfterWord(i int) {
	name := s.line[findWordStart(s.line[:i]):i]
	isBearer := strings.EqualFold(name, "bearer")
	isSecretFlag := strings.HasPrefix(name, "--") && mayHaveSecretName([]string{name})
	if !isBearer && !isSecretFlag && !isLoginFlag(name) {
		return
	}
	from := len(s.line) - len(strings.TrimLeft(s.line[i:], " "))
	word := s.readWord(from, maxValueBytes)
	isQuoted := s.line[from] == '"' || s.line[from] == '\''
	switch {
	case isLoginFlag(name):
		s.scanLogin(from)
	case isReference(s.line[from:min(len(s.line), from+maxValueBytes)]):
	case isBearer && (looksRandom(word) || len(word) >= minLineBytes):
		s.addWord(name, from)
	case !isBearer && isQuoted:
		s.scanQuoted(name, from)
	case !isBearer && isFlagValue(name, word, s.manifest):
		s.addWord(name, from)
	}
}

// switchName matches the flags that take no value.
var switchName = regexp.MustCompile(`(?i)^-+(no|enable|disable|use|skip|ask|with|allow)[_-]|(auth|private)$`)

// isFlagValue reports whether the argument after a flag is its secret value.
func isFlagValue(flag, next string, manifest *Secrets) bool {
	isValue := !strings.HasPrefix(next, "-") && strings.ContainsFunc(next, isLetterOrDigit)
	return isValue && isPassword([]string{strings.TrimLeft(flag, "-")}, next, manifest) &&
		(!switchName.MatchString(flag) || looksRandom(next))
}
