package mask

import (
	"regexp"
	"strings"
)

// This file has the ways to write a password that are no assignment and no URL.

// dataSource matches the address of a database for Go's driver of MySQL.
var dataSource = regexp.MustCompile(`(?:://|^|[\s"'=])([\w.-]*):([^\s"']+)@(?:tcp|unix)\(`)

func findInDataSources(text string) (found []span) {
	if !strings.Contains(text, "@tcp(") && !strings.Contains(text, "@unix(") {
		return nil
	}
	for _, match := range dataSource.FindAllStringSubmatchIndex(text, -1) {
		password := text[match[4]:match[5]]
		isURL := strings.HasPrefix(password, "//")
		if !isURL && !variable.MatchString(password) && password != "%s" {
			found = append(found, span{from: match[4], to: match[5], name: text[match[2]:match[3]]})
		}
	}
	return found
}

func isLoginFlag(flag string) bool { return flag == "-u" || flag == "--user" || flag == "--proxy-user" }

// findInCurlLogin returns the password in user:password, which begins at offset. Other programs have a user and a group
// there.
func findInCurlLogin(login string, offset int, isOfCurl bool) []span {
	user, password, _ := strings.Cut(login, ":")
	isReference := variable.MatchString(password) || strings.HasPrefix(user, "${")
	if password == "" || isReference || (!isOfCurl && !looksRandom(password)) {
		return nil
	}
	return []span{{from: offset + len(user) + 1, to: offset + len(login), name: user}}
}

// maxCommandBytes limits the search for the program before a flag.
const maxCommandBytes = 1024

// scanLogin reads the argument of curl -u, which begins at from.
func (s *assignmentScanner) scanLogin(from int) {
	login := s.readWord(from, maxValueBytes)
	if quote := s.line[from : from+1]; quote == `"` || quote == "'" {
		from++
		login, _, _ = strings.Cut(s.line[from:min(len(s.line), from+maxValueBytes)], quote)
	}
	start := s.offset + from
	isOfCurl := strings.Contains(s.text[max(0, start-maxCommandBytes):start], "curl ")
	for _, found := range findInCurlLogin(login, from, isOfCurl) {
		s.add(found.name, found.from, found.to)
	}
}

// scanElement reads the XML element whose end tag may begin at i. As in Hadoop, <name> names the next <value>.
func (s *assignmentScanner) scanElement(i int) {
	if !strings.HasPrefix(s.line[i:], "</") {
		return
	}
	name := s.readItem(i + len("</"))
	start := max(s.done-s.offset, i-maxElementBytes, 0)
	content, opening := s.line[start:i], ">"
	if inner, isData := strings.CutSuffix(content, "]]>"); isData {
		content, opening = inner, "<![CDATA["
	}
	from := strings.LastIndex(content, opening)
	if from < 0 {
		return
	}
	from += len(opening)
	value := content[from:]
	switch name {
	case "name":
		s.item = value
		return
	case "value":
		name = s.item
		s.item = ""
	}
	if isPassword([]string{name}, strings.TrimSpace(value), s.manifest) {
		s.add(name, start+from, start+len(content))
	}
}

// maxElementBytes limits the search for a start tag.
const maxElementBytes = 1024

var (
	// directive matches a line of Redis, .netrc or a similar file. Its groups are the name and the value.
	directive = regexp.MustCompile(
		`(?i)^\s*(requirepass|masterauth|(?:\w[\w.-]*)?(?:password|passwd|secret|token))\s+["']?([^\s"']+?)["']?;?$`)
	// remark matches the second word of a log line or a declaration, as in "token expired" and "password text,".
	remark = regexp.MustCompile(`^([a-z]{3,}(ed|ing)|(?i:invalid|valid|mismatch|error|failure|found|ok|sent|set|unset|empty|incorrect|` +
		`wrong|unknown|unavailable|timeout|refresh|renewal|rotation|reset|exists|string|text|int|bool))[.,!]*$`)
)

// scanDirective reads a line of exactly two words.
func (s *assignmentScanner) scanDirective() {
	line := strings.TrimLeft(s.line, " \t")
	space := strings.IndexAny(line, " \t")
	if space < 0 || s.done > s.offset || !mayHaveSecretName([]string{line[:space]}) {
		return
	}
	match := directive.FindStringSubmatchIndex(s.line)
	if match == nil {
		return
	}
	name := s.line[match[2]:match[3]]
	value := s.line[match[4]:match[5]]
	isOfRedis := strings.EqualFold(name, "requirepass") || strings.EqualFold(name, "masterauth")
	isValue := strings.ContainsFunc(value, isLetterOrDigit) && !strings.ContainsAny(value[:1], "=:") && (isOfRedis || !remark.MatchString(value))
	if isValue && isPassword([]string{name}, value, s.manifest) {
		s.add(name, match[4], match[5])
	}
}
