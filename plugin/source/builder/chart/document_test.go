package chart

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"helm.sh/helm/v4/pkg/release/v1/util"
)

func FuzzDocumentsAreSplitAsInHelm(f *testing.F) {
	for _, text := range []string{"", "a", " \n ---a\n---\n\n--- \tb\n ---\n------\n---", "---\r\na: b---\r\n---\n\n\n  c\n\n", "------"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got := map[string]string{}
		for _, d := range splitDocuments("f", text) {
			got[fmt.Sprint("manifest-", d.number-1)] = d.text
			first, _, _ := strings.Cut(d.text, "\n")
			assert.True(t, strings.HasSuffix(strings.Split(text, "\n")[d.line-1], first))
		}
		assert.Equal(t, util.SplitManifests(text), got)
	})
}
