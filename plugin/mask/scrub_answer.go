package mask

import (
	"regexp"
	"slices"
	"strings"
)

// ScrubAnswer is [Masker.ScrubAnswer] with only the built-in rules.
func ScrubAnswer(text string, bodies ...map[string]any) string {
	return Masker{}.ScrubAnswer(text, bodies...)
}

// ScrubAnswer hides secrets in a message of an API server about these bodies. Servers
// quote parts of their input: shortened values, numbers in another notation, and the
// text around a syntax error. If any body has a masked value, ScrubAnswer hides
// everything that the server quotes, except values that are visible in the masked
// bodies. What is hidden depends on the form of the message, so it reveals nothing
// about a secret.
func (m Masker) ScrubAnswer(text string, bodies ...map[string]any) string {
	if m.Show || text == "" { // most objects have no message, and their bodies are large
		return text
	}
	if !slices.ContainsFunc(bodies, m.Hides) {
		return m.Scrub(text)
	}
	open := map[string]bool{}
	for _, body := range bodies {
		m.openValues(body, open)
	}
	return hideQuotes(m.Scrub(text, bodies...), open)
}

// Hides reports whether a body has masked values.
func (m Masker) Hides(body map[string]any) bool {
	if body == nil || m.HasRuleFor(body) {
		return body != nil
	}
	w := walk{rules: m.listRules(), seen: map[string]bool{}}
	w.object(body, kindOr(body, kindHint(body)), nil, nil)
	return w.hasHidden || len(m.secrets.paths(body)) > 0 || len(m.findPasswords(body)) > 0 || len(m.findRandomFields(body)) > 0
}

// openValues collects the keys and values that are visible in the masked body.
func (m Masker) openValues(body map[string]any, into map[string]bool) {
	var look func(value any)
	look = func(value any) {
		switch v := value.(type) {
		case map[string]any:
			for key, inner := range v {
				into[key] = true
				look(inner)
			}
		case []any:
			for _, inner := range v {
				look(inner)
			}
		default:
			for _, text := range leafTexts(v) {
				into[text] = true
			}
		}
	}
	look(m.replace(nil, func(maskedValue) any { return nil }, body)[0])
}

// quoting matches the words after which a server quotes its input.
var quoting = regexp.MustCompile(`(?:Invalid|Unsupported|Duplicate) value: |Not found: |\bparsing (?:time )?|cannot parse |\bnear |\bValue:|cannot unmarshal (?:number|string|!!\w+) |\.\.\.\||\bgot (?:["'` + "`" + `])`)

// hideQuotes hides the quotes after these words.
func hideQuotes(text string, open map[string]bool) string {
	var out strings.Builder
	for {
		found := quoting.FindStringIndex(text)
		if found == nil {
			break
		}
		words := text[found[0]:found[1]]
		at := found[1]
		if strings.HasPrefix(words, "got ") { // the quotation mark belongs to the value
			at--
		}
		out.WriteString(text[:at])
		text = text[at:]
		end := quoteEnd(words, text)
		quoted := text[:end]
		out.WriteString(hiddenQuote(quoted, open))
		text = text[end:]
	}
	return hideCutShort(out.String() + text)
}

// hiddenQuote hides a quote unless the value is visible anyway. It keeps the quotation
// marks.
func hiddenQuote(quoted string, open map[string]bool) string {
	if quoted == "" {
		return ""
	}
	inner := quoted
	mark := ""
	if strings.IndexByte("\"'`", quoted[0]) >= 0 {
		mark = quoted[:1]
		inner = strings.TrimSuffix(quoted[1:], mark)
	}
	if open[inner] || inner == "" || inner == Hidden {
		return quoted
	}
	return mark + Hidden + mark
}

// quoteEnd returns the position where a quoted value ends.
func quoteEnd(words, text string) int {
	quotes := text != "" && strings.IndexByte("\"'`", text[0]) >= 0
	switch {
	case !quotes && (strings.HasPrefix(words, "parsing") || strings.HasPrefix(words, "cannot parse")):
		return 0 // the parser's own words follow, not a value
	case words == "...|":
		return endOr(strings.Index(text, "|..."), len(text))
	case strings.HasPrefix(words, "cannot unmarshal"):
		if strings.HasPrefix(text, "into ") {
			return 0 // only the type follows
		}
		return endOr(strings.Index(text, " into "), len(text))
	case words == "Value:":
		return valueEnd(text, "}")
	case !quotes && words == "near ":
		return endOr(strings.IndexByte(text, '\n'), len(text))
	}
	return valueEnd(text, ":,;\n)]}")
}

func endOr(end, otherwise int) int {
	if end < 0 {
		return otherwise
	}
	return end
}

// valueEnd returns the end of a value in Go or JSON notation. The value ends after a
// quoted string, before a stop character outside of quotes and brackets, or at the end
// of the text.
func valueEnd(text, stops string) int {
	depth := 0
	for i := 0; i < len(text); i++ {
		c := text[i]
		switch {
		case c == '"' || c == '`' || c == '\'':
			i = quotedEnd(text, i) - 1
			if depth == 0 && stops != "}" {
				return i + 1
			}
		case depth == 0 && strings.IndexByte(stops, c) >= 0:
			return i
		case strings.IndexByte("([{", c) >= 0:
			depth++
		case strings.IndexByte(")]}", c) >= 0:
			depth--
		}
	}
	return len(text)
}

// quotedEnd returns the position after the closing quotation mark.
func quotedEnd(text string, from int) int {
	for i := from + 1; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case text[from]:
			return i + 1
		}
	}
	return len(text)
}

// cutShort matches a quoted text that the server has shortened.
var cutShort = regexp.MustCompile(`"[^"\n]*(?:\.\.\.|…)"|"[^"\n]*"(?:\.\.\.|…)|(?:\.\.\.|…)"[^"\n]*"`)

func hideCutShort(text string) string {
	return cutShort.ReplaceAllString(text, `"`+Hidden+`"`)
}
