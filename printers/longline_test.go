package printers

import (
	"math/rand"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestShortened(t *testing.T) {
	digits := strings.Repeat("0123456789", 100)
	tests := map[string]struct {
		row  Row
		want string
	}{
		"short":          {Row{Text: "a: 1"}, "a: 1"},
		"unknown change": {Row{Text: digits}, digits[:180] + "… (1000 characters)"},
		"at the start": {
			Row{Text: digits, from: 2, to: 3},
			digits[:23] + "… (1000 characters, differs at 3)",
		},
		"in the middle": {
			Row{Text: digits, from: 500, to: 510},
			digits[:40] + "…" + digits[460:530] + "… (1000 characters, differs at 501 to 510)",
		},
		"at the end": {
			Row{Text: digits, from: 990, to: 1000},
			digits[:40] + "…" + digits[950:] + " (1000 characters, differs at 991 to 1000)",
		},
		"a long change": {
			Row{Text: digits, from: 100, to: 900},
			digits[:40] + "…" + digits[60:200] + "… (1000 characters, differs at 101 to 900)",
		},
		"inserted on the other side": {
			Row{Text: digits, from: 500, to: 500},
			digits[:40] + "…" + digits[460:520] + "… (1000 characters, differs at 501)",
		},
		"long only in bytes": {Row{Text: strings.Repeat("é", 300)}, strings.Repeat("é", 300)},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) { require.Equal(t, test.want, shortenRow(test.row, 400)) })
	}
}

func TestShortenedRandom(t *testing.T) {
	random := rand.New(rand.NewSource(3))
	alphabet := []rune("aé値\x1b\u202e ")
	text := func() string {
		out := make([]rune, random.Intn(900))
		for i := range out {
			out[i] = alphabet[random.Intn(len(alphabet))]
		}
		return string(out)
	}
	for range 3000 {
		a := text()
		at := SkipForward(a, 0, random.Intn(900))
		l, r := Row{Text: a}, Row{Text: a[:at] + text()}
		markPair(&l, &r)
		require.Equal(t, l.Text[:l.from], r.Text[:r.from])
		require.Equal(t, l.Text[l.to:], r.Text[r.to:])
		for _, x := range []Row{l, r} {
			got := shortenRow(x, 200)
			fixture.RequireHarmless(t, got)
			require.LessOrEqual(t, utf8.RuneCountInString(got), 6*400, "an escape has up to six characters")
		}
	}
}

func TestOneLine(t *testing.T) {
	require.Equal(t, "<none>", OneLine(false, nil))
	require.Equal(t, "null", OneLine(true, nil))
	require.Equal(t, `["<b>",{"a":1}]`, OneLine(true, []any{"<b>", map[string]any{"a": 1}}))
	require.Equal(t, `"`+strings.Repeat("x", 99)+"… (302 characters)", OneLine(true, strings.Repeat("x", 300)))
	require.Equal(t, `"\u001b\u202e"`, OneLine(true, "\x1b\u202e"))
	require.Contains(t, OneLine(true, func() {}), "<encode JSON", "a broken value is reported, not hidden")
}
