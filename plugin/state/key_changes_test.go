package state

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestKeysThatDifferFromTheStartOfAContainer(t *testing.T) {
	at := func(second int64) time.Time { return time.Unix(second, 0) }
	all := KeyChanges{
		{Key: "password", Time: at(10), Before: "a", After: "b"},
		{Key: "level", Time: at(10), Before: "x", After: "y"},
		{Key: "password", Time: at(20), Before: "b", After: "a"},
	}
	for name, c := range map[string]struct {
		start int64
		want  []string
	}{
		"before a change and its undo": {5, []string{"level"}},
		"in the second of a change":    {10, []string{"password"}},
		"between the two":              {15, []string{"password"}},
		"after both":                   {20, nil},
	} {
		assert.Equal(t, c.want, slices.Sorted(maps.Keys(all.FindSince(at(c.start)))), name)
	}
}

func TestKeyChangesKeepTheNewestOfEachKey(t *testing.T) {
	all := KeyChanges{{Key: "rare"}}
	for second := range int64(20) {
		all = all.With(KeyChanges{{Key: "frequent", Time: time.Unix(second, 0)}})
	}
	assert.Len(t, all, 1+maxChangesOfKey)
	assert.Equal(t, "rare", all[0].Key)
	assert.Equal(t, time.Unix(19, 0), all[len(all)-1].Time)
}
