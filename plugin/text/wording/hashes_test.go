package wording

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestShortenHashes(t *testing.T) {
	a := strings.Repeat("0123456789abcdef", 4)
	b := strings.Repeat("fedcba9876543210", 4)
	for name, c := range map[string]struct{ texts, want []string }{
		"digests":            {[]string{"web:1@sha256:" + a, "web:2@sha256:" + b}, []string{"web:1@0123456789ab…", "web:2@fedcba987654…"}},
		"a commit in a tag":  {[]string{"web:sha-" + a[:40] + "-arm"}, []string{"web:sha-0123456789ab…-arm"}},
		"a late difference":  {[]string{a, a[:20] + b[20:]}, []string{a[:21] + "…", a[:20] + "b…"}},
		"the last digit":     {[]string{a, a[:63] + "0"}, []string{a, a[:63] + "0"}},
		"the same hash":      {[]string{a + " 1", a + " 2"}, []string{"0123456789ab… 1", "0123456789ab… 2"}},
		"a short hash":       {[]string{a[:31]}, []string{a[:31]}},
		"part of other text": {[]string{"x" + a}, []string{"x" + a}},
	} {
		assert.Equal(t, c.want, ShortenHashes(c.texts...), name)
	}
}
