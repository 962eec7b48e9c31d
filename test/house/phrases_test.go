package house

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// oddPhrases have a plain equivalent, such as "unchanged" for "as wanted", "deleted" for "gone", or
// "isn't a" for "is none". The last letters of a phrase are case-sensitive, so that http.NoBody and
// Python's "is None" don't match.
var oddPhrases = regexp.MustCompile(`\b(?i:` +
	`as wanted|(is|are) (?-i:none)|(is|are) told|says? so|(is|are) asked for|taken? back|lets? go of|letting go of|` +
	`bears? (a|no) mark|anew|whoever|no(?-i:body)|somebody|(is|are) gone|(of|by|behind) which|what is live|` +
	`what the files want|in whole|in part|again as it was)\b`)

func TestTextsUsePlainPhrases(t *testing.T) {
	for name, content := range textFiles(t) {
		if name == "test/house/phrases_test.go" || name == "LICENSE" {
			continue
		}
		for number, line := range strings.Split(content, "\n") {
			assert.Empty(t, oddPhrases.FindString(line), "%s:%d: use a plainer word", name, number+1)
		}
	}
}
