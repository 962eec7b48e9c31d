package mask

import (
	"encoding/base64"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// splitIntoPieces returns the parts of a value that are secrets themselves. These are the
// values of a document (JSON, YAML, dotenv, docker configuration), passwords in URLs,
// and lines, because programs quote lines of a file. The value's own structure
// determines the parts, so hiding them reveals no more than hiding whole values. Common
// words stay visible.
func splitIntoPieces(value string) []string {
	var p pieces
	p.document(value, 3)
	return p.found
}

type pieces struct{ found []string }

// minPieceBytes is the minimum length of a part that is secret regardless of its key.
const minPieceBytes = 8

// add adds a part if its key or its length shows that it isn't a common word.
func (p *pieces) add(key, value string) {
	value = strings.TrimSpace(value)
	named := IsSecretName(key) && len(value) >= minSecretBytes
	if named || (len(value) >= minPieceBytes && !isCommon(value)) {
		p.found = append(p.found, value)
	}
}

func (p *pieces) document(value string, depth int) {
	p.passwords(value)
	if depth == 0 || !utf8.ValidString(value) {
		return
	}
	trimmed := strings.TrimSpace(value)
	flow := strings.HasPrefix(trimmed, "{") || strings.HasPrefix(trimmed, "[")
	if !flow && !strings.Contains(trimmed, "\n") {
		return
	}
	p.nodes(trimmed, depth)
	if strings.Contains(trimmed, "\n") {
		p.lines(trimmed)
	}
}

// nodes adds the scalars of a YAML or JSON document.
func (p *pieces) nodes(text string, depth int) {
	roots, _ := yamlio.Scan([]byte(text)) // the lines of an invalid text are processed separately
	for _, root := range roots {
		p.node("", root, depth)
	}
}

func (p *pieces) node(key string, node *yamlio.Node, depth int) {
	switch node.Kind {
	case yamlio.MappingNode:
		for i := 0; i+1 < len(node.Content); i += 2 {
			p.node(node.Content[i].Value, node.Content[i+1], depth)
		}
	case yamlio.ScalarNode:
		p.scalar(key, node.Value, depth)
	case yamlio.SequenceNode:
		for _, inner := range node.Content {
			p.node(key, inner, depth)
		}
	case yamlio.AliasNode: // its anchor is processed
	}
}

// scalar adds one value of a document. The value may itself be a document, or base64 of
// USER:PASSWORD as in a docker configuration.
func (p *pieces) scalar(key, value string, depth int) {
	p.add(key, value)
	p.document(value, depth-1)
	decoded, err := base64.StdEncoding.DecodeString(value)
	if err != nil || !isReadable(decoded) {
		return
	}
	p.add(key, string(decoded))
	if _, password, found := strings.Cut(string(decoded), ":"); found {
		p.add("password", password)
	}
	p.document(string(decoded), depth-1)
}

// assignment matches a line of a dotenv, properties, INI or YAML file.
var assignment = regexp.MustCompile(`^(?:export\s+|-\s+)?["']?([\w.-]+)["']?\s*[:=]\s*(.+?),?$`)

func (p *pieces) lines(text string) {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "-----") { // begin or end of a PEM block
			continue
		}
		p.add("", strings.TrimPrefix(line, "- "))
		found := assignment.FindStringSubmatch(line)
		if found != nil {
			p.add(found[1], strings.Trim(found[2], `"'`))
		}
	}
}

// passwordWords match passwords in URLs and connection strings.
var passwordWords = []*regexp.Regexp{
	regexp.MustCompile(`://[^/\s:@]*:([^@\s]+)@`),
	regexp.MustCompile(`(?i)\b(?:password|passwd|pwd)["']?\s*[:=]\s*["']?([^\s;,"'&]+)`),
}

func (p *pieces) passwords(text string) {
	for _, words := range passwordWords {
		for _, found := range words.FindAllStringSubmatch(text, -1) {
			p.add("password", found[1])
			if unescaped, changed := (view{text: found[1]}).unescape(percent); changed {
				p.add("password", unescaped.text)
			}
		}
	}
}
