package prune

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

func TestUnservedKind(t *testing.T) {
	assert.Nil(t, UnservedKind{}.Keep(Candidate{}))
	got := First([]Filter{UnservedKind{}}, Candidate{Entry: Entry{UnservedErr: errors.New("the API group is unavailable")}})
	assert.Equal(t, &Kept{Filter: "unserved-kind", Reason: "its kind can't be looked up: the API group is unavailable", ReadErr: errors.New("the API group is unavailable")}, got, "the entry stays in the record")
}

func TestUnservedKindIsDroppedOnRequest(t *testing.T) {
	c := Candidate{Entry: Entry{UnservedErr: fmt.Errorf("look it up: %w", &cluster.ErrNoKind{})}}
	assert.False(t, UnservedKind{}.Keep(c).Forget)
	assert.True(t, UnservedKind{Asked: true}.Keep(c).Forget)
	c.Entry.UnservedErr = &cluster.ErrNoKind{Served: []string{"v2"}}
	assert.False(t, UnservedKind{Asked: true}.Keep(c).Forget, "its objects exist in another version")
	c.Entry.UnservedErr = &cluster.ErrUnavailable{}
	assert.False(t, UnservedKind{Asked: true}.Keep(c).Forget, "the object may exist")
}
