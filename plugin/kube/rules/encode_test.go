package rules

import (
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var update = flag.Bool("update", false, "write golden files instead of comparing with them")

func TestEncode(t *testing.T) {
	c, err := parseFile("testdata/kapp/complete.yaml")
	require.NoError(t, err)
	got := c.Encode()

	const golden = "testdata/kapp/complete.golden.yaml"
	if *update {
		require.NoError(t, os.WriteFile(golden, got, 0o600))
	}
	want, err := os.ReadFile(golden)
	require.NoError(t, err)
	assert.Equal(t, string(want), string(got))

	again, err := Parse(got, "again.yaml")
	require.NoError(t, err)
	assert.Equal(t, withoutPlaces(c), withoutPlaces(again))
}

func TestEncodeEmptyConfig(t *testing.T) {
	got := Config{}.Encode()
	assert.Equal(t, kappText(""), string(got))
	c, err := Parse(got, "a.yaml")
	require.NoError(t, err)
	assert.Equal(t, Config{}, withoutPlaces(c))
}

// Texts that YAML could read as another type are unchanged after encoding and parsing.
func TestEncodeOddTexts(t *testing.T) {
	for _, text := range []string{
		"on", "Yes", "n", "null", "Null", "~", "1", "1.5", "0x1f", "2001-01-01", "", " a", "a ", "a: b", "a #b",
		"*a", "&a", "!a", "{a}", "[a]", "- a", "'", `"`, "\n", "a\nb", "é", "\u2028", "#", "%", "@", "`", "=", "<<",
		strings.Repeat("long ", 100),
	} {
		c := Config{MaskRules: []FieldRule{{
			Path:     RulePath{{Key: text}},
			Matchers: []ResourceMatcher{{Type: MatchAnnotations, Keys: []string{text}}},
		}}}
		again, err := Parse(c.Encode(), "a.yaml")
		require.NoError(t, err, "%q:\n%s", text, c.Encode())
		assert.Equal(t, c, withoutPlaces(again), "%q", text)
	}
}

func TestDigestDependsOnlyOnTheContent(t *testing.T) {
	digest := func(text string) string {
		c, err := Parse([]byte(text), "a.yaml")
		require.NoError(t, err)
		return c.Digest()
	}
	a := digest(kappText("additionalLabels: {a: b}\n"))
	assert.Equal(t, a, digest("# elsewhere\n\n"+kappText("additionalLabels:\n  a: \"b\"\n")))
	assert.NotEqual(t, a, digest(kappText("additionalLabels: {a: c}\n")))
	assert.Len(t, a, 32)
}

// Thousands of objects are judged with the same digest, from many goroutines.
func TestDigestIsComputedOnce(t *testing.T) {
	c := defaultConfig(t)
	first := c.Digest()
	assert.Zero(t, testing.AllocsPerRun(10, func() { c.Digest() }))
	assert.Equal(t, first, c.fingerprint())
	more, err := Parse([]byte(kappText("additionalLabels: {a: b}\n")), "a.yaml")
	require.NoError(t, err)
	both := c.With(more)
	assert.NotEqual(t, first, both.Digest(), "added rules change the digest")
	assert.Equal(t, first, c.Digest())
	assert.Equal(t, Config{AdditionalLabels: map[string]string{"a": "b"}}.Digest(), more.Digest(), "a Config that wasn't read has a digest too")
}

// FuzzKappConfig checks that the reader never panics, and that Encode writes every accepted
// configuration so that it parses again.
func FuzzKappConfig(f *testing.F) {
	complete, err := os.ReadFile("testdata/kapp/complete.yaml")
	require.NoError(f, err)
	f.Add(complete)
	f.Add([]byte(kappText("rebaseRules:\n- &r {path: [a, {index: 1}, {regex: b}], type: remove, resourceMatchers: &m [allMatcher: {}]}\n- <<: *r\n")))
	f.Add([]byte(kappText("waitRules: [{conditionMatchers: [{type: A, status: \"True\", failure: true, timeout: 1h30m}], resourceMatchers: [allMatcher: {}]}]\n")))
	f.Add([]byte(kappText("preflightRules: [{name: PermissionValidation, config: {a: [1, -2.5e3, 0x10, null, {b: \"\\t\"}]}}]\n")))
	f.Add([]byte(kappText("additionalLabels: {a: \"true\", b: ''}\n")))
	f.Fuzz(func(t *testing.T, data []byte) {
		c, err := Parse(data, "a.yaml")
		if taken, _, err := new(Loader).Load(data, "a.yaml"); err == nil {
			assert.NotNil(t, taken.Encode())
		}
		if err != nil {
			return
		}
		text := c.Encode()
		again, err := Parse(text, "b.yaml")
		if err != nil {
			t.Fatalf("the encoded configuration doesn't parse: %v\n%s", err, text)
		}
		assert.Equal(t, string(text), string(again.Encode()))
		assert.Equal(t, withoutPlaces(c), withoutPlaces(again))
	})
}
