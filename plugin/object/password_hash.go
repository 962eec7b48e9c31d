package object

import "regexp"

// bcryptLines matches a result of bcrypt, or a file of htpasswd with such results.
var bcryptLines = regexp.MustCompile(`^(([^:\s]+:)?\$2[aby]\$\d\d\$[./A-Za-z0-9]{53}\s*)+$`)

// AreSaltedHashes reports whether two values of a Secret, in base64, only have hashes of passwords with a random salt.
// Such values differ even for the same password.
func AreSaltedHashes(earlier, next string) bool {
	return bcryptLines.Match(decodeValue(earlier)) && bcryptLines.Match(decodeValue(next))
}
