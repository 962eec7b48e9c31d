package mask

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// Scrub hides the values of bodies that the built-in rules mask. See [Masker.Scrub].
func Scrub(text string, secrets ...map[string]any) string {
	return Masker{}.Scrub(text, secrets...)
}

// ScrubError is Scrub for an error. The masker of the run sees the result again before it is printed.
func ScrubError(err error, secrets ...map[string]any) error {
	return Masker{}.ScrubError(err, secrets...)
}

// Scrub hides all masked values of the bodies in a text, in plain, escaped and encoded
// form (see markDecoded). If a value is a document, its lines and inner values count as
// secrets too (see splitIntoPieces). It also hides the logins of URLs. It keeps the names and images of the bodies.
//
// Parts of a secret stay visible. Otherwise an attacker who can influence the text
// could try parts, see which ones are hidden, and so find the secret step by step. For
// texts that an API server quotes, use [Masker.ScrubAnswer].
func (m Masker) Scrub(text string, bodies ...map[string]any) string {
	if m.Show {
		return text
	}
	return hideLogins(m.With(bodies...).secrets.hideInMessage(text, m.commands))
}

// Scrubber returns a function that does the same as Scrub for many texts.
func (m Masker) Scrubber(bodies ...map[string]any) func(text string) string {
	m = m.With(bodies...)
	return func(text string) string { return m.Scrub(text) }
}

// ScrubError scrubs the text of an error. An error with a secret isn't wrapped, because callers
// could unwrap it. Other errors are returned unchanged.
func (m Masker) ScrubError(err error, bodies ...map[string]any) error {
	if err == nil {
		return nil
	}
	text := m.Scrub(err.Error(), bodies...)
	if text != err.Error() {
		return errors.New(text)
	}
	return err
}

// With returns a Masker that hides the masked values of the bodies wherever they occur.
func (m Masker) With(bodies ...map[string]any) Masker {
	if m.Show || len(bodies) == 0 { // every printed line is scrubbed
		return m
	}
	var contents []string
	// A file in a Secret often names an object, such as a Service. Names are printed anyway.
	names := sets.New[string]()
	for _, body := range bodies {
		names.Insert(object.RefOf(body).Name)
	}
	for _, value := range m.secretValues(bodies) {
		text := string(value)
		contents = append(contents, text, strings.TrimSpace(text))
		contents = append(contents, slices.DeleteFunc(splitIntoPieces(text), names.Has)...)
	}
	passwords := m.listQuotablePasswords(bodies)
	if len(contents)+len(passwords) == 0 && m.secrets == nil {
		return m
	}
	return m.WithSecrets(newSecrets(secretLists{contents: contents, passwords: passwords, publicNames: m.secrets.listVisibleNames(bodies)}))
}

// FindContents returns the values of bodies that the built-in rules mask.
func FindContents(bodies ...map[string]any) *Secrets { return Masker{}.With(bodies...).secrets }

// hideIn replaces all secrets in a text.
func (s *Secrets) hideIn(text string) string {
	if s.isEmpty() || text == "" {
		return text
	}
	return replaceHidden(s.findHidden(text))
}

// hideInMessage is like hideIn, but keeps public names, and the commands.
func (s *Secrets) hideInMessage(text string, commands *shell.Commands) string {
	if s == nil || text == "" {
		return text
	}
	text, hidden := s.findHidden(text)
	s.messageMatcher().mark(view{text: text}, hidden)
	s.keepNames(text, hidden)
	s.keepCommands(text, hidden, commands)
	return replaceHidden(text, hidden)
}

// findHidden replaces the quoted short secrets in a text, and marks the bytes of the other secrets in the result.
func (s *Secrets) findHidden(text string) (string, []bool) {
	for _, l := range s.layers {
		for secret := range l.short {
			for _, quote := range []string{`"`, `'`, "`"} {
				text = strings.ReplaceAll(text, quote+secret+quote, quote+Hidden+quote)
			}
		}
	}
	hidden := make([]bool, len(text))
	if !s.isEmpty() {
		s.matcher.markDecoded(view{text: text}, hidden, maxDepth)
	}
	keepPlaceholders(text, hidden)
	return text, hidden
}

// secretValues returns the decoded masked values of the bodies. A guess doesn't make the text around it a secret.
func (m Masker) secretValues(bodies []map[string]any) [][]byte {
	var values [][]byte
	for _, body := range bodies {
		m.WithoutGuesses().replace(nil, func(v maskedValue) any {
			values = append(values, m.secretParts(v)...)
			return nil
		}, body)
	}
	return values
}

// secretParts returns the secret parts of a masked value. If an annotation contains a
// previous version of an object, only the masked values of that object are secret.
func (m Masker) secretParts(v maskedValue) (values [][]byte) {
	text, isText := v.value.(string)
	n := len(v.path)
	if isText && n >= 2 && v.path[n-2] == "annotations" {
		if former, err := object.DecodeJSON([]byte(text)); err == nil {
			return m.secretValues([]map[string]any{former})
		}
		for line := range strings.Lines(text) { // the annotation may be a diff between two objects
			values = append(values, []byte(strings.TrimLeft(line, "+- ")))
		}
	}
	for _, leaf := range leafTexts(v.value) {
		values = append(values, []byte(leaf))
		if decoded, ok := object.DecodeBase64(leaf); ok {
			values = append(values, decoded)
		}
	}
	return values
}

// leafTexts returns all scalars of a value. The value may be a mapping or list, even
// where only text is valid.
func leafTexts(value any) []string {
	var texts []string
	switch v := value.(type) {
	case map[string]any:
		for _, key := range sortedKeys(v) {
			texts = append(texts, leafTexts(v[key])...)
		}
	case []any:
		for _, item := range v {
			texts = append(texts, leafTexts(item)...)
		}
	case []string:
		texts = v
	case string:
		texts = []string{v}
	default:
		if number, ok := object.NumberText(value); ok {
			texts = []string{number}
		}
	}
	return texts
}

// keepPlaceholders keeps existing replacements visible, because a text may be scrubbed twice.
func keepPlaceholders(text string, hidden []bool) {
	for from := 0; ; {
		i := strings.Index(text[from:], Hidden)
		if i < 0 {
			return
		}
		for at := from + i; at < from+i+len(Hidden); at++ {
			hidden[at] = false
		}
		from += i + len(Hidden)
	}
}

func hide(hidden []bool, from, to int) {
	for i := from; i < to; i++ {
		hidden[i] = true
	}
}

// replaceHidden replaces each hidden range with a text of fixed length.
func replaceHidden(text string, hidden []bool) string {
	var out strings.Builder
	for i := range len(text) {
		switch {
		case !hidden[i]:
			out.WriteByte(text[i])
		case i == 0 || !hidden[i-1]:
			out.WriteString(Hidden)
		}
	}
	return out.String()
}

var longWord = regexp.MustCompile(`[A-Za-z0-9+]{12,}`)

// HideGeneratedWords hides the words of a text that look like generated passwords. Use it while the
// secrets aren't known yet.
func HideGeneratedWords(text string) string {
	return longWord.ReplaceAllStringFunc(text, func(word string) string {
		if hasLettersAndDigits(word) {
			return Hidden
		}
		return word
	})
}
