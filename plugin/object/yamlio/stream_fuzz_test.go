package yamlio

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// FuzzStream searches for input that makes the parser panic, or whose values change when they
// are written and parsed again.
func FuzzStream(f *testing.F) {
	for _, seed := range []string{
		"a: 1\n---\n{\"b\":[1,2.5,null]}\n{\"c\":{}}", "--- {a: b}\n...\n", "[1, {a: &x 1, b: *x}]", "a: |\n  --- x\n",
		`{"a":"😀","a\u0000":1e400}`, "\uFEFF# c\nn: off\n", "? {a: b}\n: c\n", "<<: {a: 1}\nb: 2\n",
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		documents, _, err := decodeAll(data, Data)
		if err != nil {
			var syntax *Error
			require.ErrorAs(t, err, &syntax)
			return
		}
		var written []byte
		for _, value := range documents {
			require.NotNil(t, value)
			text, err := object.EncodeJSON(value)
			require.NoError(t, err)
			written = append(written, append(text, '\n')...)
		}
		again, _, err := decodeAll(written, JSON)
		require.NoError(t, err)
		require.Equal(t, documents, again)
	})
}
