package mask

import (
	"encoding/json"
	"html"
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"
	"text/template"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestSecretsAreFoundInTheEncodingsOfTemplates(t *testing.T) {
	asJSON := func(text string) string {
		data, err := json.Marshal(text)
		require.NoError(t, err)
		return string(data)
	}
	encodings := map[string]func(string) string{
		"query":        url.QueryEscape,
		"percent":      func(s string) string { return strings.ReplaceAll(url.QueryEscape(s), "+", "%20") },
		"HTML":         html.EscapeString,
		"XML":          strings.NewReplacer("&", "&amp;", "'", "&apos;", `"`, "&quot;", "<", "&lt;").Replace,
		"JavaScript":   template.JSEscapeString,
		"JSON in JSON": func(s string) string { return asJSON(asJSON(s)) },
		"SQL":          func(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" },
		"folded":       strings.NewReplacer(" ", "\n    ").Replace,
	}
	pieces := []string{" ", "&", "'", `"`, "<", "+", "%41", `\n`, "&amp;", "/", "ü", "x", "7"}
	random := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		secret := "Zq"
		for range 6 {
			secret += pieces[random.IntN(len(pieces))]
		}
		secret += "Wk"
		masker := Masker{secrets: NewSecrets(secret)}
		for name, encode := range encodings {
			text := "password: " + encode(secret) + " end"
			require.True(t, masker.secrets.In(text), "%s: %q", name, text)
			require.NotContains(t, masker.Scrub(text), "Zq", "%s: %q", name, text)
			require.False(t, masker.secrets.In("password: "+encode(secret[:len(secret)-1])), "%s: a part of %q", name, secret)
		}
	}
}

func TestAnchoredPathsFollowShiftedLists(t *testing.T) {
	decode := func(text string) map[string]any {
		body, err := object.DecodeJSON([]byte(`{"kind":"Pod",` + text + `}`))
		require.NoError(t, err)
		return body
	}
	recorded := decode(`"env":[{"name":"A","value":"1"},{"name":"KEY","value":"x"}],"args":["--a","x","x"]`)
	live := decode(`"env":[{"name":"KEY","value":"s3cret"},{"name":"DEBUG","value":"on"}],"args":["s3cret","--new","--a"]`)
	paths := []object.Path{{"env", "1", "value"}, {"args", "1"}, {"args", "2"}}
	mask := func(body map[string]any) string {
		return written(t, Masker{rules: []Rule{{Paths: AnchorPaths(body, paths)}}}.One(live))
	}

	shown := mask(recorded)
	assert.NotContains(t, shown, "s3cret")
	assert.NotContains(t, shown, "--new", "an unknown item may be the secret")
	assert.Contains(t, shown, `"--a"`)
	assert.Contains(t, shown, `{"name":"DEBUG","value":"on"}`)
	assert.NotRegexp(t, `s3cret|"on"|--a`, mask(nil), "without the recorded body, any item may be the secret")
}

func TestAChangedSecretIsMarked(t *testing.T) {
	before, after := Change(
		map[string]any{"same": "a", "token": "old", "list": []any{"a", "b"}},
		map[string]any{"same": "a", "token": "new", "list": []any{"a", "c"}, "added": "x"}, Texts)
	assert.Equal(t, map[string]any{"same": Value, "token": Value, "list": []any{Value, Value}}, before)
	assert.Equal(t, map[string]any{"same": Value, "token": Value + " (changed)", "list": []any{Value, Value + " (changed)"}, "added": Value}, after)
}

func TestMaskURL(t *testing.T) {
	for text, want := range map[string]string{
		"https://shop:p@ss@host/a.yaml?token=t&x": "https://<hidden>@host/a.yaml?<hidden>",
		"https://t0ken@host/repo?ref=v1&depth=1":  "https://<hidden>@host/repo?ref=v1&depth=1",
		"ssh://git@host/repo//base?ref=v1":        "ssh://git@host/repo//base?ref=v1",
		"https://host/a@b.yaml":                   "https://host/a@b.yaml",
		"what?.yaml":                              "what?.yaml",
	} {
		assert.Equal(t, want, URL(text))
		assert.Equal(t, want, URL(want), "masking twice changes nothing")
		assert.Equal(t, want != text, IsMaskedURL(want), text)
	}
}

func TestAnItemWithASecretNameKeepsItsOtherSecretsHidden(t *testing.T) {
	body := map[string]any{"kind": "Users", "users": []any{
		map[string]any{"name": "first-value", "password": "second-value"}, map[string]any{"name": "guest", "password": "open"},
	}}
	shown := written(t, Masker{secrets: NewSecrets("first-value", "second-value")}.One(body))
	assert.NotRegexp(t, "first-value|second-value", shown)
	assert.Contains(t, shown, `"password":"open"`)
}
