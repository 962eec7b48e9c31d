package yamlio

import (
	"bytes"
	"encoding/binary"
	"errors"
	"regexp"
	"slices"
	"strings"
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

var structuralSpace = regexp.MustCompile(`^[ -]*(\x{a0}|"?[\w./-]+"?(\x{a0}+:|:\x{a0})|(kind|apiVersion): +[\w./]*\x{a0})`)

// Mistyped finds a mistake that the YAML parser accepts or describes badly, as in text that was
// copied from a web page. line is 0 if it finds nothing.
func Mistyped(text []byte) (line int, problem string) {
	if !slices.ContainsFunc([]string{"\u00a0", "```", "\n\t", "// "}, func(s string) bool { return bytes.Contains(text, []byte(s)) }) {
		return 0, ""
	}
	plain := map[int]bool{} // lines that aren't part of a longer value
	root, err := parseYAML(text)
	if root != nil {
		markPlainLines(root, plain)
	}
	broken := err != nil && !errors.Is(err, errSeveralDocuments)
	for one := range bytes.Lines(text) {
		switch line++; {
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

func markPlainLines(n *yaml.Node, lines map[int]bool) {
	if n.Kind == yaml.ScalarNode && n.Style == 0 {
		lines[n.Line] = true
	}
	for _, c := range n.Content {
		markPlainLines(c, lines)
	}
}
