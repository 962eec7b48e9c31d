package mask

import (
	"html"
	"iter"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// view is a text after some encoding in it was decoded. Secrets are searched in views
// instead of searching the text for every encoded form. This also finds a secret inside
// of a longer encoded text, and a secret with only some characters escaped.
type view struct {
	text string
	// from and to map each byte to its range in the original text. They are nil if the
	// view is the original text.
	from, to []int
}

func (v view) span(i int) (from, to int) {
	if v.from == nil {
		return i, i + 1
	}
	return v.from[i], v.to[i]
}

// maxDepth limits nested encodings. An example is a password in a JSON document, in
// base64, in an object's JSON, escaped for a log.
const maxDepth = 4

// markDecoded marks all secrets in a view. It finds them in plain form, escaped (see unescape), in
// hexadecimal, and in base64 with either alphabet. They may be part of a longer encoded text.
func (m matcher) markDecoded(v view, hidden []bool, depth int) {
	for layer := range v.layers() {
		m.mark(layer, hidden)
		if depth == 0 {
			return
		}
		depth--
		for _, code := range []code{base64Code, hexCode} {
			layer.decode(code, func(next view) {
				if isReadable([]byte(next.text)) { // every word is valid base64, but few decode to text
					m.markDecoded(next, hidden, depth)
					return
				}
				m.mark(next, hidden)
			})
		}
	}
}

// layers yields the view itself, and then the result of each round of unescaping.
func (v view) layers() iter.Seq[view] {
	return func(yield func(view) bool) {
		for round, changed := 0, true; changed && yield(v) && round < maxDepth; round++ {
			if !strings.ContainsAny(v.text, "\\%&'\n\r\t") && !strings.Contains(v.text, "  ") {
				return
			}
			v, changed = v.unescape(unescape)
		}
	}
}

// unescape decodes one escape of JSON, JavaScript, Go, YAML, a shell, a URL, HTML, XML or SQL. It
// also turns any white space into one blank, since templates fold and indent lines.
func unescape(rest string) (string, int) {
	switch rest[0] {
	case '\\':
		return backslash(rest)
	case '%':
		return percent(rest)
	case '&':
		return entity(rest)
	case '\'':
		return singleQuote(rest)
	}
	size := countSpace(rest)
	if size > 1 || (size == 1 && rest[0] != ' ') {
		return " ", size
	}
	return "", 0
}

func countSpace(text string) int { return len(text) - len(strings.TrimLeft(text, " \t\r\n")) }

// unescape applies one kind of unescaping. by receives the rest of the text. It returns the
// unescaped text and the length of the escape sequence, or 0 if no sequence starts there.
func (v view) unescape(by func(rest string) (string, int)) (next view, changed bool) {
	var out strings.Builder
	for i := 0; i < len(v.text); {
		plain, size := by(v.text[i:])
		if size == 0 {
			plain = v.text[i : i+1]
			size = 1
		} else if !changed {
			changed = true
			next.from = make([]int, 0, len(v.text))
			next.to = make([]int, 0, len(v.text))
			for before := range i {
				from, to := v.span(before)
				next.from = append(next.from, from)
				next.to = append(next.to, to)
			}
		}
		out.WriteString(plain)
		if changed {
			from, _ := v.span(i)
			_, to := v.span(i + size - 1)
			for range len(plain) {
				next.from = append(next.from, from)
				next.to = append(next.to, to)
			}
		}
		i += size
	}
	next.text = out.String()
	return next, changed
}

// simpleEscapes are the escapes with one letter in JSON, Go, C and YAML.
var simpleEscapes = map[byte]string{
	'n': "\n", 't': "\t", 'r': "\r", 'b': "\b", 'f': "\f", 'a': "\a", 'v': "\v", 'e': "\x1b",
}

// backslash decodes the escapes of JSON, Go, YAML and shells.
func backslash(rest string) (string, int) {
	if len(rest) < 2 || rest[0] != '\\' {
		return "", 0
	}
	c := rest[1]
	switch c {
	case '\n', '\r': // the line continues
		return "", 1 + countSpace(rest[1:])
	case 'x':
		if code, ok := digits(rest, 2, 2, 16); ok {
			return string([]byte{byte(code)}), 4
		}
	case 'u':
		return unicodeEscape(rest)
	case 'U':
		if code, ok := digits(rest, 2, 8, 16); ok {
			return string(rune(code)), 10
		}
	case '0', '1', '2', '3':
		if code, ok := digits(rest, 1, 3, 8); ok {
			return string([]byte{byte(code)}), 4
		}
	default:
		if plain, ok := simpleEscapes[c]; ok {
			return plain, 2
		}
	}
	return rest[1:2], 2
}

// unicodeEscape decodes \uXXXX. Characters outside of the basic multilingual plane
// consist of two escapes.
func unicodeEscape(rest string) (string, int) {
	const one, pair = 6, 12
	code, ok := digits(rest, 2, 4, 16)
	if !ok {
		return rest[1:2], 2
	}
	const high, low, end = 0xd800, 0xdc00, 0xe000
	if code >= high && code < low && len(rest) >= pair && rest[one:one+2] == `\u` {
		second, ok := digits(rest, one+2, 4, 16)
		if ok && second >= low && second < end {
			return string(rune((code-high)<<10 + (second - low) + 0x10000)), pair
		}
	}
	return string(rune(code)), one
}

func digits(text string, at, count, base int) (uint64, bool) {
	if at+count > len(text) {
		return 0, false
	}
	code, err := strconv.ParseUint(text[at:at+count], base, 32)
	return code, err == nil && code <= utf8.MaxRune
}

func percent(rest string) (string, int) {
	if rest[0] != '%' {
		return "", 0
	}
	code, ok := digits(rest, 1, 2, 16)
	if !ok {
		return "", 0
	}
	return string([]byte{byte(code)}), 3
}

var entityText = regexp.MustCompile(`^&#?\w{1,8};`)

// entity decodes a character reference of HTML or XML.
func entity(rest string) (string, int) {
	text := entityText.FindString(rest)
	plain := html.UnescapeString(text)
	if plain != text {
		return plain, len(text)
	}
	return "", 0
}

// singleQuote decodes a single quote in a single-quoted string of a shell, YAML or SQL.
func singleQuote(rest string) (string, int) {
	for _, quoted := range []string{`'\''`, `'"'"'`, "''"} {
		if strings.HasPrefix(rest, quoted) {
			return "'", len(quoted)
		}
	}
	return "", 0
}

// code is an encoding that writes bytes as digits.
type code struct {
	digit func(c byte) (value byte, ok bool)
	// bits is the number of bits of a digit. shortest is the minimum number of digits
	// of a secret.
	bits, shortest int
}

var (
	base64Code = code{digit: base64Digit, bits: 6, shortest: 6}
	hexCode    = code{digit: hexDigit, bits: 4, shortest: 2 * minSecretBytes}
)

func base64Digit(c byte) (byte, bool) {
	switch {
	case 'A' <= c && c <= 'Z':
		return c - 'A', true
	case 'a' <= c && c <= 'z':
		return c - 'a' + 26, true
	case '0' <= c && c <= '9':
		return c - '0' + 52, true
	case c == '+' || c == '-':
		return 62, true
	case c == '/' || c == '_':
		return 63, true
	}
	return 0, false
}

func hexDigit(c byte) (byte, bool) {
	switch {
	case '0' <= c && c <= '9':
		return c - '0', true
	case 'a' <= c && c <= 'f':
		return c - 'a' + 10, true
	case 'A' <= c && c <= 'F':
		return c - 'A' + 10, true
	}
	return 0, false
}

// decode calls visit with the content of each run of digits. The start of the encoded
// text is unknown, so it decodes the run from each position where a byte can begin.
// Line breaks in a run are ignored.
func (v view) decode(by code, visit func(view)) {
	var run []int // positions of digits
	flush := func() {
		if len(run) >= by.shortest {
			for first := range 8 / gcd(by.bits) {
				visit(v.decodeRun(by, run[min(first, len(run)):]))
			}
		}
		run = run[:0]
	}
	for i := range len(v.text) {
		c := v.text[i]
		if _, ok := by.digit(c); ok {
			run = append(run, i)
		} else if c != '\n' && c != '\r' {
			flush()
		}
	}
	flush()
}

// gcd returns the greatest common divisor of 8 and bits, which is 6 or 4.
func gcd(bits int) int {
	if bits == 6 {
		return 2
	}
	return 4
}

func (v view) decodeRun(by code, run []int) view {
	size := len(run) * by.bits / 8
	next := view{from: make([]int, size), to: make([]int, size)}
	out := make([]byte, size)
	var held uint32
	bits := 0
	at := 0
	for i, place := range run {
		digit, _ := by.digit(v.text[place])
		held = held<<by.bits | uint32(digit)
		bits = bits + by.bits
		if bits < 8 {
			continue
		}
		bits -= 8
		out[at] = byte(held >> bits)
		begins := i - (8+bits-1)/by.bits // the digit with the first bit of the byte
		next.from[at], _ = v.span(run[begins])
		_, next.to[at] = v.span(place)
		at++
	}
	next.text = string(out)
	return next
}
