package object

import (
	"bytes"
	"encoding/binary"
	"errors"
	"regexp"
	"unicode/utf16"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// Text returns the content of a file as UTF-8, with LF for each CR that ends a line alone. It
// decodes UTF-16 with a byte order mark, as PowerShell writes it.
func Text(data []byte) []byte {
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		if len(data) < 2 || len(data)%2 == 1 || order.Uint16(data) != 0xfeff {
			continue
		}
		units := make([]uint16, len(data)/2-1)
		for i := range units {
			units[i] = order.Uint16(data[2+2*i:])
		}
		data = []byte(string(utf16.Decode(units)))
	}
	if bytes.Count(data, []byte("\r")) == bytes.Count(data, []byte("\r\n")) {
		return data
	}
	return bytes.ReplaceAll(bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
}

// NoBreakSpaceText is the message for the result of NoBreakSpace.
const NoBreakSpaceText = "a no-break space (U+00A0), which YAML doesn't read as a space: replace it"

var structuralSpace = regexp.MustCompile(`^[ -]*(\x{a0}|"?[\w./-]+"?(\x{a0}+:|:\x{a0})|(kind|apiVersion): +[\w./]*\x{a0})`)

// NoBreakSpace returns the first line of YAML at which a no-break space stands for indentation
// or follows a key, or 0. Such text is often copied from a web page.
func NoBreakSpace(text []byte) (line int) {
	if !bytes.Contains(text, []byte("\u00a0")) {
		return 0
	}
	keys := map[int]bool{} // lines that aren't part of a longer value
	root, err := parseYAML(text)
	if root != nil {
		markPlainLines(root, keys)
	}
	for one := range bytes.Lines(text) {
		if line++; structuralSpace.Match(one) && (keys[line] || err != nil && !errors.Is(err, errSeveralDocuments)) {
			return line
		}
	}
	return 0
}

func markPlainLines(n *yaml.Node, lines map[int]bool) {
	if n.Kind == yaml.ScalarNode && n.Style == 0 {
		lines[n.Line] = true
	}
	for _, c := range n.Content {
		markPlainLines(c, lines)
	}
}
