package object

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func FuzzHashCoversTheOutputOfEncodingJSON(f *testing.F) {
	f.Add(`{"b":[1,2.5,1e30,null,true,[],{}],"a<":"\u2028\u007f\n\"\\>&é","":{"B":"plain ~"}}`)
	f.Fuzz(func(t *testing.T, text string) {
		var value any
		if json.Unmarshal([]byte(text), &value) != nil {
			value = text
		}
		want, err := json.Marshal(value)
		require.NoError(t, err)
		got, err := appendHashed(nil, value)
		require.NoError(t, err)
		assert.Equal(t, string(want), string(got))
	})
}
