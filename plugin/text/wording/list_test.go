package wording

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestListsCountTheItemsAboveTheLimit(t *testing.T) {
	assert.Empty(t, List([]int{}, 2))
	assert.Equal(t, "1, 2", List([]int{1, 2}, 2))
	assert.Equal(t, "1, 2 and 2 more", List([]int{1, 2, 3, 4}, 2))
	assert.Equal(t, []string{"a", "and 1 more"}, Shorten([]string{"a", "b"}, 1))
	assert.Equal(t, "none", ListOrNone(nil))
	assert.Equal(t, "a, b", ListOrNone([]string{"a", "b"}))
}
