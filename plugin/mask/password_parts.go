package mask

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// A client splits a URL at its delimiters, also inside a password that wasn't escaped. Its error then quotes one part, for
// example as the name of a host.

const (
	urlDelimiters = ":/?#[]@"
	// maxPasswordBytes keeps keys and files from being split.
	maxPasswordBytes = 128
)

// splitPassword returns the long parts of a password between the delimiters of a URL, also in lower case.
func splitPassword(password string) (parts []string) {
	isOneWord := len(password) <= maxPasswordBytes && !strings.ContainsAny(password, " \t\r\n")
	if !isOneWord || !strings.ContainsAny(password, urlDelimiters) || strings.Contains(password, "://") {
		return nil
	}
	for part := range strings.FieldsFuncSeq(password, func(c rune) bool { return strings.ContainsRune(urlDelimiters, c) }) {
		if len(part) >= minPieceBytes && !isCommon(part) {
			parts = append(parts, part, strings.ToLower(part))
		}
	}
	return parts
}

// listPasswordParts returns the parts of those values of a Secret whose keys name a password.
func listPasswordParts(secret map[string]any) (parts []string) {
	for key, value := range decodeSecret(secret) {
		if endsWithSecretWord(key) && !isReference(value) {
			parts = append(parts, splitPassword(strings.TrimSpace(value))...)
		}
	}
	return parts
}

// guessPasswordParts is splitPassword for a secret without a name. That may also be a path, a media type or an address.
func guessPasswordParts(value string) (parts []string) {
	if strings.Contains(value, "://") {
		for _, password := range findURLPasswords(value) {
			parts = append(parts, splitPassword(password)...)
		}
		return parts
	}
	parts = splitPassword(value)
	if slices.ContainsFunc(parts, looksRandom) || strings.ContainsAny(value, "@#?") {
		return slice.Filter(parts, func(part string) bool { return looksRandom(part) || !strings.Contains(part, ".") })
	}
	return nil
}

// compileForMessages returns a tree of the secrets that only messages hide, or nil.
func (l *secretLists) compileForMessages() *patternTree {
	tree := compileCopies(slices.Concat(l.copies, l.passwords))
	for _, value := range slices.Concat(l.values, l.guesses, l.contents, l.copies, l.passwords) {
		for _, part := range guessPasswordParts(value) {
			if tree == nil {
				tree = &patternTree{}
			}
			tree.add(part, false)
		}
	}
	return tree
}
