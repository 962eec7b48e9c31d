package yamlio

import (
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestLargeDocumentIsRefusedBeforeItIsParsed(t *testing.T) {
	rows := strings.Repeat(`{"id":1,"tags":["a","b"]},`, 1<<20) + "{}"
	for name, text := range map[string]string{
		"JSON mapping": `{"items":[` + rows + "]}\n",
		"JSON list":    "[" + rows + "]\n",
		"broken JSON":  "[" + rows + "\n",
		"YAML":         "rows: [" + rows + "]\n",
	} {
		data, r := []byte(text), &Reader{File: "f", Dialect: Objects}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		r.Objects(data, nil)
		runtime.ReadMemStats(&after)
		require.ErrorContains(t, r.Err(), " bytes, and the limit is 16 MiB", name)
		assert.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(8*len(data)), name)
	}
}

func TestListsAndStreamsMayExceedTheLimitOfADocument(t *testing.T) {
	item := `{"apiVersion":"v1","kind":"A","metadata":{"name":"a"},"text":"` + strings.Repeat("x", 1<<20) + `"}`
	for name, text := range map[string]string{
		"JSON list":   `{"items":[` + strings.Repeat(item+",", 16) + item + `],"kind":"List"}`,
		"YAML list":   "kind: List\nitems:\n" + strings.Repeat("- "+item+"\n", 17),
		"JSON stream": strings.Repeat(item, 17),
	} {
		assert.Len(t, load(t, text).Objects, 17, name)
	}
}

func TestJSONWithTooManyValuesIsRefused(t *testing.T) {
	_, err := Decode([]byte("[["+strings.Repeat("0,", maxJSONValues)+"0]]"), "f", JSON)
	assert.EqualError(t, err, "f:1: the document has more than 4000000 keys and values")
}

func TestLoadBoundsAliases(t *testing.T) {
	laughs := "a0: &a0 [lol, lol, lol, lol, lol, lol, lol, lol, lol, lol]\n"
	for i := 1; i < 10; i++ {
		previous := "*a" + jsonInt(i-1)
		laughs += "a" + jsonInt(i) + ": &a" + jsonInt(i) + " [" + strings.Repeat(previous+", ", 9) + previous + "]\n"
	}
	longText := "a: &a \"" + strings.Repeat("x", 1<<20) + "\"\nb: [" + strings.Repeat("*a, ", 2000) + "*a]\n"
	merges := "a: &a {x: 1}\n"
	for i := range 40 {
		name := strings.Repeat("b", i+1)
		merges += name + ": &" + name + " {<<: [*" + strings.TrimPrefix("a"+name[1:], map[bool]string{true: "", false: "a"}[i == 0]) + "]}\n"
	}
	for name, text := range map[string]string{"billion laughs": laughs, "one long text": longText} {
		t.Run(name, func(t *testing.T) {
			_, err := Load(strings.NewReader(text), "f.yaml")
			require.ErrorContains(t, err, "f.yaml:1: aliases expand this document to more than")
		})
	}
	t.Run("a long chain of merges is valid", func(t *testing.T) {
		_, err := Load(strings.NewReader(merges), "f.yaml")
		assert.ErrorContains(t, err, "apiVersion: missing", "the document is parsed, but isn't an object")
	})
	t.Run("common notations are valid", func(t *testing.T) {
		text := configMap("  a: &a {x: 1}\n" + strings.Repeat("", 1))
		for i := range 300 {
			text += "  k" + jsonInt(i) + ": *a\n"
		}
		assert.Len(t, load(t, text).Objects, 1)
	})
}

func TestLoadBoundsDepth(t *testing.T) {
	nested := func(levels int) string { return strings.Repeat("{a: ", levels) + "1" + strings.Repeat("}", levels) }
	chained := "a0: &a0 {x: 1}\n"
	for i := 1; i <= maxDepth; i++ {
		chained += "a" + jsonInt(i) + ": &a" + jsonInt(i) + " {x: *a" + jsonInt(i-1) + "}\n"
	}
	for name, tt := range map[string]struct{ text, want string }{
		"at the limit":           {configMap("  a: " + nested(maxDepth-3) + "\n"), ""},
		"one level more":         {configMap("  a: " + nested(maxDepth-2) + "\n"), "more than 1000 levels of nested mappings and lists"},
		"JSON":                   {strings.ReplaceAll(nested(maxDepth), "a:", `"a":`), "more than 1000 levels of nested mappings and lists"},
		"aliases of aliases":     {chained, "more than 1000 levels of nested mappings and lists"},
		"deeper than the parser": {nested(10_001), "exceeded max depth of 10000"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Load(strings.NewReader(tt.text), "f.yaml")
			if tt.want == "" {
				assert.NoError(t, err)
				return
			}
			assert.ErrorContains(t, err, tt.want)
		})
	}
}
