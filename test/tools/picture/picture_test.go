package main

import (
	"encoding/xml"
	"errors"
	"io"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTerminalShowsTheLastFrame(t *testing.T) {
	tests := map[string]struct{ output, want string }{
		"a full line":       {"0123456789\r\nb", "0123456789\nb\n"},
		"a long line":       {"0123456789ab", "0123456789\nab\n"},
		"a redrawn text":    {"a\r\nbbb\r\nc\r\n\r\x1b[2A\x1b[Jd", "a\nd\n"},
		"a changed word":    {"waiting\r\x1b[?25ldone\x1b[K", "done\n"},
		"an inserted line":  {"a\r\nb\x1b[A\x1b[Lc", "c\na\nb\n"},
		"a deleted line":    {"a\r\nb\x1bM\x1b[M", "b\n"},
		"edits in a line":   {"abcd\x1b[2G\x1b[P\x1b[2@x\x1b[2C\x1b[X\ty\x1b[b", "ax c    yy\n"},
		"scrolled lines":    {"a\r\nb\r\nc\r\nd\x1b[9A\rx", "a\nx\nc\nd\n"},
		"a wide character":  {"界\x1b[4Gx", "界 x\n"},
		"empty lines after": {"a\r\n\r\n", "a\n"},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			got, err := play(tt.output, 10, 3)
			require.NoError(t, err)
			assert.Equal(t, tt.want, got.text())
		})
	}
}

func TestTerminalRejectsUnsupportedSequences(t *testing.T) {
	for _, output := range []string{"\x1b[2J", "a\x1b[48;5;1mb", "\x1b[31", "\x1b[4mx", "\x1b[?1049h"} {
		_, err := play(output, 10, 3)
		require.ErrorContains(t, err, "line 1: the sequence", "%q", output)
	}
}

func TestOnlyURLsMayBeTooWide(t *testing.T) {
	got, err := play("0123456789\r\nsee https://example.com/long\r\none word too many\r\nfar too long https://example.com\r\n", 10, 3)
	require.NoError(t, err)
	assert.Equal(t, []string{"one word too many", "far too long https://example.com"}, got.findTooWide())
}

func TestSessionRunsOnATerminal(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs a terminal")
	}
	s := session{command: []string{"sh", "-c", `stty size; read word; echo "got $word"; exit 4`}, columns: 30, rows: 7, code: 4, during: regexp.MustCompile("7 30"), keys: "q\n"}
	during, last, err := s.run()
	require.NoError(t, err)
	assert.Equal(t, "7 30\n", during.text())
	assert.Contains(t, last.text(), "got q\n")
	s.code = 0
	_, _, err = s.run()
	require.ErrorContains(t, err, "wanted exit code 0, found 4")
}

func TestPictureHasAllText(t *testing.T) {
	screen, err := play("\x1b[31m  1 - a: <b>\x1b[0m\r\n\x1b[32;7mnew\x1b[0;22;27m\r\n", 80, 3)
	require.NoError(t, err)
	got := darkTheme().draw(screen.spans(), 80, "kubectl tazuna diff & more")
	assert.NotContains(t, got, "\x1b")
	for _, want := range []string{
		`>kubectl tazuna diff &amp; more<`, `fill="#ff8f87">  1 - a: &lt;b&gt;<`,
		`<rect x="18.0" y="69.0" width="25.2" height="18.0" rx="2" fill="#56d364"/>`, `fill="#0d1117">new<`,
	} {
		assert.Contains(t, got, want)
	}
	for decoder := xml.NewDecoder(strings.NewReader(got)); ; {
		_, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		require.NoError(t, err)
	}
}
