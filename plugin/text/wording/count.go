package wording

import (
	"strconv"
	"strings"
)

// Count returns a number with its noun: "1 object", "2 objects", "2 entries", "2 keys".
func Count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	stem, ok := strings.CutSuffix(noun, "y")
	if ok && strings.TrimRight(stem, "aeou") == stem {
		noun = stem + "ie"
	}
	return strconv.Itoa(n) + " " + noun + "s"
}
