package yamlio

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// scalars returns common scalars, and scalars that parsers read differently.
func scalars() []string {
	return []string{
		"a", "A", "hello", "0", "1", "-1", "+1", "00", "01", "08", "0o17", "0x1f", "0X1F", "0b11", "-0b11", "1_000", "1__0", "_1", "1_",
		"9223372036854775807", "9223372036854775808", "18446744073709551615", "18446744073709551616", "-9223372036854775809",
		"1.", ".1", "1.0", "1.10", "-1.5", "1e3", "1E3", "1e+3", "1e-3", "1e", "e1", "1.5e400", "0x1p3", ".", "..", ".e1", "-.5",
		".inf", ".Inf", ".INF", "+.inf", "-.inf", ".nan", ".NaN", "inf", "nan", "Infinity",
		"true", "True", "TRUE", "tRue", "false", "False", "FALSE", "y", "Y", "yes", "Yes", "YES", "yEs", "n", "N", "no", "No", "NO",
		"on", "On", "ON", "oN", "off", "Off", "OFF", "~", "null", "Null", "NULL", "nULL", "nil", "none", "None",
		"2026-01-02", "2026-1-2", "2026-01-02T03:04:05Z", "2026-01-02 03:04:05", "2026-01", "2026-13-45", "12:30", "12:30:45", "1:2:3.4",
		"10.0.0.1", "10.0.0.0/8", "1.2.3", "v1.2.3", "100m", "128Mi", "1Gi", "5s", "1h30m", "8080:80", "80/tcp", "sha256:0123", "0123abc",
		"-", "--", "-a", "--flag=x", "-f", "+", "++", "<", "<<", "<a>", "=", "a=b", "$(X)", "a:b", "a#b", "/bin/sh", "é", "日本",
	}
}

// TestAmbiguousIsQuoted checks that each of these scalars, written as text, is still
// text for YAML 1.1 and 1.2 parsers.
func TestAmbiguousIsQuoted(t *testing.T) {
	for _, text := range scalars() {
		body := map[string]any{"x": text, text: []any{text}}
		written, err := Encode(body)
		require.NoError(t, err)
		assertReadsBack(t, body, written)
	}
}

func TestLookup(t *testing.T) {
	r := &Reader{}
	root := r.Document([]byte("base: &base\n  deep:\n    x: 1\nown:\n  <<: *base\nalias: *base\nlist: [a]\n"))
	require.NoError(t, r.Err())
	for name, test := range map[string]struct {
		path []string
		line int // 0 if missing
	}{
		"own key":          {[]string{"base", "deep", "x"}, 3},
		"through a merge":  {[]string{"own", "deep", "x"}, 3},
		"through an alias": {[]string{"alias", "deep"}, 3},
		"missing":          {[]string{"base", "nothing"}, 0},
		"below a scalar":   {[]string{"base", "deep", "x", "y"}, 0},
		"below a list":     {[]string{"list", "a"}, 0},
		"no path":          {nil, 1},
	} {
		t.Run(name, func(t *testing.T) {
			n := r.Lookup(root, test.path...)
			if test.line == 0 {
				assert.Nil(t, n)
				return
			}
			require.NotNil(t, n)
			assert.Equal(t, test.line, n.Line)
		})
	}
}
