package prune

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOtherRecord(t *testing.T) {
	c := Candidate{Entry: Entry{Manifest: "a"}}
	claim := func(manifest string, err error) OtherRecord {
		return OtherRecord{ClaimedBy: func(Candidate) (string, error) { return manifest, err }}
	}
	assert.Nil(t, OtherRecord{}.Keep(c))
	assert.Nil(t, claim("", nil).Keep(c))
	assert.Equal(t, Forget("is in the record of manifest b too: it is kept and dropped from the record of a"), claim("b", nil).Keep(c))
	got := claim("", errors.New("no access")).Keep(c)
	assert.False(t, got.Forget, "the entry stays in the record")
	assert.Contains(t, got.Reason, "no access")
}
