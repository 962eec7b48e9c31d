package house

import (
	"path"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

// oddPhrases have a plain equivalent, such as "unchanged" for "as wanted", "deleted" for "gone", or
// "isn't a" for "is none".
var oddPhrases = regexp.MustCompile(`(?i)\b(` +
	`as wanted|(is|are) none|(is|are) told|says? so|(is|are) asked for|taken? back|lets? go of|letting go of|` +
	`nobody's|bears? (a|no) mark|anew|whoever|nobody|somebody|(is|are) gone|(of|by|behind) which|what is live|` +
	`what the files want|in whole|in part|again as it was)\b`)

// mostOddPhrases is the number of odd phrases. Lower it when you rewrite a text.
const mostOddPhrases = 226

func TestOddPhrasesBecomeFewer(t *testing.T) {
	found := 0
	for name, content := range textFiles(t) {
		if slices.Contains([]string{".go", ".md", ".txtar"}, path.Ext(name)) && name != "test/house/phrases_test.go" {
			found += len(oddPhrases.FindAllString(content, -1))
		}
	}
	assert.LessOrEqual(t, found, mostOddPhrases, "new texts use phrases that have a plainer word")
}
