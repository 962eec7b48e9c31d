package mask

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func written(t testing.TB, value any) string {
	t.Helper()
	text, err := object.EncodeJSON(value)
	require.NoError(t, err)
	return string(text)
}

func coded(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

func zipped(t testing.TB, text string) string {
	t.Helper()
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, err := w.Write([]byte(text))
	require.NoError(t, err)
	require.NoError(t, w.Close())
	return base64.StdEncoding.EncodeToString(out.Bytes())
}

func deflated(t testing.TB, text string) string {
	t.Helper()
	var out bytes.Buffer
	w := zlib.NewWriter(&out)
	_, err := w.Write([]byte(text))
	require.NoError(t, err)
	require.NoError(t, w.Close())
	return base64.StdEncoding.EncodeToString(out.Bytes())
}

func TestSecretsAreFoundInEveryNotation(t *testing.T) {
	const password = `exa"mple p&ss`
	key := "-----BEGIN KEY-----\nQWxsIHlvdXIgYmFzZSBhcmUgYmVsb25n\nIHRvIHVzIQ==\n-----END KEY-----\n"
	for name, c := range map[string]struct {
		secret string
		value  any
		found  bool
	}{
		"the value itself":                 {password, password, true},
		"in a longer text":                 {password, "x" + password + "y", true},
		"in the query of a URL":            {password, "https://h/?p=" + url.QueryEscape(password), true},
		"in the password of a URL":         {password, "postgres://u:" + url.PathEscape(password) + "@h", true},
		"in JSON":                          {password, `{"p": "exa\"mple p\u0026ss"}`, true},
		"base64":                           {password, coded(password), true},
		"in base64, at any place":          {password, "Basic " + coded("user:"+password), true},
		"hexadecimal":                      {password, hex.EncodeToString([]byte(password)), true},
		"compressed":                       {password, zipped(t, "a text with "+password), true},
		"another text":                     {password, "exa mple", false},
		"a number":                         {"81237645", int64(81237645), true},
		"a number as Helm prints it":       {"81237645", "8.1237645e+07", true},
		"a number that contains it":        {"81237645", json.Number("181237645.5"), true},
		"another number":                   {"81237645", int64(81237646), false},
		"a line of a key, indented":        {key, "  a: |\n    QWxsIHlvdXIgYmFzZSBhcmUgYmVsb25n\n", true},
		"the first line of a key":          {key, "-----BEGIN KEY-----", false},
		"a value in a mapping":             {`{"user": "someone", "password": "hunter2222"}`, "hunter2222", true},
		"a value in a mapping, in YAML":    {"user: someone\npassword: hunter2222\n", "x hunter2222", true},
		"an item of a list":                {`["one1one1", "two2two2"]`, "two2two2", true},
		"short, as a word":                 {"s3cr3t", "redis://:s3cr3t@h", true},
		"short, inside a word":             {"admin", "cluster-admin", false},
		"short, as a number":               {"4711", int64(4711), true},
		"short, in another number":         {"4711", int64(147110), false},
		"a few letters, as the whole text": {"x7", "x7", true},
		"a few letters, in a text":         {"x7", "is x7", false},
		"one digit, as a number":           {"1", int64(1), false},
		"a common word":                    {"true", "true", false},
		"a boolean":                        {"true", true, false},
		"nothing":                          {"", "", false},
		"a missing value":                  {password, nil, false},
	} {
		t.Run(name, func(t *testing.T) {
			assert.Equal(t, c.found, NewSecrets(c.secret).In(c.value))
		})
	}
}

func TestSecretsOfTwoSources(t *testing.T) {
	one, two := NewSecrets("first-value"), NewSecrets("second-value")
	both := one.With(two)
	assert.True(t, both.In("first-value"))
	assert.True(t, both.In("second-value"))
	assert.False(t, one.In("second-value"), "the receiver was changed")
	assert.Equal(t, one, one.With(nil))
	assert.Equal(t, two, (*Secrets)(nil).With(two))
	assert.Nil(t, NewSecrets("", "yes"))
	assert.False(t, (*Secrets)(nil).In("a"))
}

const tower = `{"apiVersion": "demo.example/v1", "kind": "Tower",
	"metadata": {"name": "hunter2222", "annotations": {"url": "redis://:hunter2222@db"}, "labels": {"app": "tower"}},
	"spec": {"postgres": {"host": "db", "password": "hunter2222"}, "env": [{"name": "A", "value": "b"}, {"name": "P", "value": "hunter2222"}]}}`

func TestMaskerHidesSecretsInAnyKind(t *testing.T) {
	mask := Masker{}
	mask.secrets = NewSecrets("hunter2222")
	changed := strings.ReplaceAll(tower, "hunter2222", "0ldv4lue99")
	before, after := mask.Pair(decode(t, changed), decode(t, tower))
	for _, side := range []map[string]any{before, after} {
		text := written(t, side["spec"]) + written(t, object.Field(side, "metadata", "annotations"))
		assert.NotContains(t, text, "hunter2222")
		assert.NotContains(t, text, "0ldv4lue99", "the same field on the other side is hidden too")
		assert.Contains(t, text, `"host":"db"`)
		assert.Contains(t, text, `"value":"b"`)
	}
	assert.NotEqual(t, object.Field(before, "spec", "postgres", "password"), object.Field(after, "spec", "postgres", "password"), "a changed value is visible as a change")
	assert.Equal(t, "hunter2222", object.Field(after, "metadata", "name"), "the name of an object is never hidden")

	assert.NotContains(t, mask.Scrub(`webhook "x" denied: "hunter2222" is too short`), "hunter2222")
	mask.Show = true
	assert.Equal(t, decode(t, tower), mask.One(decode(t, tower)))
}

func TestHasherKeysSecretsInAnyKind(t *testing.T) {
	h := Hasher{Key: []byte("key"), Secrets: NewSecrets("hunter2222")}
	body := decode(t, tower)
	keyed, err := h.Keyed(body)
	require.NoError(t, err)
	assert.NotContains(t, written(t, keyed["spec"])+written(t, object.Field(keyed, "metadata", "annotations")), "hunter2222")
	assert.Equal(t, []object.Path{{"metadata", "annotations", "url"}, {"spec", "env", "1", "value"}, {"spec", "postgres", "password"}}, h.Hidden(body))
	assert.True(t, object.Equal(body, h.Reveal(keyed, HidePaths(object.RefOf(body), h.Hidden(body)), body)))

	open, err := Hasher{}.WithoutPasswords().Content(body)
	require.NoError(t, err)
	content, err := h.Content(body)
	require.NoError(t, err)
	assert.NotEqual(t, open, content)
	for _, stored := range []string{open, content} {
		same, err := h.Matches(body, stored)
		require.NoError(t, err)
		assert.True(t, same, "an older record with the visible value still matches")
	}
	_, err = Hasher{Secrets: h.Secrets}.Content(body)
	require.ErrorIs(t, err, ErrNoHashKey)
}

// TestNoSecretIsShownFromAnyPlace puts a random value in a random notation into a
// random field of different kinds.
func TestNoSecretIsShownFromAnyPlace(t *testing.T) {
	g := secretGenerator{random: rand.New(rand.NewPCG(7, 7))}
	notations := []func(string) any{
		func(s string) any { return s },
		func(s string) any { return "postgres://user:" + s + "@host/db" },
		func(s string) any { return coded(s) },
		func(s string) any { return coded("user:" + s + "\n") },
		func(s string) any { return zipped(t, "password: "+s) },
		func(s string) any { return deflated(t, s) },
		func(s string) any { return encoded(t, map[string]any{"p": s}) },
		func(s string) any { return []any{"a", map[string]any{"b": s}} },
	}
	for range 2000 {
		secret := g.secret() + g.secret()
		notation := g.random.IntN(len(notations))
		value := notations[notation](secret)
		body := map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "a"}, "data": map[string]any{"k": value, "open": "a"}}
		if g.random.IntN(2) == 0 {
			body = map[string]any{"apiVersion": "x.io/v1", "kind": "X", "metadata": map[string]any{"name": "a", "annotations": map[string]any{"k": value, "open": "a"}}}
		}
		mask := Masker{secrets: NewSecrets(secret)}
		text := encoded(t, mask.One(body))
		require.Contains(t, text, `"open":"a"`)
		require.NotContains(t, text, strings.Trim(written(t, value), `"`), "notation %d of %q", notation, secret)
	}
}

