package fields

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPatchKeepsNumbersAndEscapesKeys(t *testing.T) {
	data, err := Patch{}.Add(Pointer("a/b", "c~"), json.Number("12345678901234567890.1")).Test("/n", int64(1<<62+1)).Remove("/n").Encode()
	require.NoError(t, err)
	require.Equal(t, `[{"op":"add","path":"/a~1b/c~0","value":12345678901234567890.1},`+
		`{"op":"test","path":"/n","value":4611686018427387905},{"op":"remove","path":"/n"}]`, string(data))
}
