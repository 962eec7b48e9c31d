package inputfile

import (
	"errors"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestDecode(t *testing.T) {
	for name, c := range map[string]struct{ saved, want string }{
		"empty":                 {"", ""},
		"one byte":              {"a", "a"},
		"UTF-8 with a mark":     {"\ufeffä: 1", "ä: 1"},
		"UTF-16, little-endian": {"\xff\xfe\xe4\x00:\x00", "ä:"},
		"UTF-16, big-endian":    {"\xfe\xff\xd8\x3d\xde\x00", "😀"},
		"CRLF stays":            {"a\r\nb\r\n", "a\r\nb\r\n"},
		"CR alone":              {"# a\rb\r\n---\r", "# a\nb\n---\n"},
		"an invalid byte stays": {"\ufeffa\xe4", "a\xe4"},
	} {
		assert.Equal(t, c.want, string(Decode([]byte(c.saved))), name)
	}
}

func TestCheckEncodingNamesTheLine(t *testing.T) {
	for text, want := range map[string]int{"": 0, "ä\n😀": 0, "a\nb\xe4\n": 2, "a\x00:\x00": 1} {
		line, err := CheckEncoding([]byte(text))
		assert.Equal(t, want, line, "%q", text)
		assert.Equal(t, want > 0, errors.Is(err, ErrEncoding), "%q", text)
	}
}

func TestTruncatedUTF16IsRefused(t *testing.T) {
	for _, saved := range []string{"\xff\xfea\x00b", "\xfe\xff\x00a\x00", "\xff\xfea\x00\r\x00\n"} {
		_, err := CheckEncoding(Decode(Decode([]byte(saved))))
		assert.ErrorContains(t, err, "the file is UTF-16, and ends in the middle of a character", "%q", saved)
	}
}

func TestReadAllStopsAtTheLimit(t *testing.T) {
	data, err := ReadAll(strings.NewReader("abc"), 3)
	require.NoError(t, err)
	assert.Equal(t, "abc", string(data))

	long := strings.NewReader("abcdef")
	_, err = ReadAll(long, 3)
	require.ErrorContains(t, err, "too large")
	assert.Equal(t, 2, long.Len(), "it reads one byte past the limit")
}

func TestLargeFileIsRefusedByName(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("dump.json", nil, 0o600))
	require.NoError(t, os.Truncate("dump.json", MaxBytes+1))
	const want = "read dump.json: it is too large: the limit is 256 MiB"
	_, err := Read("dump.json")
	require.EqualError(t, err, want)
	_, err = ReadFS(os.DirFS("."), "dump.json")
	require.EqualError(t, err, want)
	_, err = Read("missing")
	require.ErrorIs(t, err, fs.ErrNotExist)
}

func TestOnlyReadTextDecodes(t *testing.T) {
	t.Chdir(t.TempDir())
	const saved = "\xff\xfea\x00\r\x00"
	require.NoError(t, os.WriteFile("file", []byte(saved), 0o600))
	dir := os.DirFS(".")
	for name, c := range map[string]struct {
		read func(string) ([]byte, error)
		want string
	}{
		"Read":       {Read, saved},
		"ReadFS":     {func(name string) ([]byte, error) { return ReadFS(dir, name) }, saved},
		"ReadText":   {ReadText, "a\n"},
		"ReadTextFS": {func(name string) ([]byte, error) { return ReadTextFS(dir, name) }, "a\n"},
	} {
		data, err := c.read("file")
		require.NoError(t, err, name)
		assert.Equal(t, c.want, string(data), name)
		_, err = c.read("missing")
		require.ErrorIs(t, err, fs.ErrNotExist, name)
	}
}
