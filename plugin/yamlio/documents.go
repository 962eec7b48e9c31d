package yamlio

import (
	"regexp"
	"strconv"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// NextDocument returns the root of the next document; nil if the document is empty.
func NextDocument(documents *yaml.Decoder) (*yaml.Node, error) {
	var doc yaml.Node
	if err := documents.Decode(&doc); err != nil {
		return nil, err
	}
	if len(doc.Content) == 0 || IsNull(doc.Content[0]) {
		return nil, nil
	}
	return doc.Content[0], nil
}

// SyntaxError splits an error of the parser into the line and the message. The results are
// arguments of Reader.FoundAt.
func SyntaxError(err error) (line int, at, format, text string) {
	text = strings.TrimPrefix(err.Error(), "yaml: ")
	if m := regexp.MustCompile(`^line (\d+): `).FindStringSubmatch(text); m != nil {
		line, _ = strconv.Atoi(m[1])
		text = text[len(m[0]):]
	}
	return line, "", "%s", "not YAML: " + text
}
