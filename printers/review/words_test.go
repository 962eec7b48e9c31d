package review

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func FuzzSplitTokens(f *testing.F) {
	token := regexp.MustCompile(`(?s)[\pL\pN_.+-]{1,64}|.`)
	for _, line := range []string{"", " ", "image: web:1.2-rc+1", "größe=٣ \n", "a\xffb\ufffdc", strings.Repeat("ä", 130) + "=="} {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		assert.Equal(t, token.FindAllString(line, -1), splitTokens(line))
	})
}
