package release

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestFailedReadForAHandoverStopsTheStage(t *testing.T) {
	unread := errors.New("timeout")
	service := &plan.Object{Ref: object.Ref{Kind: "Service", Name: "web"}, Op: plan.OpUpdate, Handover: plan.Handover{ReadErr: unread}}
	require.ErrorIs(t, (&stage{plan: &plan.Plan{Objects: []*plan.Object{service}}}).findFaults(), unread)
}
