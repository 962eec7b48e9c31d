package wording

import (
	"fmt"
	"strings"
)

// Suggestion begins the part of a message that suggests a similar word.
const Suggestion = "; did you mean"

// DidYouMean returns the end of a message about an unknown word. It suggests the most similar known
// word. If none is similar, it lists all of them.
func DidYouMean(word string, known []string) string {
	hint := Near(word, known)
	if hint != "" || len(known) == 0 {
		return hint
	}
	return "; known: " + strings.Join(known, ", ")
}

// Near is DidYouMean for a message that already lists the known words.
func Near(word string, known []string) string {
	best := ""
	least := len(word)/3 + 2
	for _, k := range known {
		d := distance(word, k, 1)
		if d < least {
			best = k
			least = d
		}
	}
	if best == "" {
		return ""
	}
	return fmt.Sprintf("%s %q?", Suggestion, best)
}

// Correct returns the known word that a word almost certainly misspells, or "". The two differ in
// at most two letters, and in less than half of the known word. It is stricter than Near, for
// callers that refuse a misspelling but accept other unknown words.
func Correct(word string, known []string) string {
	best := ""
	least := 3
	for _, k := range known {
		d := distance(word, k, 2)
		if d < least && 2*d < len(k) {
			best = k
			least = d
		}
	}
	return best
}

// maxWordBytes limits the table of distance.
const maxWordBytes = 64

// distance returns how many letters must be inserted, deleted or replaced to turn a into b. It
// ignores case. Two neighbours in the wrong order count as swapCost letters.
func distance(a, b string, swapCost int) int {
	if len(a) > maxWordBytes || len(b) > maxWordBytes {
		return max(len(a), len(b))
	}
	a = strings.ToLower(a)
	b = strings.ToLower(b)
	rows := make([][]int, len(a)+1)
	for i := range rows {
		rows[i] = make([]int, len(b)+1)
		for j := range rows[i] {
			switch {
			case i == 0 || j == 0:
				rows[i][j] = i + j
			case a[i-1] == b[j-1]:
				rows[i][j] = rows[i-1][j-1]
			default:
				rows[i][j] = 1 + min(rows[i-1][j-1], rows[i-1][j], rows[i][j-1])
			}
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				rows[i][j] = min(rows[i][j], rows[i-2][j-2]+swapCost)
			}
		}
	}
	return rows[len(a)][len(b)]
}
