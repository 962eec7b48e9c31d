package yamlio

import (
	"strconv"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"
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
func isPlain(n *yaml.Node) bool {
	explicit := yaml.SingleQuotedStyle | yaml.DoubleQuotedStyle |
		yaml.LiteralStyle | yaml.FoldedStyle | yaml.TaggedStyle
	return n.Kind == yaml.ScalarNode && n.Style&explicit == 0
}

// classify returns the type that kubectl's parser gives to a plain scalar. It only
// decides the common cases. For texts that could be a number, a date or a special
// value, it returns unusual, and the parser itself decides.
func classify(text string) scalarKind {
	if text == "" {
		return nullScalar
	}
	switch c := text[0]; {
	case c == '<' || c == '.':
		return unusual
	case c == '+' || c == '-' || '0' <= c && c <= '9':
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
	if digits == "" || len(digits) > 18 || digits[0] == '0' && len(digits) > 1 {
		return false
	}
	return strings.Trim(digits, "0123456789") == ""
}

func classifyWord(text string) scalarKind {
	switch text {
	case "~", "null", "Null", "NULL":
		return nullScalar
	case "true", "True", "TRUE", "false", "False", "FALSE":
		return boolScalar
	}
	if _, ok := boolWord(text); ok {
		return boolScalar
	}
	return textScalar
}

// boolWord recognises words that YAML 1.1 reads as booleans although authors often mean
// text, such as country codes.
func boolWord(text string) (value, ok bool) {
	switch text {
	case "y", "Y", "yes", "Yes", "YES", "on", "On", "ON":
		return true, true
	case "n", "N", "no", "No", "NO", "off", "Off", "OFF":
		return false, true
	default:
		return false, false
	}
}

// scalar returns the value of a common scalar. ok is false for other scalars.
func scalar(n *yaml.Node) (value any, ok bool) {
	if n.Style&yaml.TaggedStyle != 0 {
		return nil, false
	}
	if !isPlain(n) {
		return n.Value, true
	}
	switch classify(n.Value) {
	case textScalar:
		return n.Value, true
	case nullScalar:
		return nil, true
	case boolScalar:
		word, isWord := boolWord(n.Value)
		return word || !isWord && strings.EqualFold(n.Value, "true"), true
	case integerScalar:
		i, err := strconv.ParseInt(n.Value, 10, 64)
		return i, err == nil
	default:
		return nil, false
	}
}
