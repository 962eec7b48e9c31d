package mask

import (
	"slices"
	"strings"
)

// FindInLookups returns the values of the Secrets among bodies that must be hidden wherever a chart has
// put them. Pass them to [NewSecrets]. A Secret also holds users, ports and names of databases, which
// occur all over a release. So it leaves out common words, parts of the visible names, and short
// values that don't look like passwords. It skips Helm's releases, which contain whole charts.
func FindInLookups(bodies []map[string]any, visibleNames []string) (values []string) {
	for _, body := range bodies {
		if !isSecretObject(body) || body["type"] == "helm.sh/release.v1" {
			continue
		}
		for key, content := range decodeSecret(body) {
			value := strings.TrimSpace(content)
			if isPasswordLike(key, value) {
				values = append(values, value)
			}
			values = append(values, splitIntoPieces(value)...)
		}
	}
	return sortedSet(slices.DeleteFunc(values, func(value string) bool {
		containsValue := func(name string) bool { return strings.Contains(name, value) }
		return (isCommon(value) && len(value) < minUncommonBytes) ||
			slices.ContainsFunc(visibleNames, containsValue)
	}))
}

// minUncommonBytes is the length from which a text is a secret even if it only has common or short words.
const minUncommonBytes = 12

func isPasswordLike(key, value string) bool {
	return len(value) >= minPieceBytes ||
		(len(value) >= minSecretBytes && (IsSecretName(key) || hasLettersAndDigits(value)))
}
