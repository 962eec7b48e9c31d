package mask

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestMessagesLoseTheSecretsOfURLs(t *testing.T) {
	for text, want := range map[string]string{
		`Get "https://ci:p%40ss@host/a.yaml": EOF`:            `Get "https://ci:<hidden>@host/a.yaml": EOF`,
		"dial db://ci:p@ss'word@host: refused":                "dial db://ci:<hidden>@host: refused",
		"clone https://t0ken@host/repo":                       "clone https://<hidden>@host/repo",
		"https://0123456789abcdef01:x-oauth-basic@host":       "https://<hidden>@host",
		"https://host/a?ref=main&access_token=abc: 404":       "https://host/a?ref=main&access_token=<hidden>: 404",
		"https://host/a?X-Amz-Signature=abc&sig=def&design=a": "https://host/a?X-Amz-Signature=<hidden>&sig=<hidden>&design=a",
		"ssh://git@host/repo":                                 "ssh://git@host/repo",
		"oci://host/chart@sha256:abc":                         "oci://host/chart@sha256:abc",
		"https://host/api?timeout=32s, by ann@example.com":    "https://host/api?timeout=32s, by ann@example.com",
	} {
		assert.Equal(t, want, Scrub(text))
		assert.Equal(t, want, Scrub(want), "scrubbing twice changes nothing")
		assert.Equal(t, text, Masker{Show: true}.Scrub(text))
	}
}

func TestBareURL(t *testing.T) {
	assert.Equal(t, "https://host/a.yaml", BareURL("https://ci:p@ss@host/a.yaml?token=x"))
	assert.Equal(t, "what?.yaml", BareURL("what?.yaml"))
}

func TestNumbersAreSecretsToo(t *testing.T) {
	secret := AsSecret(map[string]any{"pin": int64(820431), "on": true, "list": []any{"x9-value"}})
	assert.Equal(t, "pin <hidden>, <hidden>, true", Scrub("pin 820431, x9-value, true", secret))
}

func TestAScrubbedErrorCantBeUnwrapped(t *testing.T) {
	masker, cause := Masker{}.With(AsSecret("hunter22")), errors.New("hunter22 is wrong")
	err := masker.ScrubError(cause)
	require.EqualError(t, err, "<hidden> is wrong")
	require.NotErrorIs(t, err, cause)
	harmless := errors.New("timeout")
	require.ErrorIs(t, masker.ScrubError(harmless), harmless)
}

func TestValuesWithoutASchema(t *testing.T) {
	values := decode(t, `{"db": {"password": 7, "host": "db", "url": "db://u:pw12@db", "port": 1}, "tokens": ["a"], "none": ""}`)
	assert.JSONEq(t, `{"db": {"password": "<value not shown>", "host": "db", "url": "db://u:pw12@db", "port": 1}, "tokens": "<value not shown>", "none": ""}`,
		written(t, ByName(values)))
	assert.JSONEq(t, `{"db": {"password": "<value not shown>", "host": "<value not shown>", "url": "<value not shown>", "port": 1}, "tokens": "<value not shown>", "none": ""}`,
		written(t, Texts(values)))
	assert.ElementsMatch(t, []string{"pw12"}, FindNamed(values), "shorter values occur in too many texts")
	assert.Equal(t, []any{Value, nil, map[string]any{"a": Value}}, Scalars([]any{true, nil, map[string]any{"a": "b"}}))
}

func TestLookedUpValues(t *testing.T) {
	for _, test := range []struct {
		key, value string
		want       []string
	}{
		{"password", "Kq7vXw2L", []string{"Kq7vXw2L"}},
		{"password", "hunt", []string{"hunt"}},
		{"password", "a-b-c-d-e-f-g", []string{"a-b-c-d-e-f-g"}},
		{"code", "x7Kq2", []string{"x7Kq2"}},
		{"anything", "correcthorse", []string{"correcthorse"}},
		{"url", "db://u:pw-4711@db", []string{"db://u:pw-4711@db", "pw-4711"}},
		{"password", "admin", nil},
		{"enabled", "true", nil},
		{"user", "postgres", nil},
		{"port", "5432", nil},
		{"team", "shop", nil},
		{"database", "wordpress", nil},
	} {
		secret := map[string]any{"apiVersion": "v1", "kind": "Secret", "stringData": map[string]any{test.key: test.value}}
		assert.ElementsMatch(t, test.want, FindInLookups([]map[string]any{secret}, []string{"my-wordpress"}), "%s: %s", test.key, test.value)
	}
	assert.Empty(t, FindInLookups([]map[string]any{{"apiVersion": "v1", "kind": "ConfigMap", "data": map[string]any{"password": "Kq7vXw2L"}}}, nil))
}

func TestBuiltInRulesApplyToEveryMasker(t *testing.T) {
	for _, m := range []Masker{{}, {rules: []Rule{{Kind: "Other"}}}} {
		assert.Equal(t, "got "+Hidden, m.Scrub("got open-sesame", AsSecret("open-sesame")))
	}
}
