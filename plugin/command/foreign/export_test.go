package foreign

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// ListUnansweredHabits returns the words of the table that none of the commands answers.
func ListUnansweredHabits(commands []*cobra.Command) (words []string) {
	for _, h := range habits {
		for word := range strings.FieldsSeq(h.theirs) {
			answers := func(cmd *cobra.Command) bool {
				return !hasCommandOrFlag(cmd, word) && strings.Contains(answerHabit(cmd, word), cmp.Or(h.advice, "did you mean"))
			}
			if !slices.ContainsFunc(commands, answers) {
				words = append(words, word)
			}
		}
	}
	return words
}
