package yamlio

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// document is one document of a stream before parsing.
type document struct {
	file   string
	number int // counted from 1
	line   int // line of its first byte in the file, counted from 1
	text   []byte
	json   *yaml.Node // set if the document is JSON, which is already parsed
}

const byteOrderMark = "\xef\xbb\xbf"

// split divides a stream at its document markers. It refuses input that isn't UTF-8
// before a parser can misread it.
func split(data []byte, file string) ([]document, *LoadFinding) {
	if fault := checkEncoding(data); fault != nil {
		fault.Origin.File = file
		return nil, fault
	}
	if len(data) > 0 && !bytes.HasSuffix(data, []byte("\n")) {
		data = append(slices.Clip(data), '\n') // as kubectl does, which matters to a block of text
	}
	var documents []document
	for _, chunk := range chunks(data) {
		parts := []document{{line: chunk.line, text: chunk.text}}
		if json := jsonDocuments(chunk); json != nil {
			parts = json
		}
		for _, d := range parts {
			d.file, d.number = file, len(documents)+1
			documents = append(documents, d)
		}
	}
	return documents, nil
}

func checkEncoding(data []byte) *LoadFinding {
	if bytes.HasPrefix(data, []byte("\xff\xfe")) || bytes.HasPrefix(data, []byte("\xfe\xff")) {
		return &LoadFinding{Text: "the file is UTF-16, and ends in the middle of a character"}
	}
	if len(data) > 1 && (data[0] == 0) != (data[1] == 0) {
		return &LoadFinding{Text: "the file looks like UTF-16 without a byte order mark: save it as UTF-8"}
	}
	if utf8.Valid(data) {
		return nil
	}
	line, rest := 1, data
	for {
		r, size := utf8.DecodeRune(rest)
		if r == utf8.RuneError && size <= 1 {
			return &LoadFinding{Origin: object.Origin{Line: line}, Text: "invalid UTF-8 byte"}
		}
		if r == '\n' {
			line++
		}
		rest = rest[size:]
	}
}

// chunker splits text into documents. A document begins at "---", or at the first
// content after the start of the text or after "...". Comments and blank lines don't
// begin a document.
type chunker struct {
	chunks  []document
	from    int  // offset where the current chunk begins
	line    int  // line where the current chunk begins
	begun   bool // whether the chunk contains a document
	heading bool // whether the chunk has directives, which belong to the next "---"
}

func chunks(data []byte) []document {
	c := chunker{line: 1}
	for offset, line := 0, 1; offset < len(data); line++ {
		end := len(data)
		if i := bytes.IndexByte(data[offset:], '\n'); i >= 0 {
			end = offset + i + 1
		}
		c.add(data, offset, end, line)
		offset = end
	}
	c.flush(data, len(data))
	return c.chunks
}

// add processes one line, data[offset:end].
func (c *chunker) add(data []byte, offset, end, line int) {
	text := bytes.TrimPrefix(data[offset:end], []byte(byteOrderMark))
	switch {
	case isMarker(text, "---"):
		if c.begun || !c.heading {
			c.flush(data, offset)
			c.start(offset, line)
		}
		c.begun = true
	case isMarker(text, "..."):
		c.flush(data, offset)
		c.start(end, line+1)
	case c.begun:
	case bytes.HasPrefix(text, []byte("%")):
		c.heading = true
	default:
		trimmed := bytes.TrimSpace(text)
		c.begun = len(trimmed) > 0 && trimmed[0] != '#'
	}
}

func (c *chunker) start(offset, line int) {
	c.from, c.line, c.begun, c.heading = offset, line, false, false
}

func (c *chunker) flush(data []byte, end int) {
	if c.begun {
		text := bytes.TrimPrefix(data[c.from:end], []byte(byteOrderMark))
		c.chunks = append(c.chunks, document{line: c.line, text: text})
	}
}

// isMarker reports whether the line begins with the marker, followed by a blank or the
// end of the line.
func isMarker(line []byte, marker string) bool {
	rest, found := bytes.CutPrefix(line, []byte(marker))
	return found && (len(rest) == 0 || bytes.IndexByte([]byte(" \t\r\n"), rest[0]) >= 0)
}
