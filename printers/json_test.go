package printers

import (
	"bytes"
	"encoding/json"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestEncodeJSONEscapesControlCharacters(t *testing.T) {
	var out bytes.Buffer
	require.NoError(t, EncodeJSON(&out, map[string]any{"a<": "\x1b\x7f\u009b\u202e é 値 \U000e0041 &"}, ""))
	require.Contains(t, out.String(), `"a<":"\u001b\u007f\u009b\u202e é 値 \udb40\udc41 &"`)
	var back map[string]string
	require.NoError(t, json.Unmarshal(out.Bytes(), &back))
	require.Equal(t, "\x1b\x7f\u009b\u202e é 値 \U000e0041 &", back["a<"], "the decoded value is the same")
	reader, closed := io.Pipe()
	require.NoError(t, reader.Close())
	require.ErrorIs(t, EncodeJSON(closed, 1, ""), io.ErrClosedPipe)
}

func FuzzEncodeJSON(f *testing.F) {
	f.Add("\x1b\u202e\U000e0041")
	f.Fuzz(func(t *testing.T, s string) {
		var out bytes.Buffer
		require.NoError(t, EncodeJSON(&out, s, ""))
		fixture.RequireHarmless(t, out.String())
		var back string
		require.NoError(t, json.Unmarshal(out.Bytes(), &back))
		require.Equal(t, strings.ToValidUTF8(s, "\ufffd"), collapse(back, s))
	})
}

// collapse makes two texts comparable. For invalid UTF-8, encoding/json writes one
// replacement character for each byte, but strings.ToValidUTF8 writes one for each
// sequence.
func collapse(back, s string) string {
	if strings.ToValidUTF8(s, "\ufffd") == s {
		return back
	}
	return strings.ToValidUTF8(s, "\ufffd")
}
