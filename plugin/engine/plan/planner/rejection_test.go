package planner

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

func TestOnlyAJudgedUpdateIsDenied(t *testing.T) {
	forbid := func(text string) error {
		return apierrors.NewForbidden(schema.GroupResource{}, "web", errors.New(text))
	}
	for name, c := range map[string]struct {
		err  error
		want plan.Rejection
	}{
		"invalid":        {apierrors.NewInvalid(kinds.Service, "web", nil), plan.Denied},
		"webhook":        {forbid(`admission webhook "a.b" denied the request: it cannot be`), plan.Denied},
		"policy":         {forbid("ValidatingAdmissionPolicy 'p' with binding 'b' denied request: no"), plan.Denied},
		"quota":          {forbid("exceeded quota: ports"), plan.Denied},
		"webhook down":   {apierrors.NewInternalError(errors.New(`failed calling webhook "a.b"`)), plan.Unjudged},
		"missing right":  {forbid(`user "u" is attempting to grant RBAC permissions not currently held`), plan.Unjudged},
		"failed request": {apierrors.NewInternalError(errors.New("etcd")), plan.NotRejected},
	} {
		assert.Equal(t, c.want, classifyRejection(c.err, c.err), name)
		assert.False(t, apierror.IsPermissionDenied(c.err), name)
	}
}
