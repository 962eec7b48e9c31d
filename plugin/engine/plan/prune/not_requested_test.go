package prune

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestNotRequested(t *testing.T) {
	assert.Nil(t, NotRequested{Asked: true}.Keep(Candidate{}))
	assert.Nil(t, NotRequested{}.Keep(Candidate{Entry: Entry{Surplus: true}}))
	assert.Equal(t, &Kept{Filter: "not-asked"}, First([]Filter{NotRequested{}}, Candidate{}))
}

// A flag that lifts a guard is suggested only after the user requests deletions.
func TestNotRequestedComesBeforeGuardsWithFlags(t *testing.T) {
	ns := candidate(t, `{apiVersion: v1, kind: Namespace, metadata: {name: a, uid: u-1}}`)
	ns.Entry = Entry{UID: "u-1", Confirmed: true}
	filters := func(asked bool) []Filter {
		return append(EntryFilters(nil, "tazuna", nil, asked), DefaultFilters(false)...)
	}
	assert.Equal(t, "not-asked", First(filters(false), ns).Filter)
	assert.Equal(t, "protected-kind", First(filters(true), ns).Filter)
}
