package override

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEachGivenFileMatchesAtMostOneRecordedFile(t *testing.T) {
	root := t.TempDir()
	// Each word has the form PATH or PATH=KEY,KEY. A path with a leading slash is absolute.
	parse := func(words string) (names []string, keys map[string][]string) {
		keys = map[string][]string{}
		for word := range strings.FieldsSeq(words) {
			path, list, _ := strings.Cut(word, "=")
			if strings.HasPrefix(path, "/") {
				path = filepath.Join(root, path)
			}
			name := Item{Flag: FlagValues, Key: path}.String()
			names = append(names, name)
			keys[name] = strings.FieldsFunc(list, func(r rune) bool { return r == ',' })
		}
		return names, keys
	}
	for name, c := range map[string]struct{ last, given, missing string }{
		"another checkout":          {"/a/prod /a/fix", "/b/fix /b/prod", ""},
		"a lost second file":        {"/a/prod /a/fix", "/b/prod", "/a/fix"},
		"a lost first file":         {"/a/prod /a/fix", "/b/fix", "/a/prod"},
		"equal names of files":      {"/a/prod/values /a/fix/values", "/b/fix/values", "/a/prod/values"},
		"a temporary file":          {"/tmp/x=a", "/tmp/y=b", ""},
		"temporary files":           {"/tmp/x=a,b /tmp/y=c", "/tmp/z=c", "/tmp/x"},
		"pipes":                     {"/dev/fd/63=a /dev/fd/62=c", "/dev/fd/63=c", "/dev/fd/63"},
		"the path wins over keys":   {"/a/prod=a /a/fix=b", "/b/prod=b", "/a/fix"},
		"the standard input":        {"/a/prod -", "/b/prod", "-"},
		"a file that was repeated":  {"/a/prod /a/prod", "/a/prod", ""},
		"relative paths":            {"prod fix", "./prod other", "fix"},
		"a relative one for a pipe": {"-", "prod", "-"},
	} {
		last, lastKeys := parse(c.last)
		given, givenKeys := parse(c.given)
		missing, _ := parse(c.missing)
		assert.ElementsMatch(t, missing, Matcher{LastKeys: lastKeys, GivenKeys: givenKeys}.FindMissing(last, given), name)
	}
}
