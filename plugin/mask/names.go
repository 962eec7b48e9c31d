package mask

import (
	"bytes"
	"encoding/base64"
	"regexp"
	"strings"
)

// secretWords is the only list of words that suggest a secret value. A hyphen is optional, and $ is the end of a name.
const secretWords = "pass|pwd$|secret|token|credential|private|api-key|access-key|encryption-key|connection-string|dockercfg|auth|dsn"

var (
	secretName = regexp.MustCompile("(?i)" + strings.ReplaceAll(secretWords, "-", "[_-]?"))
	// secretStems has the last part of each secret word.
	secretStems = strings.Split(regexp.MustCompile(`\w+-|\$`).ReplaceAllString(secretWords, ""), "|")
)

// mayHaveSecretName excludes most names much faster than a regular expression.
func mayHaveSecretName(keys []string) bool {
	var buffer [64]byte
	for _, key := range keys {
		lower := append(buffer[:0], key...)
		for i := range lower {
			lower[i] |= 'a' - 'A' // it also changes signs, which no stem has
		}
		for _, stem := range secretStems {
			if bytes.Contains(lower, []byte(stem)) {
				return true
			}
		}
	}
	return false
}

// IsSecretName reports whether the name of a variable or key suggests a secret value.
func IsSecretName(name string) bool { return secretName.MatchString(name) }

// IsSecretAttribute reports whether an attribute of a Terraform resource holds a secret. path has
// at least one step.
func IsSecretAttribute(resourceType string, path []string) bool {
	switch resourceType {
	case "random_password":
		return true
	case "aws_ssm_parameter", "azurerm_key_vault_secret":
		if path[0] == "value" {
			return true
		}
	}
	return IsSecretName(strings.Join(path, "."))
}

// IsSecretKind reports whether a kind means Secret, in any spelling that kubectl accepts.
func IsSecretKind(kind string) bool {
	return strings.EqualFold(kind, "secret") || strings.EqualFold(kind, "secrets")
}

// ByName returns a copy of values without a schema, in which the values of secret names are hidden.
func ByName(values map[string]any) map[string]any {
	return rewrite(values, func(key string, value any) (any, bool) {
		return Value, value != nil && IsSecretName(key)
	})
}

var privateKey = regexp.MustCompile(`-----BEGIN [A-Z0-9 ]*PRIVATE KEY|AGE-SECRET-KEY-1|PuTTY-User-Key-File`)

// hasPrivateKey reports whether a text has a private key, also in base64.
func hasPrivateKey(text string) bool {
	decoded := make([]byte, base64.RawStdEncoding.DecodedLen(len(text)))
	size, _ := base64.RawStdEncoding.Decode(decoded, []byte(text)) // after an error, it has the valid start
	return namesPrivateKey(text) || namesPrivateKey(string(decoded[:size]))
}

func namesPrivateKey(text string) bool {
	hasWord := strings.Contains(text, "PRIVATE KEY") || strings.Contains(text, "SECRET-KEY") || strings.Contains(text, "PuTTY")
	return hasWord && privateKey.MatchString(text)
}

// MayAssignSecret is FindNamed for one assignment of a command line that wasn't parsed. key is its whole path. It also
// covers short values, and keys whose name doesn't tell.
func MayAssignSecret(key, value string) bool {
	keys := strings.Split(listIndex.ReplaceAllString(key, ""), ".")
	isSuspect := hasClearName(keys) || (unclearKey.MatchString(key) && !schedulingKey.MatchString(key))
	return isTypedSecret(keys, value) ||
		(isSuspect && isDistinctive(value) && !isPublic(keys, value)) ||
		len(findURLPasswords(value)) > 0
}
