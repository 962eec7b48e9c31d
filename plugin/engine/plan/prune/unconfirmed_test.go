package prune

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestUnconfirmed(t *testing.T) {
	assert.Nil(t, Unconfirmed{}.Keep(Candidate{}))
	got := First(EntryFilters(nil, "tazuna", nil, true), Candidate{Entry: Entry{FoundByLabel: true}})
	if assert.NotNil(t, got) {
		assert.Equal(t, "unconfirmed", got.Filter)
		assert.False(t, got.Forget, "the entry stays in the record")
	}
}
