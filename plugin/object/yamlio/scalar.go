package yamlio

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// scalarKind is the type of a plain YAML 1.1 scalar.
type scalarKind int

const (
	unusual scalarKind = iota // only kubectl's parser can decide
	textScalar
	integerScalar
	boolScalar
	nullScalar
)

// isPlain reports whether a scalar has no quotes, block style or tag, so that its text
// decides its type.
func isPlain(n *Node) bool {
	explicit := yaml.SingleQuotedStyle | yaml.DoubleQuotedStyle |
		yaml.LiteralStyle | yaml.FoldedStyle | yaml.TaggedStyle
	return n.Kind == ScalarNode && n.Style&explicit == 0
}

// classify returns the type that kubectl's parser gives to a plain scalar. It only
// decides the common cases. For texts that could be a number, a date or a special
// value, it returns unusual, and the parser itself decides.
func classify(text string) scalarKind {
	if text == "" {
		return nullScalar
	}
	c := text[0]
	switch {
	case c == '<' || c == '.':
		return unusual
	case c == '+' || c == '-' || ('0' <= c && c <= '9'):
		return classifyNumeric(text)
	case strings.IndexByte("yYnNtTfFoO~", c) >= 0:
		return classifyWord(text)
	default:
		return textScalar
	}
}

func classifyNumeric(text string) scalarKind {
	if plainInteger(text) {
		return integerScalar
	}
	// Every number and date only has these characters. They include hexadecimal digits,
	// exponents, colons, time zones and underscores.
	if strings.Trim(text, "0123456789abcdefABCDEFxXoO_+-.:tTzZ \t") == "" {
		if strings.Count(text, ".") > 1 && strings.Trim(text, "0123456789.") == "" {
			return textScalar // 10.0.0.1
		}
		return unusual
	}
	if len(text) > 1 && text[1] == '.' {
		return unusual // -.inf
	}
	return textScalar
}

// plainInteger reports whether the text is a decimal integer without leading zeros that
// fits into an int64.
func plainInteger(text string) bool {
	digits := strings.TrimPrefix(text, "-")
	if digits == "" || len(digits) > 18 || (digits[0] == '0' && len(digits) > 1) {
		return false
	}
	return strings.Trim(digits, "0123456789") == ""
}

func classifyWord(text string) scalarKind {
	switch text {
	case "~", "null", "Null", "NULL":
		return nullScalar
	case "true", "True", "TRUE", "false", "False", "FALSE",
		"y", "Y", "yes", "Yes", "YES", "on", "On", "ON", "n", "N", "no", "No", "NO", "off", "Off", "OFF":
		return boolScalar
	}
	return textScalar
}

// boolWord recognises plain words that YAML 1.1 reads as booleans although authors often mean
// text, such as country codes.
func boolWord(n *Node) (value, ok bool) {
	if !isPlain(n) || len(n.Value) > len("yes") || classify(n.Value) != boolScalar {
		return false, false
	}
	return BoolWord(n.Value)
}

// BoolWord reports whether a word looks like a boolean of YAML 1.1, and returns its value.
func BoolWord(s string) (value, ok bool) {
	switch strings.ToLower(s) {
	case "true", "yes", "on", "y":
		return true, true
	case "false", "no", "off", "n":
		return false, true
	}
	return false, false
}

// scalarValue returns the value that kubectl reads.
func scalarValue(n *Node) (any, error) {
	if n.Style == jsonNumberStyle {
		return object.ExactNumber(json.Number(n.Value)), nil
	}
	source := unusualSource(n)
	if source != "" {
		value, err := askKubectl("v: %s", source)
		return object.Field(value, "v"), err
	}
	if !isPlain(n) {
		return n.Value, nil
	}
	switch classify(n.Value) {
	case nullScalar:
		return nil, nil //nolint:nilnil // null is a value
	case boolScalar:
		value, _ := BoolWord(n.Value)
		return value, nil
	case integerScalar:
		return strconv.ParseInt(n.Value, 10, 64)
	default:
		return n.Value, nil
	}
}

// keyText converts a scalar to a key of JSON, as kubectl does. ok is false for null.
func keyText(n *Node) (text string, ok bool) {
	source := unusualSource(n)
	if source != "" {
		value, err := askKubectl("? %s", source)
		keys, _ := value.(map[string]any)
		for text = range keys {
			ok = err == nil
		}
		return text, ok
	}
	if !isPlain(n) || classify(n.Value) == textScalar {
		return n.Value, true
	}
	value, err := scalarValue(n)
	return fmt.Sprint(value), err == nil && value != nil
}

// numberLike matches all plain scalars that may be a number.
var numberLike = regexp.MustCompile(`^[-+.]*\w[-+.\w]*$`)

// unusualSource returns a scalar as YAML if only kubectl's parser can decide its value, or "".
func unusualSource(n *Node) string {
	typeTags := []string{"!!bool", "!!int", "!!float", "!!null", "!!timestamp", "!!binary"}
	switch {
	case isPlain(n) && classify(n.Value) == unusual && numberLike.MatchString(n.Value):
		return n.Value
	case n.Style&yaml.TaggedStyle != 0 && slices.Contains(typeTags, n.Tag):
		return n.Tag + " " + doubleQuoted(n.Value)
	}
	return ""
}
