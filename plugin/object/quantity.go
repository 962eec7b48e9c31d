package object

import (
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
)

// maxQuantityText limits the length of texts that are parsed as quantities. Valid
// quantities are much shorter, and a huge exponent would make the parser allocate huge
// numbers.
const maxQuantityText = 64

// EqualQuantity compares two values of a field whose schema type is Quantity: "1000m",
// "1" and 1 are equal. Values that aren't quantities are compared with [Equal]. Don't
// use it for other fields, where "1000m" is only text.
func EqualQuantity(a, b any) bool {
	if Equal(a, b) {
		return true
	}
	x, okA := parseQuantity(a)
	y, okB := parseQuantity(b)
	return okA && okB && x.Cmp(y) == 0
}

// IsLargerQuantity reports whether both values are quantities and a is larger than b.
func IsLargerQuantity(a, b any) bool {
	x, okA := parseQuantity(a)
	y, okB := parseQuantity(b)
	return okA && okB && x.Cmp(y) > 0
}

// IsCanonicalForm reports whether form is the text that a Go program writes after it has read value
// as a quantity or a duration: "1k" for 1000, or "1h0m0s" for "1h".
func IsCanonicalForm(form, value any) bool {
	q, ok := parseQuantity(value)
	if ok && form == q.String() {
		return true
	}
	text, _ := value.(string)
	d, err := time.ParseDuration(text)
	return err == nil && form == d.String()
}

func parseQuantity(value any) (resource.Quantity, bool) {
	text, ok := value.(string)
	if !ok {
		text, ok = NumberText(value)
	}
	if !ok || len(text) > maxQuantityText || hasLongExponent(text) {
		return resource.Quantity{}, false
	}
	q, err := resource.ParseQuantity(text)
	return q, err == nil
}

// hasLongExponent reports exponents of more than two digits, because a quantity is limited
// to 2^63.
func hasLongExponent(text string) bool {
	i := strings.LastIndexAny(text, "eE")
	return i >= 0 && len(strings.TrimLeft(text[i+1:], "+-0")) > 2
}
