package builder

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestFilterOfNoticesKeepsOtherOutput(t *testing.T) {
	var out strings.Builder
	copyWithoutNotices(&out, strings.NewReader("before\n# Warning: 'vars' is deprecated. Text.\nPassword: "))
	assert.Equal(t, "before\nPassword: ", out.String())
}
