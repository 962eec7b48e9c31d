package mask

import (
	"regexp"
	"slices"
	"strings"
)

// This file decides by a name and its value whether the value is secret. A name is a list of keys, the innermost last.
// All places share isNamedSecret and the exceptions of public_values.go:
//
//	settings of packages     isNamedSecret
//	objects, notes and logs  isPassword: they also have variables, quantities and the names of their Secrets
//	flags                    isTypedSecret: a secret word in an outer key counts too
//	values files             isFileSecret: the same, but files have many more values that are no secret

var (
	// secretNameEnd matches the rest of a name after its secret word, as in password, tokens, secretKey, passwordHash
	// and the header Authorization.
	secretNameEnd = regexp.MustCompile(`(?i)^(w(or)?d|phrase|orization)?s?([_-]?(key|hash))?\d*$`)
	// passwordName matches the names that end with a word for password. Their values may be anything, even a number.
	passwordName = regexp.MustCompile(`(?i)(pass(w(or)?d|phrase)?|pwd)s?\d*$`)
	secretParent = regexp.MustCompile(`(?i)^secrets$|passwords?$`)
	// tlsKey matches the last two steps of a path.
	tlsKey = regexp.MustCompile(`(?i)(tls|ssl)[._-]?key$`)
	// unclearKey matches the keys whose name alone doesn't tell, such as env[0].value and tls.key.
	unclearKey = regexp.MustCompile(`(?i)(\]\.value|key|pwd)$`)
	// schedulingKey matches those of them that name a label or a taint.
	schedulingKey = regexp.MustCompile(`(?i)(tolerations|matchExpressions)\[\d+\]\.\w+$|topologyKey$`)
	listIndex     = regexp.MustCompile(`\[\d+\]`)
	// quantity matches a number, which may have a unit.
	quantity = regexp.MustCompile(`^-?\d+(\.\d+)?$|^\d{1,4}(ms|[smhd]|[KMGT]i)$`)
)

// isNamedSecret reports whether a value is secret because of its name. A setting such as authMode or tokenURL isn't,
// so a name only decides alone if it ends with a secret word.
func isNamedSecret(keys []string, value string) bool {
	key := keys[len(keys)-1]
	switch {
	case !isDistinctive(value):
		return false
	case hasPrivateKey(value):
		return true
	case isPublic(keys, value):
		return false
	}
	mayBeSecret := IsSecretName(strings.Join(keys, ".")) || unclearKey.MatchString(key)
	return hasClearName(keys) || (mayBeSecret && looksGenerated(strings.TrimPrefix(trimScheme(value), "base64:")))
}

// isPassword is isNamedSecret for a value in an object or a text. manifest may be nil.
func isPassword(keys []string, value string, manifest *Secrets) bool {
	switch {
	case !mayHaveSecretName(keys) || !isNamedSecret(keys, value), isReference(value):
		return false
	case passwordName.MatchString(keys[len(keys)-1]):
		return value != "0" && value != "1" // a switch
	case quantity.MatchString(value), manifest.isSecretName(value):
		return false
	}
	return hasClearName(keys) || looksRandom(trimScheme(value))
}

// isTypedSecret is isNamedSecret for a value of --set or --var. People type few flags, and many of them are passwords.
func isTypedSecret(keys []string, value string) bool {
	key := keys[len(keys)-1]
	switch {
	case len(value) < minSecretBytes: // tokenSeconds=60 must not mask every 60
		return false
	case hasPrivateKey(value), isPassword(keys, value, nil):
		return true
	case !isDistinctive(value), isPublic(keys, value):
		return false
	case hasClearName(keys):
		return true
	case quantity.MatchString(value), isReference(value) && !looksRandom(value):
		return false
	}
	return IsSecretName(key) || slices.ContainsFunc(keys, hasWholeSecretWord)
}

// isFileSecret is isTypedSecret for a value that looks generated, or whose last key names a password.
func isFileSecret(keys []string, value string) bool {
	if len(keys) == 0 || !mayHaveSecretName(keys) || !isTypedSecret(keys, value) {
		return false
	}
	return looksRandom(trimScheme(value)) || (passwordName.MatchString(keys[len(keys)-1]) && !isReference(value))
}

// hasClearName reports whether the keys alone say that a value is secret.
func hasClearName(keys []string) bool {
	return endsWithSecretWord(keys[len(keys)-1]) || tlsKey.MatchString(strings.Join(keys, ".")) || hasSecretParent(keys)
}

func hasSecretParent(keys []string) bool { return slices.ContainsFunc(keys, secretParent.MatchString) }

func endsWithSecretWord(key string) bool {
	words := secretName.FindAllStringIndex(key, -1)
	return len(words) > 0 && secretNameEnd.MatchString(key[words[len(words)-1][1]:])
}

// wordEnd matches the rest of a word after its secret word, and the start of the next one.
var wordEnd = regexp.MustCompile(`^(?i:w(or)?d|phrase|orization)?[sS]?([^a-z]|$)`)

// hasWholeSecretWord finds the word in auth and secretEnv, but not in the names of programs such as authentik.
func hasWholeSecretWord(key string) bool {
	return slices.ContainsFunc(secretName.FindAllStringIndex(key, -1), func(word []int) bool { return wordEnd.MatchString(key[word[1]:]) })
}

func looksGenerated(text string) bool {
	isRandom := hasLettersAndDigits(text) || (len(text) >= minLineBytes && hasMixedCase(text))
	return len(text) >= minPieceBytes && isRandom && !strings.ContainsAny(text, ": ")
}

// looksRandom is stricter than looksGenerated, which also accepts db1.example.com and ClientCredentials.
func looksRandom(text string) bool {
	if len(text) < minPieceBytes || strings.ContainsAny(text, " \t\n") || strings.Contains(text, "://") {
		return false
	}
	if hasMixedCase(text) && hasLettersAndDigits(text) {
		return true
	}
	for word := range strings.FieldsFuncSeq(text, func(c rune) bool { return !isLetterOrDigit(c) }) {
		const minDigitGroups = 2
		isMixed := hasLettersAndDigits(word) && (len(word) >= minPieceBytes || countStarts(word, '0', '9') >= minDigitGroups)
		const maxBytesPerCapital = 6
		hasManyCapitals := len(word) >= minLineBytes && countStarts(word, 'A', 'Z') > len(word)/maxBytesPerCapital
		if isMixed || hasManyCapitals {
			return true
		}
	}
	return false
}

func isLetterOrDigit(c rune) bool {
	return ('0' <= c && c <= '9') || ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z')
}

// countStarts counts the groups of adjacent bytes between low and high.
func countStarts(word string, low, high byte) (count int) {
	wasInside := false
	for i := range len(word) {
		isInside := low <= word[i] && word[i] <= high
		if isInside && !wasInside {
			count++
		}
		wasInside = isInside
	}
	return count
}
