package object

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// ExactNumber returns an int64 if the number is an integer that fits. This includes
// "1.0" and "1e3", which kubectl and API servers convert to 1 and 1000. Otherwise it
// returns the text.
func ExactNumber(text json.Number) any {
	s := text.String()
	if i, err := strconv.ParseInt(s, 10, 64); err == nil {
		return i
	}
	if i, ok := integral(s); ok {
		return i
	}
	return text
}

// integral converts a number with a decimal point or an exponent to int64, if the value
// is exact.
func integral(s string) (int64, bool) {
	if !strings.ContainsAny(s, ".eE") {
		return 0, false
	}
	f, err := strconv.ParseFloat(s, 64)
	if err != nil || f != math.Trunc(f) || math.Abs(f) >= 1<<53 {
		return 0, false
	}
	i := int64(f)
	d, ok := parseDecimal(s)
	if !ok || d != mustDecimal(i) {
		return 0, false // ParseFloat has rounded it, such as 1.00000000000000000001
	}
	return i, true
}

// decimal is a number in canonical form, ±0.digits × 10^exponent. Two notations of the
// same number result in equal Go values. It needs no big numbers, so 1e999999999 is as
// cheap as 1.
type decimal struct {
	negative bool
	digits   string // without leading and trailing zeros; "" is zero
	exponent int64
}

func parseDecimal(s string) (decimal, bool) {
	var d decimal
	if rest, ok := strings.CutPrefix(s, "-"); ok {
		d.negative = true
		s = rest
	}
	mantissa := s
	exponent := ""
	i := strings.IndexAny(s, "eE")
	if i >= 0 {
		mantissa = s[:i]
		exponent = s[i+1:]
	}
	whole, fraction, _ := strings.Cut(mantissa, ".")
	digits := whole + fraction
	if digits == "" || strings.Trim(digits, "0123456789") != "" {
		return decimal{}, false
	}
	if exponent != "" {
		e, err := strconv.ParseInt(exponent, 10, 32)
		if err != nil {
			return decimal{}, false
		}
		d.exponent = e
	}
	trimmed := strings.TrimLeft(digits, "0")
	d.exponent += int64(len(whole) - (len(digits) - len(trimmed)))
	d.digits = strings.TrimRight(trimmed, "0")
	if d.digits == "" {
		return decimal{}, true // zero has only one form, without sign and exponent
	}
	return d, true
}

func mustDecimal(i int64) decimal {
	d, _ := parseDecimal(strconv.FormatInt(i, 10))
	return d
}

// NumberText returns the decimal text of any Go number. ok is false for other values.
func NumberText(value any) (string, bool) {
	switch n := value.(type) {
	case int64:
		return strconv.FormatInt(n, 10), true
	case json.Number:
		return n.String(), true
	case float64:
		return strconv.FormatFloat(n, 'g', -1, 64), true
	case float32:
		return strconv.FormatFloat(float64(n), 'g', -1, 32), true
	case int:
		return strconv.Itoa(n), true
	case int32:
		return strconv.FormatInt(int64(n), 10), true
	case uint32:
		return strconv.FormatUint(uint64(n), 10), true
	case uint64:
		return strconv.FormatUint(n, 10), true
	default:
		return "", false
	}
}

// FormatNumber formats a number as API servers do, so that 1.10 from a file and 1.1
// from a server have the same text. It keeps digits that a float64 can't represent.
func FormatNumber(value any) (string, error) {
	text, ok := NumberText(value)
	if !ok {
		return "", fmt.Errorf("a value of type %T", value)
	}
	exact, ok := parseDecimal(text)
	if !ok {
		return "", errors.New("a number that is not valid in JSON")
	}
	if _, isInteger := value.(int64); isInteger {
		return text, nil
	}
	f, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return text, nil
	}
	short, err := json.Marshal(f)
	if err != nil {
		return "", err
	}
	rounded, ok := parseDecimal(string(short))
	if ok && rounded == exact {
		return string(short), nil
	}
	return text, nil
}
