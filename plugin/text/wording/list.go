package wording

import (
	"fmt"
	"strings"
)

// Shorten returns the first items as texts, at most limit. If there are more, the last text is
// "and 3 more".
func Shorten[T any](items []T, limit int) []string {
	var texts []string
	for _, item := range items[:min(len(items), limit)] {
		texts = append(texts, fmt.Sprint(item))
	}
	more := len(items) - limit
	if more > 0 {
		texts = append(texts, fmt.Sprintf("and %d more", more))
	}
	return texts
}

// List joins the first items, at most limit, and counts the rest: "a, b and 3 more".
func List[T any](items []T, limit int) string {
	texts := Shorten(items, limit)
	if len(items) <= limit {
		return strings.Join(texts, ", ")
	}
	return strings.Join(texts[:limit], ", ") + " " + texts[limit]
}

// ListOrNone joins all words, or returns "none".
func ListOrNone(words []string) string {
	if len(words) == 0 {
		return "none"
	}
	return strings.Join(words, ", ")
}
