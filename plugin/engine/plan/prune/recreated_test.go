package prune

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestRecreated(t *testing.T) {
	for name, c := range map[string]struct {
		recorded types.UID
		kept     bool
	}{
		"the same":     {"u-1", false},
		"another":      {"u-2", true},
		"not recorded": {"", false},
	} {
		got := Recreated{}.Keep(Candidate{UID: "u-1", Entry: Entry{UID: c.recorded}})
		assert.Equal(t, c.kept, got != nil, name)
		if got != nil {
			assert.True(t, got.Forget, "the recreated object isn't tracked")
			assert.Contains(t, got.Reason, "recreated by another user")
		}
	}
}

func TestObjectOfAKilledRunIsNotTakenForARestoredOne(t *testing.T) {
	created := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		isUIDOutdated bool
		manager       string
		written       time.Time
		isKept        bool
	}{
		"a killed run has created it":        {true, "ours", created, false},
		"no run has begun to create it":      {false, "ours", created, true},
		"restored without its managers":      {true, "backup", created, true},
		"restored with its earlier managers": {true, "ours", created.Add(-time.Minute), true},
	} {
		var live unstructured.Unstructured
		live.SetLabels(map[string]string{state.PartOfLabel: "record"})
		live.SetCreationTimestamp(metav1.NewTime(created))
		live.SetManagedFields([]metav1.ManagedFieldsEntry{{Manager: c.manager, Time: new(metav1.NewTime(c.written))}})
		entry := Entry{UID: "old", Label: "record", IsUIDOutdated: c.isUIDOutdated}
		kept := Recreated{Manager: "ours"}.Keep(Candidate{UID: "new", Live: live.Object, Entry: entry})
		assert.Equal(t, c.isKept, kept != nil, name)
	}
}
