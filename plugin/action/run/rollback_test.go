package run

import (
	"testing"

	"github.com/stretchr/testify/assert"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestRollbackOfSecretValuesStopsAfterAFailedRead(t *testing.T) {
	failed := &cluster.Error{Err: apierrors.NewServiceUnavailable("busy")}
	denied := &cluster.Error{Err: apierrors.NewForbidden(schema.GroupResource{}, "a", nil)}
	for name, c := range map[string]struct {
		group string
		err   error
		stops bool
	}{
		"an answer":                {},
		"a Secret":                 {err: failed, stops: true},
		"a webhook":                {group: "admissionregistration.k8s.io", err: failed, stops: true},
		"a custom resource":        {group: "example.com", err: failed},
		"a missing right":          {err: denied},
		"a kind that isn't served": {err: &cluster.ErrNoKind{}},
	} {
		err := findFailedRead(map[object.Ref]rollback.Live{{Group: c.group, Name: "a"}: {Err: c.err}})
		assert.Equal(t, c.stops, err != nil, name)
	}
}
