package rules

import (
	"bytes"
	"regexp"
	"slices"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// Take separates kapp configuration from a stream of YAML documents, before the stream is read as
// objects. It can't be read as an object, since it has no name. rest is the stream without the text
// of these documents. It has the same number of lines and documents, so later messages have the
// right positions. Take returns an invalid stream unchanged, since the reader of objects reports
// the error.
func Take(data []byte, file string) (c Config, rest []byte, err error) {
	if !kappMention.Match(data) {
		return Config{}, data, nil
	}
	r := newReader(file)
	for _, part := range splitDocuments(data) {
		root := kappDocument(data, part)
		if root == nil {
			rest = append(rest, data[part.from:part.to]...)
			continue
		}
		r.root(root)
		rest = append(rest, emptyDocument(data[part.from:part.to])...)
	}
	c, err = r.result()
	if err != nil {
		return Config{}, nil, err
	}
	return c, rest, nil
}

// kappMention matches every stream with configuration, and few others. Parsing all streams twice
// would take half of the time for a large plan.
var kappMention = regexp.MustCompile(`kapp\.k14s\.io/v[0-9]`)

// textPart is a piece of a stream between two document markers.
type textPart struct {
	from, to int // byte offsets
	line     int // the line at from; the first is 1
}

// splitDocuments splits a stream before each "---" and after each "...", like the reader of
// objects.
func splitDocuments(data []byte) []textPart {
	var parts []textPart
	at := textPart{line: 1}
	cut := func(offset, line int) {
		if at.to = offset; at.to > at.from {
			parts = append(parts, at)
		}
		at = textPart{from: offset, line: line}
	}
	line := 1
	for offset := 0; offset < len(data); line++ {
		end := len(data)
		if i := bytes.IndexByte(data[offset:], '\n'); i >= 0 {
			end = offset + i + 1
		}
		switch {
		case documentMarker(data[offset:end], "---"):
			cut(offset, line)
		case documentMarker(data[offset:end], "..."):
			cut(end, line+1)
		}
		offset = end
	}
	cut(len(data), line)
	return parts
}

func documentMarker(text []byte, marker string) bool {
	text, found := bytes.CutPrefix(bytes.TrimPrefix(text, []byte(byteOrderMark)), []byte(marker))
	return found && (len(text) == 0 || bytes.IndexByte([]byte(" \t\r\n"), text[0]) >= 0)
}

const byteOrderMark = "\xef\xbb\xbf"

// kappDocument parses a part and returns its root if it is kapp configuration. Lines are counted
// from the start of the stream.
func kappDocument(data []byte, part textPart) *yaml.Node {
	text := data[part.from:part.to]
	if !kappMention.Match(text) {
		return nil
	}
	padded := append(bytes.Repeat([]byte("\n"), part.line-1), bytes.TrimPrefix(text, []byte(byteOrderMark))...)
	root, err := yamlio.NextDocument(yaml.NewDecoder(bytes.NewReader(padded)))
	if err != nil || root == nil || root.Kind != yaml.MappingNode {
		return nil
	}
	for i := 0; i+1 < len(root.Content); i += 2 {
		if root.Content[i].Value == "apiVersion" && isKappVersion(root.Content[i+1].Value) {
			return root
		}
	}
	return nil
}

func isKappVersion(apiVersion string) bool {
	return len(apiVersion) > len(kappGroup) && apiVersion[:len(kappGroup)+1] == kappGroup+"/"
}

// emptyDocument returns a document without content. It keeps the line breaks, a marker "---" so
// that the document still counts, and a final "...".
func emptyDocument(text []byte) []byte {
	end := []byte{}
	last := bytes.LastIndexByte(bytes.TrimSuffix(text, []byte("\n")), '\n') + 1
	if documentMarker(text[last:], "...") {
		text, end = text[:last], text[last:]
	}
	breaks := bytes.Repeat([]byte("\n"), bytes.Count(text, []byte("\n")))
	return slices.Concat([]byte("---"), breaks, end)
}
