package mask

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestByHandShowsOnlyBooleansAndShortNumbers(t *testing.T) {
	for _, value := range []any{true, false, "true", int64(0), int64(9999), int64(-1), "1", "8080", "0.5"} {
		assert.Equal(t, value, Masker{}.ByHand(value))
	}
	for _, value := range []any{int64(10000), "12345", "123.45", "debug", "", "1\nhunter2", nil, []any{true}, map[string]any{"a": int64(1)}} {
		assert.True(t, IsMark(Masker{}.ByHand(value)), "%#v", value)
		assert.Equal(t, value, Masker{Show: true}.ByHand(value))
	}
}
