package yamlio

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// parse parses the document into nodes. r.node stays nil for an empty document.
func (r *reading) parse() {
	if line, problem := Mistyped(r.text); line > 0 {
		r.fault(&yaml.Node{Line: line}, "", "%s", problem)
		return
	}
	node, err := parseYAML(r.text)
	if err != nil {
		line, message := r.explain(err)
		r.fault(&yaml.Node{Line: line}, "", "%s", message)
		return
	}
	r.node = node
}

var errSeveralDocuments = errors.New("found another document without a line \"---\" before it")

// parseYAML returns the root of the only document in text, or nil if text has no document. It
// converts a panic of the parser to an error, because the input may be invalid in any way.
func parseYAML(text []byte) (root *yaml.Node, err error) {
	defer func() {
		if fault := recover(); fault != nil {
			root, err = nil, errors.New("the YAML parser failed")
		}
	}()
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	var doc, next yaml.Node
	if err := decoder.Decode(&doc); err != nil {
		if errors.Is(err, io.EOF) {
			return nil, nil
		}
		return nil, err
	}
	if err := decoder.Decode(&next); !errors.Is(err, io.EOF) {
		// Line endings that only YAML recognises, such as a single CR, can hide a
		// marker.
		if err == nil {
			err = errSeveralDocuments
		}
		return nil, err
	}
	if len(doc.Content) == 0 {
		return nil, nil
	}
	return doc.Content[0], nil
}

// explain returns a message for a syntax error and its line, counted from 1 in r.text.
func (r *reading) explain(err error) (line int, message string) {
	message = withoutLine(err)
	noticed, opened := noticedLine(r.text, err), openedLine(r.text)
	switch {
	case strings.HasPrefix(message, "unknown anchor"):
		// The message doesn't contain the name, because it may be a password that
		// begins with a star.
		return noticed, "an alias (a plain value that begins with *) has no anchor; quote it if it is a string"
	case strings.Contains(message, "unexpected end of stream"):
		return opened, message // the construct isn't closed, so the line where it begins is more useful
	case hasTabIndent(r.text, noticed):
		return noticed, "a tab is used for indentation; YAML only allows spaces"
	case strings.Contains(message, "expected ',' or") && opened < noticed:
		return noticed, fmt.Sprintf("%s, opened on line %d", message, r.line+opened-1)
	default:
		return noticed, message
	}
}

var linePrefix = regexp.MustCompile(`^yaml: (?:line (\d+): )?`)

func withoutLine(err error) string {
	return linePrefix.ReplaceAllString(err.Error(), "")
}

// openedLine returns the line where the unfinished construct begins, as the parser
// reports it. The parser never reports the first line, so openedLine adds an empty line
// before the text. The parser counts lines from 0 for grammar errors, and from 1 for
// others.
func openedLine(text []byte) int {
	_, err := parseYAML(slices.Concat([]byte("\n"), text))
	if err == nil {
		return 1
	}
	m := linePrefix.FindStringSubmatch(err.Error())
	if m == nil {
		return 1
	}
	line, _ := strconv.Atoi(m[1])
	if !strings.HasPrefix(withoutLine(err), "did not find expected ") {
		line--
	}
	return max(line, 1)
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
		_, partial := parseYAML(text[:ends[i]])
		return partial != nil && partial.Error() == err.Error()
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
