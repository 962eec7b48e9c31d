package mask

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Suppose that a Secret has user: shop and password: k3P9xQ7w, and the files also have the image shop:2 and a URL with that
// password. Both values occur twice, but only the password is secret. The masker can't be sure, so it calls a copy a guess:
//
//   - A screen hides a guess, since a wrong one costs little. Images and the names of containers stay visible.
//   - A record is more careful, since a rollback can't restore a hash. DropRecorded gives up the guess "shop", because
//     the record has that word in plain text anyway.

// GuessByName returns the values with secret names, as [FindNamed] finds them.
func GuessByName(values ...map[string]any) *Secrets {
	var guesses []string
	for _, one := range values {
		for _, text := range FindNamed(one) {
			guesses = append(guesses, splitSourceValue(text)...)
		}
	}
	return newSecrets(secretLists{guesses: guesses})
}

// GuessForMessages is GuessByName for messages only. Use it while the objects with these values are unknown.
func GuessForMessages(values map[string]any) *Secrets {
	return newSecrets(secretLists{passwords: FindNamed(values)})
}

// WithoutGuesses returns a Masker that has only the rules, and the values of secret sources.
func (m Masker) WithoutGuesses() Masker {
	m.secrets = m.secrets.withoutGuesses()
	return m.WithoutPasswords()
}

func (s *Secrets) withoutGuesses() *Secrets {
	if s == nil || !slices.ContainsFunc(s.layers, (*layer).hasGuesses) {
		return s
	}
	return s.sources()
}

var imageOrContainerName = regexp.MustCompile(
	`/((containers|initContainers|ephemeralContainers)/\d+/(name|image)|volumes/\d+/image/reference)$|^spec/(.+/)?image$`)

func isImageOrContainerName(at object.Path) bool {
	hasKey := slices.Contains([]string{"name", "image", "reference"}, at[len(at)-1])
	return hasKey && imageOrContainerName.MatchString(strings.Join(at, "/"))
}

// DropRecorded returns secrets without the guesses that a record of the bodies has in plain text. An uncommon value
// with a secret name stays, so that the history doesn't print it.
func (h Hasher) DropRecorded(s *Secrets, bodies []map[string]any) *Secrets {
	if s == nil {
		return nil
	}
	var texts, names []string
	for _, body := range bodies {
		plain := HideDeclared(body, h.listHidingRules(body))
		texts = append(texts, slice.Reject(leafTexts(plain), func(text string) bool { return IsMark(text) })...)
		names = append(names, listPublicNames(body)...)
	}
	texts = sortedSet(texts)
	all := joinLists(s.layers)
	words := slice.Filter(all.guesses, func(guess string) bool { return isOrdinary(guess, names) })
	recordedWords := findPresent(words, texts, asGuesses)
	recordedContents := findPresent(all.contents, texts, asContents)
	return newSecrets(secretLists{
		values:   all.values,
		guesses:  slice.Reject(all.guesses, sets.New(recordedWords...).Has),
		contents: slice.Reject(all.contents, sets.New(recordedContents...).Has),
	})
}

func asGuesses(texts []string) *Secrets  { return newSecrets(secretLists{guesses: texts}) }
func asContents(texts []string) *Secrets { return newSecrets(secretLists{contents: texts}) }

// findPresent returns the candidates that occur in the texts. Most occur in none, so it searches for many at once.
func findPresent(candidates, texts []string, compile func([]string) *Secrets) []string {
	s := compile(candidates)
	if s == nil {
		return nil
	}
	texts = slice.Filter(texts, s.isInText)
	switch {
	case len(texts) == 0:
		return nil
	case len(candidates) == 1:
		return candidates
	}
	half := len(candidates) / 2
	return slices.Concat(findPresent(candidates[:half], texts, compile), findPresent(candidates[half:], texts, compile))
}

// isOrdinary reports whether a value is a common word, or a part of a name that is printed anyway.
func isOrdinary(value string, publicNames []string) bool {
	isCommonWord := len(value) < minSecretBytes || slices.Contains(commonWords(), strings.ToLower(value))
	return isCommonWord || slices.ContainsFunc(publicNames, func(name string) bool { return strings.Contains(name, value) })
}
