package mask

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// WithoutRandomTexts returns a Masker that hides nothing by its look. Use it for objects that may be applied, and for
// decisions.
func (m Masker) WithoutRandomTexts() Masker {
	m.skipsRandomTexts = true
	return m
}

// HideRandomTexts hides the parts of a log or of a flag's value that look like tokens.
func (m Masker) HideRandomTexts(text string) string {
	if m.Show {
		return text
	}
	isName := func(s span) bool {
		return m.secrets != nil && m.secrets.isPublicName(text[s.from:s.to])
	}
	return hideSpans(text, slice.Reject(findRandomTexts(text), isName))
}

// HideRandomTextsInJSON is HideRandomTexts for the strings of a value. It returns nil for anything but JSON.
func (m Masker) HideRandomTextsInJSON(data []byte) []byte {
	if m.Show || len(findRandomTexts(string(data))) == 0 {
		return data
	}
	value, err := object.DecodeValue(data)
	if err != nil {
		return nil
	}
	hidden, _ := object.EncodeJSON(rewrite(value, func(_ string, inner any) (any, bool) { // it was just decoded
		text, isText := inner.(string)
		return m.HideRandomTexts(text), isText
	}))
	return hidden
}

// publicField matches the keys below which a random text is no token.
var publicField = regexp.MustCompile(`(?i)checksum|digest|fingerprint|^(binaryData|encryptedData|resourceNames)$`)

// findRandomFields returns the fields with texts that look like tokens. It leaves out the parts of names and images.
func (m Masker) findRandomFields(body map[string]any) (found []password) {
	hasRandomText := func(value any) bool {
		text, _ := value.(string)
		return len(findRandomTexts(text)) > 0
	}
	if m.skipsRandomTexts || m.skipsPasswords || kinds.IsDefinition(object.RefOf(body)) || !object.HasScalar(body, hasRandomText) {
		return nil
	}
	names := sets.New[string]()
	addNames(names, body)
	allNames := strings.Join(names.UnsortedList(), " ")
	for _, path := range findScalars(body, nil, nil, hasRandomText) {
		text, _ := path.In(body).(string)
		spans := slice.Reject(findRandomTexts(text), func(s span) bool { return strings.Contains(allNames, text[s.from:s.to]) })
		if len(spans) > 0 && !slices.ContainsFunc(path, publicField.MatchString) {
			found = append(found, password{path: path, text: text, spans: spans})
		}
	}
	return found
}

// replaceRandomTexts marks the tokens that the other rules have left in a masked object.
func (m Masker) replaceRandomTexts(masked map[string]any, replace func(maskedValue) any) {
	for _, p := range m.findRandomFields(masked) {
		setAt(masked, p.path, p.mark(pathKey(nameItems(masked, p.path, false)), replace))
	}
}
