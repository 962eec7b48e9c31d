package hook

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestStreamedLines(t *testing.T) {
	start := time.Unix(1000, 0)
	for name, test := range map[string]struct {
		written, first string
		early          bool
	}{
		"a new token is hidden while the hook runs": {"key=Zk81hQm2Lx9a for d8a-shop-database\n", "key=<hidden> for d8a-shop-database", true},
		"tokens are shown after the hook exits":     {"commit 3f2a9c81d0e7\r\n", "commit 3f2a9c81d0e7", false},
		"a secret may span lines":                   {"x top\nsecret\n", "x <hidden>", true},
		"dropped lines are counted":                 {strings.Repeat("x\n", maxLines+7), "(7 lines are omitted)", true},
		"an overlong line isn't cut":                {strings.Repeat("x", 99999) + "\n", "(a line of 100000 bytes is omitted)", true},
	} {
		now := start
		s := &stream{now: func() time.Time { return now }}
		w := &lineWriter{to: s, name: "stdout"}
		fmt.Fprint(w, test.written[:3])
		fmt.Fprint(w, test.written[3:])
		assert.False(t, s.due(), name)
		now = now.Add(time.Second)
		assert.True(t, s.due(), name)
		lines := s.take(strings.NewReplacer("top\nsecret", "<hidden>").Replace, test.early)
		require.NotEmpty(t, lines, name)
		assert.Equal(t, test.first, lines[0].Text, name)
		assert.Equal(t, start, lines[0].Time, name)
	}
}
