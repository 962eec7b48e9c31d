package run

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestChangedDeletionHooksStopADestroyThatFailedToReadTheHashKey(t *testing.T) {
	rec := &state.Record{
		Metadata:    state.Metadata{LastSyncedAt: time.Unix(1, 0)},
		DeleteHooks: []state.ReleaseHooks{{Release: "db", Hooks: []string{"pre-delete Job backup"}}},
	}
	for name, c := range map[string]struct {
		err   error
		stops bool
	}{
		"a failed request": {err: &cluster.Error{Err: apierrors.NewServiceUnavailable("busy")}, stops: true},
		"a missing right":  {err: &cluster.Error{Err: apierrors.NewForbidden(schema.GroupResource{}, "key", nil)}},
		"a missing key":    {err: state.ErrNoHashKey},
	} {
		prepared := &Prepared{
			loaded:  input.Source{}.WithoutFiles(),
			records: map[string]*state.Record{"m": rec},
			results: []build.Result{{Manifest: "m", Releases: []build.Release{{Name: "db"}}}},
			hashKey: func() ([]byte, error) { return nil, c.err },
		}
		err := checkDeletionHooks(&Planned{Prepared: prepared, Plan: &plan.Plan{}}, installedRevisions{"m": {{}}})
		assert.Equal(t, c.stops, err != nil, name)
	}
}
