package mask

import (
	"regexp"
	"slices"
	"strings"
)

// settingLine matches name: value, name = value and "name": value. Its groups are the indentation, the name and the
// value. A colon needs a blank, since user:hash is a login. directiveLine matches two words in the same way.
var (
	settingLine   = regexp.MustCompile(`^([\s-]*)(?:export )?"?([A-Za-z_][\w./-]*)(?:"\s*:|\s*:(?:\s|$)|\s*=)\s*(.*)$`)
	directiveLine = regexp.MustCompile(`^(\s*)([A-Za-z_][\w.-]*)\s+(\S+)$`)
)

// DiffersOnlyInSettings reports whether two texts of several lines have the same secrets. Each differing line must be a
// plain setting: its name isn't secret, and its value doesn't look generated. Any other line may be a secret.
func DiffersOnlyInSettings(a, b string) bool {
	isFile := func(text string) bool { return strings.Contains(strings.TrimSpace(text), "\n") }
	return isFile(a) && isFile(b) && slices.Equal(listOtherLines(a), listOtherLines(b))
}

// listOtherLines leaves out the plain settings and the empty lines. All lines below a secret name stay, as in YAML.
func listOtherLines(text string) (others []string) {
	secretIndent := -1
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, " \t\r\n")
		if line == "" {
			continue
		}
		match := settingLine.FindStringSubmatch(line)
		if match == nil {
			match = directiveLine.FindStringSubmatch(line)
		}
		if match == nil {
			others = append(others, line)
			continue
		}
		indent := len(match[1])
		if indent <= secretIndent {
			secretIndent = -1
		}
		name := match[2]
		value := strings.Trim(match[3], `"',;`)
		if secretIndent < 0 && isDoubtfulName(name) {
			secretIndent = indent
		}
		if (secretIndent >= 0 && isDistinctive(value)) || looksRandom(name) || mayHoldSecret(value) {
			others = append(others, line)
		}
	}
	return others
}

// isDoubtfulName also counts the names that only their surroundings explain.
func isDoubtfulName(name string) bool {
	return IsSecretName(name) || unclearKey.MatchString(name) || name == "value"
}

func mayHoldSecret(value string) bool {
	parts := strings.ReplaceAll(value, "/", " ") // a token may be part of a path
	return hasRandomWord(value) ||
		hasRandomWord(parts) ||
		URL(value) != value ||
		len(findAssignments(value, nil))+len(findInDataSources(value)) > 0
}
