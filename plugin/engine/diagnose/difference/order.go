package difference

import (
	"slices"
	"strings"
	"unicode"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// minTermBytes keeps a value such as 1 from matching every exit code.
const minTermBytes = 3

// collectMessage returns the masked texts of a failure, without the name of its Pod.
func collectMessage(c cause.Cause) string {
	message := strings.Join(c.Summary, "\n")
	if c.Trouble.Pod.Unstructured != nil {
		message = strings.ReplaceAll(message, c.Trouble.Pod.GetName(), "")
	}
	if c.Trouble.Ending == readiness.OutOfMemory { // the kubelet abbreviates it
		message += " memory"
	}
	return message
}

// sortByMessage puts the items first that a message mentions, and the other labels and annotations last.
func sortByMessage(items []item, message string) []facts.Difference {
	message = joinWords(message)
	isMentioned := func(term string) bool {
		words := joinWords(term)
		return len(strings.TrimSpace(words)) >= minTermBytes && strings.Contains(message, words)
	}
	var mentioned, others, metadata []facts.Difference
	for _, it := range items {
		it.Keys = slices.Concat(slice.Filter(it.Keys, isMentioned), slice.Reject(it.Keys, isMentioned))
		it.InMessage = slices.ContainsFunc(slices.Concat(it.terms, it.Keys, []string{it.Name}), isMentioned)
		switch {
		case it.InMessage:
			mentioned = append(mentioned, it.Difference)
		case it.isMetadata:
			metadata = append(metadata, it.Difference)
		default:
			others = append(others, it.Difference)
		}
	}
	return slices.Concat(mentioned, others, metadata)
}

// joinWords returns the words of a text in lower case, each between blanks. So my-db occurs in MY_DB_PORT.
func joinWords(text string) string {
	text = strings.ToLower(strings.ReplaceAll(text, mask.Hidden, " "))
	words := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return " " + strings.Join(words, " ") + " "
}

// splitTerms returns the parts that only one of two values has.
func splitTerms(before, after string) []string {
	split := func(value string) sets.Set[string] {
		return sets.New(strings.Fields(strings.ReplaceAll(value, "=", " "))...)
	}
	return sets.List(split(before).SymmetricDifference(split(after)))
}
