package chartsource

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestCompleteVersionsWinOverOtherTags(t *testing.T) {
	for _, c := range []struct{ tags, wanted, chosen string }{
		{"1.1.0 4821937 latest", "", "1.1.0"},
		{"1.1.0 4821937", ">=1.0.0", "1.1.0"},
		{"v1.1.0 4821937", "", "v1.1.0"},
		{"1.1.0 1.2 2", "", "1.1.0"},
		{"1.1.0 4821937", "4821937", "4821937"},
		{"1.2.1 1.2", "1.2", "1.2"},
		{"1.1 1.2", "", "1.2"},
		{"1 2", ">=1", "2"},
		{"1.1.0 2.1 4821937", ">=2", "2.1"},
		{"1.1.0 4821937", ">=2", ""},
		{"2.0.0-rc.1 4821937", "", ""},
	} {
		chosen, err := chooseTag(c.wanted, strings.Fields(c.tags))
		assert.Equal(t, c.chosen, chosen, "%+v", c)
		assert.Equal(t, c.chosen == "", err != nil, "%+v", c)
	}
}
