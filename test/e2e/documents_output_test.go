package e2e

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// varying has the parts of an output that differ between runs. Each matches any other text of its form.
var varying = []string{
	`(?:(?m:^)\d\d:\d\d:\d\d [^\n]*\n)+`,      // the lines of progress, whose order and number vary too
	`\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d)?Z`, // a time
	`(?:\d+[ms])+ ago`,
	`(?:is in|enqueued|retry) (?:\d+[ms])+`,
	` {2,}(?:\d+[ms])+ {2,}`,       // the column AGE
	`\b[0-9a-f]{12}\b`,             // a hash
	`-[bcdfghj-np-tv-xz24-9]{5}\b`, // the end of a Pod's name
	`\bRun \d+:`,                   // the count of a hook's runs
	`/\S+/hooks/`,                  // a temporary directory
}

// varyingPart has one group for each item of varying. Further groups match "..." and the gap between two columns.
var varyingPart = regexp.MustCompile("(" + strings.Join(varying, ")|(") + `)|(\.\.\.)|(\b {2,})`)

// shows reports whether an output matches the text of a document. There, "..." stands for any text.
func shows(out, want string) bool {
	want = strings.TrimRight(want, "\n")
	forms := slices.Concat(varying, []string{`(?s:.*)`, ` {2,}`})
	var pattern strings.Builder
	end := 0
	for _, match := range varyingPart.FindAllStringSubmatchIndex(want, -1) {
		pattern.WriteString(regexp.QuoteMeta(want[end:match[0]]))
		end = match[1]
		for i, form := range forms {
			if match[2*i+2] >= 0 {
				pattern.WriteString(form)
			}
		}
	}
	return regexp.MustCompile("^" + pattern.String() + regexp.QuoteMeta(want[end:]) + "\n*$").MatchString(out)
}

func TestDocumentsOnlyIgnoreWhatVaries(t *testing.T) {
	for _, c := range []struct {
		document, output string
		matches          bool
	}{
		{"2  5s ago  done", "2  1m3s ago   done\n", true},
		{"2  5s ago  done", "2  5s ago  failed\n", false},
		{"timeout  30s → 45s", "timeout  30s → 46s\n", false},
		{"10:00:01 create a\n1 created", "11:00:00 create a\n11:00:02 ready a\n1 created\n", true},
		{"a  3a99bb6b0475", "a  c673a5f6d4e5\n", true},
		{"a\n    b", "a\n  b\n", false},
		{"a", "a\nb\n", false},
		{"a\n...", "a\nb\nc\n", true},
	} {
		assert.Equal(t, c.matches, shows(c.output, c.document), "%q", c.document)
	}
}
