package secrethistory

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

func TestOldestValuesGoFirstAndThenTheLargest(t *testing.T) {
	ages := map[string]int{"new-small": 0, "new-large": 0, "old-small": 1, "old-large": 1}
	for maxBytes, want := range map[int][]string{
		63: nil,
		62: {"unused"},
		61: {"unused", "old-large"},
		41: {"unused", "old-large", "old-small"},
		40: {"unused", "old-large", "old-small", "new-large"},
	} {
		values := mask.Originals{}
		for hash, size := range map[string]int{"new-small": 1, "new-large": 40, "old-small": 1, "old-large": 20, "unused": 1} {
			values[hash] = make([]byte, size)
		}
		dropped := shrink(values, maxBytes, ages)
		assert.ElementsMatch(t, want, slices.Collect(maps.Keys(dropped)), maxBytes)
		assert.Len(t, values, 5-len(want))
	}
}
