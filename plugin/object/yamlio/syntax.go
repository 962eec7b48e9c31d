package yamlio

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"
)

// noAnchor doesn't name the anchor, because it may be a password that begins with a star.
const noAnchor = "an alias (a plain value that begins with *) has no anchor; quote it if it is a string"

// maxSearchBytes is the size up to which a document is parsed again to find the line of a mistake.
const maxSearchBytes = 1 << 20

// explain returns a message for a syntax error and its line, counted from 1 in the part.
func (r *Reader) explain(p part, err error) (line int, message string) {
	message = "not YAML: " + withoutLine(err)
	noticed := reportedLine(err)
	opened := reportedLine(err)
	if len(p.text) <= maxSearchBytes {
		noticed = noticedLine(p.text, err)
		opened = openedLine(p.text)
	}
	switch {
	case strings.Contains(message, "unknown anchor"):
		return noticed, noAnchor
	case strings.Contains(message, "unexpected end of stream"):
		return opened, message // the construct isn't closed, so the line where it begins is more useful
	case hasTabIndent(p.text, noticed):
		return noticed, "a tab is used for indentation; YAML only allows spaces"
	case strings.Contains(message, "expected ',' or") && opened < noticed:
		return noticed, fmt.Sprintf("%s, opened on line %d", message, r.line(p.line+opened-1))
	case strings.Contains(message, "expected <document start>"):
		return noticed, errRest.Error()
	default:
		return noticed, message
	}
}

var linePrefix = regexp.MustCompile(`^yaml: (?:line (\d+): )?`)

func withoutLine(err error) string {
	return linePrefix.ReplaceAllString(err.Error(), "")
}

// reportedLine returns the line in an error of the parser. The parser counts lines from 0 for
// grammar errors, and from 1 for others. It never reports its first line.
func reportedLine(err error) int {
	line := 0
	m := linePrefix.FindStringSubmatch(err.Error())
	if m != nil {
		line, _ = strconv.Atoi(m[1])
	}
	if strings.HasPrefix(withoutLine(err), "did not find expected ") {
		line++
	}
	return max(line, 1)
}

// openedLine returns the line where the unfinished construct begins. It adds an empty line before
// the text, so that the parser can report the first line.
func openedLine(text []byte) int {
	_, err := decodeYAML(slices.Concat([]byte("\n"), text))
	if err == nil {
		return 1
	}
	return max(reportedLine(err)-1, 1)
}

// noticedLine returns the line where the parser noticed the error. The parser only
// reads forward, so this is the last line of the shortest prefix that causes the same
// error.
func noticedLine(text []byte, err error) int {
	lines := bytes.SplitAfter(text, []byte("\n"))
	ends := make([]int, len(lines))
	end := 0
	for i, line := range lines {
		end += len(line)
		ends[i] = end
	}
	n := sort.Search(len(ends), func(i int) bool {
		_, prefixErr := decodeYAML(text[:ends[i]])
		return prefixErr != nil && prefixErr.Error() == err.Error()
	})
	return min(n+1, len(ends))
}

// hasTabIndent reports whether a line is indented with a tab. Lines are counted from 1.
func hasTabIndent(text []byte, line int) bool {
	lines := bytes.Split(text, []byte("\n"))
	if line < 1 || line > len(lines) {
		return false
	}
	content := bytes.TrimLeft(lines[line-1], " \t")
	indent := lines[line-1][:len(lines[line-1])-len(content)]
	return bytes.IndexByte(indent, '\t') >= 0
}

// quoted matches text that a parser quotes from the input. It may be secret.
var quoted = regexp.MustCompile("(?s)`.*`|\".*\"|'.*'")

// withoutValues returns the text of a parser error without quoted values.
func withoutValues(err error) string {
	return quoted.ReplaceAllString(withoutLine(err), "a value")
}

var structuralSpace = regexp.MustCompile(`^[ -]*(\x{a0}|"?[\w./-]+"?(\x{a0}+:|:\x{a0})|(kind|apiVersion): +[\w./]*\x{a0})`)

// findMistyped finds a mistake that the YAML parser accepts or describes badly, as in text that was
// copied from a web page. root and err are the result of the parser. line is 0 if it finds nothing.
func findMistyped(text []byte, root *Node, err error) (line int, problem string) {
	if err == nil && !bytes.Contains(text, []byte("\u00a0")) {
		return 0, ""
	}
	plain := map[int]bool{} // lines that aren't part of a longer value
	if root != nil {
		markPlainLines(root, plain)
	}
	broken := err != nil && !errors.Is(err, errRest)
	for one := range bytes.Lines(text) {
		line++
		switch {
		case structuralSpace.Match(one) && (plain[line] || broken):
			return line, "found a no-break space (U+00A0), which YAML doesn't read as a space: replace it"
		case !broken:
		case bytes.HasPrefix(one, []byte("```")):
			return line, "found a Markdown code fence: remove the line"
		case one[0] == '\t' && strings.Contains(err.Error(), "character"):
			return line, "a tab is used for indentation; YAML only allows spaces"
		case bytes.HasPrefix(one, []byte("//")):
			return line, "found a // comment, which neither JSON nor YAML allows"
		}
	}
	return 0, ""
}

func markPlainLines(n *Node, lines map[int]bool) {
	if n.Kind == ScalarNode && n.Style == 0 {
		lines[n.Line] = true
	}
	for _, c := range n.Content {
		markPlainLines(c, lines)
	}
}
