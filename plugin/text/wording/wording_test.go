package wording

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestDidYouMean(t *testing.T) {
	tests := map[string]struct {
		word  string
		known []string
		want  string
	}{
		"swapped letters": {"nmae", []string{"path", "name"}, `; did you mean "name"?`},
		"case":            {"Name", []string{"path", "name"}, `; did you mean "name"?`},
		"far":             {"color", []string{"path", "name"}, "; known: path, name"},
		"nothing known":   {"color", nil, ""},
		"nearest wins":    {"tags", []string{"tag", "tags2", "rags"}, `; did you mean "tag"?`},
		"very long":       {string(make([]byte, 500)), []string{"name"}, "; known: name"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			assert.Equal(t, test.want, DidYouMean(test.word, test.known))
		})
	}
}

func TestCorrectAcceptsOnlyCloseWords(t *testing.T) {
	known := []string{"name", "version"}
	for word, want := range map[string]string{"Name": "name", "nam": "name", "verzion": "version", "nmae": "", "vision2": ""} {
		assert.Equal(t, want, Correct(word, known), word)
	}
}

func TestCount(t *testing.T) {
	assert.Equal(t, "1 entry", Count(1, "entry"))
	assert.Equal(t, "2 entries", Count(2, "entry"))
	assert.Equal(t, "2 keys", Count(2, "key"))
	assert.Equal(t, "0 objects", Count(0, "object"))
}
