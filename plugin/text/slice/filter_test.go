package slice

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestFilterAndRejectDivideTheItems(t *testing.T) {
	isEven := func(n int) bool { return n%2 == 0 }
	for name, c := range map[string]struct{ items, even, odd []int }{
		"nil stays nil":             {},
		"an empty result isn't nil": {items: []int{1}, even: []int{}, odd: []int{1}},
		"the order stays":           {items: []int{4, 3, 2, 1}, even: []int{4, 2}, odd: []int{3, 1}},
	} {
		t.Run(name, func(t *testing.T) {
			items := slices.Clone(c.items)
			assert.Equal(t, c.even, Filter(items, isEven))
			assert.Equal(t, c.odd, Reject(items, isEven))
			assert.Equal(t, c.items, items, "the input is unchanged")
		})
	}
}
