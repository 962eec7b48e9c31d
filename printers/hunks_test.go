package printers

import (
	"fmt"
	"math/rand"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/linediff"
)

// drawn formats rows compactly, with the kind and text of each.
func drawn(rs []Row) string {
	parts := make([]string, len(rs))
	for i, r := range rs {
		parts[i] = string(rune(r.Kind)) + r.Text
	}
	return strings.Join(parts, "")
}

func TestRows(t *testing.T) {
	tests := map[string]struct {
		a, b    string
		context int
		want    string
	}{
		"equal":                     {"abc", "abc", 2, ""},
		"two lines on both sides":   {"abcdefghi", "abcdXfghi", 2, ". c d-e+X f g"},
		"no context":                {"abcde", "abXde", 0, ".-c+X"},
		"everything":                {"abcde", "abXde", -1, " a b-c+X d e"},
		"more context than lines":   {"abc", "aXc", 9, " a-b+X c"},
		"no gap at the start":       {"abcdef", "aXcdef", 2, " a-b+X c d"},
		"gap between hunks":         {"abcdefghij", "aXcdefghXj", 2, " a-b+X c d. g h-i+X j"},
		"hunks that touch":          {"abcdefg", "aXcdeXg", 2, " a-b+X c d e-f+X g"},
		"hunks that share context":  {"abcde", "aXcXe", 2, " a-b+X c-d+X e"},
		"gap without context":       {"abcde", "XbcXe", 0, "-a+X.-d+X"},
		"removed before added":      {"ab", "XY", 2, "-a-b+X+Y"},
		"added at the end":          {"abc", "abcX", 1, ". c+X"},
		"removed at the start":      {"Xabc", "abc", 1, "-X a"},
		"a gap of a single line":    {"abcdefg", "XbcdefX", 2, "-a+X b c. e f-g+X"},
		"an adjacent hidden window": {"abcdef", "XbcdeX", 2, "-a+X b c d e-f+X"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			a, b := strings.Split(test.a, ""), strings.Split(test.b, "")
			require.Equal(t, test.want, drawn(NewRows(a, b, linediff.Compare(a, b), test.context)))
		})
	}
}

func TestRowsNumberBothSides(t *testing.T) {
	a, b := strings.Split("abcd", ""), strings.Split("aXYcd", "")
	rs := NewRows(a, b, linediff.Compare(a, b), 1)
	var got []string
	for _, r := range rs {
		got = append(got, fmt.Sprintf("%c%d,%d", r.Kind, r.Left, r.Right))
	}
	require.Equal(t, []string{" 0,0", "-1,0", "+0,1", "+0,2", " 2,3"}, got)
}

// For random input, the rows with full context contain both texts. Every change has the
// available context before and after it.
func TestRowsRandom(t *testing.T) {
	random := rand.New(rand.NewSource(2))
	text := func() []string {
		out := make([]string, random.Intn(30))
		for i := range out {
			out[i] = string(rune('a' + random.Intn(6)))
		}
		return out
	}
	for range 2000 {
		a, b := text(), text()
		edits := linediff.Compare(a, b)
		rebuild(t, a, b, NewRows(a, b, edits, -1))
		context := random.Intn(4)
		checkContext(t, a, b, edits, NewRows(a, b, edits, context), context)
		require.Empty(t, NewRows(a, a, linediff.Compare(a, a), context), "equal texts have no rows")
	}
}

func rebuild(t *testing.T, a, b []string, rs []Row) {
	t.Helper()
	var left, right []string
	for _, r := range rs {
		require.NotEqual(t, RowGap, r.Kind)
		if r.Kind != RowAdded {
			left = append(left, r.Text)
		}
		if r.Kind != RowRemoved {
			right = append(right, r.Text)
		}
	}
	if len(linediff.Compare(a, b)) > 0 {
		require.Equal(t, strings.Join(a, ""), strings.Join(left, ""))
		require.Equal(t, strings.Join(b, ""), strings.Join(right, ""))
	}
}

func checkContext(t *testing.T, a, b []string, edits []linediff.Edit, rs []Row, context int) {
	t.Helper()
	shown := map[int]bool{}
	for _, r := range rs {
		if r.Kind == RowCommon {
			require.Equal(t, a[r.Left], r.Text)
			require.Equal(t, b[r.Right], r.Text)
			require.False(t, shown[r.Left], "line %d is shown twice", r.Left)
			shown[r.Left] = true
		}
	}
	want := map[int]bool{}
	end := 0
	for i, e := range edits {
		for n := max(end, e.A0-context); n < e.A0; n++ {
			want[n] = true
		}
		end = e.A1
		next := len(a)
		if i+1 < len(edits) {
			next = edits[i+1].A0
		}
		for n := e.A1; n < min(next, e.A1+context); n++ {
			want[n] = true
		}
	}
	require.Equal(t, want, shown)
}
