package object

import "regexp"

// bcryptLines matches a result of bcrypt, or a file of htpasswd with such results.
var bcryptLines = regexp.MustCompile(`^(([^:\s]+:)?\$2[aby]\$\d\d\$[./A-Za-z0-9]{53}\s*)+$`)

// IsSaltedHash reports whether a value of a Secret, in base64, only has hashes of passwords with a random salt. Two
// such values differ even for the same password.
func IsSaltedHash(value string) bool { return bcryptLines.Match(decodeValue(value)) }
