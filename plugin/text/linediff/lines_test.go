package linediff

import (
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// applyEdits applies the edits to the old text. It takes inserted lines from b.
func applyEdits(a, b []string, edits []Edit) []string {
	var out []string
	x := 0
	for _, e := range edits {
		out = append(out, a[x:e.A0]...)
		out = append(out, b[e.B0:e.B1]...)
		x = e.A1
	}
	return append(out, a[x:]...)
}

// checkEdits checks the properties that every diff must have.
func checkEdits(t *testing.T, a, b []string, edits []Edit) {
	t.Helper()
	got := applyEdits(a, b, edits)
	require.Equal(t, strings.Join(b, "\n"), strings.Join(got, "\n"), "the edits convert a to b")
	x, y := 0, 0
	for i, e := range edits {
		require.Equal(t, e.A0-x, e.B0-y, "edit %d: both sides have the same number of common lines before it", i)
		require.True(t, i == 0 || e.A0 > x, "edit %d isn't separate from the previous one", i)
		require.True(t, e.A0 < e.A1 || e.B0 < e.B1, "edit %d is empty", i)
		require.True(t, slices.Equal(a[x:e.A0], b[y:e.B0]), "edit %d: the lines before it are equal", i)
		x, y = e.A1, e.B1
	}
	require.Equal(t, len(a)-x, len(b)-y)
}

func letters(s string) []string { return strings.Split(s, "") }

func TestCompare(t *testing.T) {
	tests := map[string]struct {
		a, b []string
		want []Edit
	}{
		"equal":             {letters("abc"), letters("abc"), nil},
		"both empty":        {nil, nil, nil},
		"all lines added":   {nil, letters("ab"), []Edit{{0, 0, 0, 2}}},
		"all lines removed": {letters("ab"), nil, []Edit{{0, 2, 0, 0}}},
		"changed line":      {letters("abc"), letters("axc"), []Edit{{1, 2, 1, 2}}},
		"two changes":       {letters("abcde"), letters("xbcdy"), []Edit{{0, 1, 0, 1}, {4, 5, 4, 5}}},
		"repeated lines":    {letters("xxaxx"), letters("xxbxx"), []Edit{{2, 3, 2, 3}}},
		"nothing in common": {letters("abc"), letters("xy"), []Edit{{0, 3, 0, 2}}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got := Compare(test.a, test.b)
			require.Equal(t, test.want, got)
			checkEdits(t, test.a, test.b, got)
		})
	}
}

func TestCompareAlignsBlocks(t *testing.T) {
	a := strings.Split("ports:\n- name: a\n  port: 80\n- name: b\n  port: 80\nx: 1", "\n")
	b := strings.Split("ports:\n- name: a\n  port: 80\n- name: n\n  port: 80\n- name: b\n  port: 80\nx: 1", "\n")
	require.Equal(t, []Edit{{3, 3, 3, 5}}, Compare(a, b), "an added item starts with its dash")
	require.Equal(t, []Edit{{3, 5, 3, 3}}, Compare(b, a), "a removed item also starts with its dash")
}

// Equal lines between two large changes must not appear as changed. The library alone
// gives up after a hundred edits.
func TestCompareFindsTheMiddleBetweenLargeChanges(t *testing.T) {
	var a, b []string
	add := func(n int, format string, both bool) {
		for i := range n {
			line := fmt.Sprintf(format, i%7) // repeated lines can't be anchors
			a = append(a, line)
			if both {
				b = append(b, line)
			} else {
				b = append(b, "new "+line)
			}
		}
	}
	add(80, "head %d", false)
	add(300, "middle %d", true)
	add(80, "tail %d", false)
	edits := Compare(a, b)
	checkEdits(t, a, b, edits)
	require.Equal(t, []Edit{{0, 80, 0, 80}, {380, 460, 380, 460}}, edits)
}

func TestCompareRandom(t *testing.T) {
	random := rand.New(rand.NewSource(1))
	for range 3000 {
		alphabet := 1 + random.Intn(20)
		text := func() []string {
			out := make([]string, random.Intn(40))
			for i := range out {
				out[i] = strings.Repeat(" ", random.Intn(3)) + string(rune('a'+random.Intn(alphabet)))
			}
			return out
		}
		a := text()
		b := text()
		if random.Intn(2) == 0 { // similar texts
			b = append([]string{}, a...)
			for range random.Intn(5) {
				if len(b) > 0 {
					b[random.Intn(len(b))] = text2(random)
				}
			}
		}
		checkEdits(t, a, b, Compare(a, b))
	}
}

func text2(random *rand.Rand) string { return fmt.Sprint("changed ", random.Intn(4)) }

func FuzzDiffLines(f *testing.F) {
	f.Add("a\nb\nc", "a\nx\nc")
	f.Add("", "a")
	f.Add("a\nb\na\nb\ny", "b\ny\na\nb\na")
	f.Fuzz(func(t *testing.T, left, right string) {
		a, b := strings.Split(left, "\n"), strings.Split(right, "\n")
		checkEdits(t, a, b, Compare(a, b))
	})
}

// largeTexts returns two texts with n lines. Every every-th line differs.
func largeTexts(n, every int) (a, b []string) {
	for i := range n {
		line := fmt.Sprintf("    key%05d: value %d", i, i%97)
		a = append(a, line)
		if i%every == 0 {
			line += " changed"
		}
		b = append(b, line)
	}
	return a, b
}

func BenchmarkDiffLines(b *testing.B) {
	shuffled := func(in []string) []string {
		out := append([]string{}, in...)
		rand.New(rand.NewSource(1)).Shuffle(len(out), func(i, j int) { out[i], out[j] = out[j], out[i] })
		return out
	}
	few := func(n, alphabet, seed int) []string {
		random := rand.New(rand.NewSource(int64(seed)))
		out := make([]string, n)
		for i := range out {
			out[i] = fmt.Sprint(random.Intn(alphabet))
		}
		return out
	}
	all1, all2 := largeTexts(20000, 1)
	tenth1, tenth2 := largeTexts(20000, 10)
	cases := map[string][2][]string{
		"20000 all changed":     {all1, all2},
		"20000 each tenth":      {tenth1, tenth2},
		"20000 first and last":  {all1, append(append([]string{"x"}, all1[1:19999]...), "y")},
		"20000 shuffled":        {all1, shuffled(all1)},
		"20000 repeated lines":  {few(20000, 5, 1), few(20000, 5, 2)},
		"20000 few occurrences": {few(20000, 5000, 1), few(20000, 5000, 2)},
	}
	for name, texts := range cases {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				Compare(texts[0], texts[1])
			}
		})
	}
}
