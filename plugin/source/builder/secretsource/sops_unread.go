package secretsource

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"regexp"
	"strings"
)

var (
	encryptedValue   = regexp.MustCompile(`"?ENC\[AES256_GCM,[^\]]*,type:(\w+)\]"?`)
	encryptedComment = regexp.MustCompile(`(?m)^[ \t-]*#?ENC\[[^\]]*,type:comment\]\r?\n`)
	encryptedVersion = regexp.MustCompile(`(?m)^(\t"apiVersion": "|apiVersion: )ENC\[`)
	// sopsMetadata matches the key sops of a YAML document, and the same data in an env file.
	sopsMetadata = regexp.MustCompile(`(?m)^(sops:\r?\n([ \t].*\n?|\r?\n)*|sops_\w+.*=.*\n?)`)
)

// WithPlaceholders returns the readable part of an encrypted file, for a comparison without its key.
// Each encrypted text becomes a placeholder that changes with the ciphertext. Numbers become 1, and
// booleans false. If even the kinds of the objects are encrypted, only a comment is left.
func WithPlaceholders(data []byte, name string) (text []byte, placeholders []string) {
	const nothing = "# encrypted\n"
	format := SOPSFormat(data, name)
	if format == "binary" || format == "ini" || encryptedVersion.Match(data) {
		return []byte(nothing), nil
	}
	if format == "json" {
		var fields map[string]json.RawMessage
		if json.Unmarshal(data, &fields) != nil {
			return []byte(nothing), nil
		}
		delete(fields, "sops")
		data, _ = json.Marshal(fields) // it was just decoded
	}
	data = encryptedComment.ReplaceAll(sopsMetadata.ReplaceAll(data, nil), nil)
	return encryptedValue.ReplaceAllFunc(data, func(value []byte) []byte {
		switch string(encryptedValue.FindSubmatch(value)[1]) {
		case "int", "float":
			return []byte("1")
		case "bool":
			return []byte("false")
		}
		sum := sha256.Sum256(value)
		placeholder := "encrypted" + hex.EncodeToString(sum[:])[:15] // valid as base64 and as a name
		placeholders = append(placeholders, placeholder)
		if strings.HasPrefix(string(value), `"`) {
			return []byte(`"` + placeholder + `"`)
		}
		return []byte(placeholder)
	}), placeholders
}
