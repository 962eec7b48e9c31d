package run

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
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
		p := newBasePlan(&plan.Plan{})
		p.set.records["m"] = rec
		p.conn.hashKey = func() ([]byte, error) { return nil, c.err }
		hooks := deletionHooks{
			charts:    []builder.Result{{Manifest: "m", Releases: []builder.Release{{Name: "db"}}}},
			installed: map[string][]history.Revision{"m": {{}}},
		}
		_, err := hooks.checkUnchanged(p, "m")
		assert.Equal(t, c.stops, err != nil, name)
	}
}
