package printers

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestClean(t *testing.T) {
	tests := map[string]struct{ in, want string }{
		"plain":             {"name: web # 100%", "name: web # 100%"},
		"tab is kept":       {"a\tb", "a\tb"},
		"Japanese is kept":  {"値段\u3000安い ™ é", "値段\u3000安い ™ é"},
		"terminal escape":   {"\x1b[31mred\x1b[0m", `\x1b[31mred\x1b[0m`},
		"C1 escape":         {"\u009b31m", `\u009b31m`},
		"carriage return":   {"safe\rforged", `safe\rforged`},
		"newline":           {"a\nb", `a\nb`},
		"backspace, delete": {"a\bb\x7f", `a\x08b\x7f`},
		"bidi override":     {"a\u202egnp", `a\u202egnp`},
		"zero width":        {"a\u200bb", `a\u200bb`},
		"no-break space":    {"a\u00a0b", `a\u00a0b`},
		"line separator":    {"a\u2028b", `a\u2028b`},
		"byte order mark":   {"\ufeffa", `\ufeffa`},
		"beyond the BMP":    {"\U000e0041", `\U000e0041`},
		"invalid UTF-8":     {"a\xff\xfeb", `a\xff\xfeb`},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) { require.Equal(t, test.want, Clean(test.in)) })
	}
}

func TestCleanCell(t *testing.T) {
	require.Equal(t, `a\tb`, CleanCell("a\tb"), "a tab would misalign the columns")
	require.Equal(t, "ab", CleanCell("ab"))
}

func TestCleanParagraph(t *testing.T) {
	require.Equal(t, "one", CleanParagraph("one\n", "  "))
	require.Equal(t, "one\n  two\\x1b\n  ", CleanParagraph("one\r\ntwo\x1b\n\r", "  "))
	require.Equal(t, "a\n  @@ update x @@", CleanParagraph("a\n@@ update x @@", "  "), "every line is indented")
}

func TestMessage(t *testing.T) {
	require.Equal(t, "wanted x, found y", Message("wanted x, found y"))
	require.Equal(t, "one:\n\ttwo\\x1b[2J\n値", Message("one:\r\n\ttwo\x1b[2J\n値"))
}

func FuzzClean(f *testing.F) {
	f.Add("a\x1b[2J\x9b")
	f.Add("\xff\u202e")
	f.Fuzz(func(t *testing.T, s string) {
		fixture.RequireHarmless(t, Clean(s))
		fixture.RequireHarmless(t, CleanCell(s))
		fixture.RequireHarmless(t, CleanParagraph(s, "  "))
		require.False(t, strings.ContainsAny(Clean(s), "\n"), "the result has one line")
		require.Equal(t, Clean(s), Clean(Clean(s)), "cleaning twice changes nothing")
	})
}

func TestNoLineStartsWithACommandForCI(t *testing.T) {
	for text, want := range map[string]string{
		"::error::owned":                       `\x3a:error::owned`,
		"log:\n  ::set-output name=a::b":       "log:\n  \\x3a:set-output name=a::b",
		"::1":                                  "::1",
		"listen on ::1 or std::string::npos x": "listen on ::1 or std::string::npos x",
	} {
		require.Equal(t, want, Message(text))
	}
	require.Equal(t, `\x3a:stop-commands::x`, CleanCell("::stop-commands::x"))
}

func TestPrinterEscapesWhatItsCallerForgot(t *testing.T) {
	tests := map[string]struct {
		parts     []string
		hasColors bool
		want      string
	}{
		"Azure":             {[]string{`"echo ##vso[task]"`}, false, `"echo #\x23vso[task]"`},
		"TeamCity":          {[]string{"##teamcity[x]"}, false, `#\x23teamcity[x]`},
		"joined parts":      {[]string{"#", "#[group]"}, false, `#\x23[group]`},
		"a wrapped line":    {[]string{"a\n  ::error::b"}, false, "a\n  \\x3a:error::b"},
		"escaped before":    {[]string{Clean("##[x]\a")}, false, `#\x23[x]\x07`},
		"colours are off":   {[]string{"\x1b[31ma"}, false, `\x1b[31ma`},
		"our colours":       {[]string{"\x1b[31;1m##[a\x1b[0;22m"}, true, "\x1b[31;1m#\\x23[a\x1b[0;22m"},
		"concealed text":    {[]string{"\x1b[8ma"}, true, `\x1b[8ma`},
		"an erased display": {[]string{"\x1b[2J\ra"}, true, `\x1b[2J\ra`},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			var out strings.Builder
			p := NewPrinter(Options{Out: &out, Color: tt.hasColors})
			p.Line(tt.parts...)
			require.NoError(t, p.Flush())
			assert.Equal(t, tt.want+"\n", out.String())
		})
	}
}
