package yamlio

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"regexp"

	"go.yaml.in/yaml/v3"
)

// jsonNumberStyle marks a number from JSON. YAML would round it.
const jsonNumberStyle yaml.Style = 1 << 16

// splitJSON splits a part into its JSON values, as kubectl does. A YAML parser would decode
// surrogate pairs in JSON strings incorrectly. If anything in the part isn't JSON, it returns the
// part itself with the mistake.
func splitJSON(whole part, text []byte) []part {
	var parts []part
	// The decoder reads a bytes.Buffer in place.
	decoder := jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	for line, counted := whole.line, 0; ; {
		start := int(decoder.InputOffset())
		raw, err := decoder.ReadValue()
		if errors.Is(err, io.EOF) {
			return parts
		}
		if err != nil {
			whole.notJSON = explainJSON(text, start, whole.line, err)
			return []part{whole}
		}
		end := int(decoder.InputOffset())
		begin := end - len(raw)
		line = line + bytes.Count(text[counted:begin], []byte("\n"))
		counted = begin
		parts = append(parts, part{text: text[begin:end], line: line, isJSON: true})
	}
}

// quotedCharacter matches the character that encoding/json quotes. It may be part of a secret.
var quotedCharacter = regexp.MustCompile(`^invalid character '(?:\\[^']+|\\'|.)'`)

// explainJSON describes a syntax error in the value at start, in a text that begins at a line.
func explainJSON(text []byte, start, line int, err error) *Finding {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = io.ErrUnexpectedEOF
	} else { // the errors of jsontext quote keys
		err = cmp.Or(json.Unmarshal(text[start:], new(json.RawMessage)), errors.New("invalid value"))
	}
	before := bytes.TrimRight(text, " \t\r\n")
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		before = text[:min(max(start+int(syntax.Offset)-1, 0), len(text))]
	}
	column := len(bytes.Runes(before[bytes.LastIndexByte(before, '\n')+1:])) + 1
	return &Finding{
		Line: line + bytes.Count(before, []byte("\n")),
		Text: fmt.Sprintf("not JSON in column %d: %s",
			column, quotedCharacter.ReplaceAllString(err.Error(), "invalid character")),
	}
}

// parseJSON converts one valid JSON value to nodes, so that all later steps are the same as for
// YAML. The text begins at a line.
func parseJSON(text []byte, line int) (*Node, error) {
	p := jsonParser{text: text, line: line}
	root := p.value()
	if p.nodes > maxJSONValues {
		return nil, fmt.Errorf("the document has more than %d keys and values", maxJSONValues)
	}
	return root, p.err
}

// jsonParser reads valid JSON. The tokens of encoding/json have no positions.
type jsonParser struct {
	text            []byte
	offset          int
	line, lineStart int
	nodes           int
	err             error
}

// value reads the next value. It returns nil at the end of a list or mapping.
func (p *jsonParser) value() *Node {
	for ; bytes.IndexByte([]byte(" \t\r\n,:"), p.text[p.offset]) >= 0; p.offset++ {
		if p.text[p.offset] == '\n' {
			p.line = p.line + 1
			p.lineStart = p.offset + 1
		}
	}
	first := p.text[p.offset]
	if first == ']' || first == '}' || p.nodes > maxJSONValues {
		return nil
	}
	p.nodes++
	n := &Node{Kind: ScalarNode, Line: p.line, Column: p.offset - p.lineStart + 1}
	switch first {
	case '{':
		p.collection(n, MappingNode)
	case '[':
		p.collection(n, SequenceNode)
	case '"':
		n.Value = p.readString()
		n.Style = yaml.DoubleQuotedStyle
	case 't', 'f', 'n':
		n.Value = p.word()
	default:
		n.Value = p.word()
		n.Style = jsonNumberStyle
	}
	return n
}

func (p *jsonParser) collection(n *Node, kind yaml.Kind) {
	n.Kind = kind
	n.Style = yaml.FlowStyle
	p.offset++
	for item := p.value(); item != nil; item = p.value() {
		n.Content = append(n.Content, item)
	}
	if p.nodes <= maxJSONValues {
		p.offset++
	}
}

func (p *jsonParser) readString() (text string) {
	begin := p.offset
	hasEscapes := false
	for p.offset++; p.text[p.offset] != '"'; p.offset++ {
		if p.text[p.offset] == '\\' {
			hasEscapes = true
			p.offset++
		}
	}
	p.offset++
	if !hasEscapes {
		return string(p.text[begin+1 : p.offset-1])
	}
	p.err = errors.Join(p.err, json.Unmarshal(p.text[begin:p.offset], &text))
	return text
}

func (p *jsonParser) word() string {
	word := p.text[p.offset:]
	end := bytes.IndexAny(word, " \t\r\n,]}")
	if end >= 0 {
		word = word[:end]
	}
	p.offset += len(word)
	return string(word)
}