func TestUnpackingIsBounded(t *testing.T) {
	bomb := zipped(t, strings.Repeat("0", 100<<20))
	_, complete := unpack(bomb)
	assert.False(t, complete)
	assert.True(t, NewSecrets("hunter2222").In(bomb), "data that can't be unpacked counts as secret")

	nested := "a harmless text of some length"
	for range 10 {
		nested = coded(nested)
	}
	_, complete = unpack(nested)
	assert.False(t, complete)
	_, complete = unpack(base64.StdEncoding.EncodeToString([]byte("\x1f\x8b\x08broken, and long enough")))
	assert.False(t, complete)
}

func BenchmarkSecretsIn(b *testing.B) {
	var values []string
	for i := range 100 {
		values = append(values, fmt.Sprintf("v4lue-%08d", i*7919))
	}
	secrets, text := NewSecrets(values...), strings.Repeat("a line of some configuration file: 4711\n", 1000)
	b.SetBytes(int64(len(text)))
	for b.Loop() {
		secrets.In(text)
	}
}

func archived(t testing.TB, text string) string {
	t.Helper()
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	file, err := w.Create("original")
	require.NoError(t, err)
	_, err = file.Write([]byte(text))
	require.NoError(t, err)
	require.NoError(t, w.Close())
	return base64.StdEncoding.EncodeToString(out.Bytes())
}
