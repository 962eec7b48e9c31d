package effects

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
)

// brokenCluster answers each list with one error.
type brokenCluster struct {
	*stubCluster
	err error
}

func (b brokenCluster) List(context.Context, cluster.Mapping, cluster.ListOptions) ([]*unstructured.Unstructured, error) {
	return nil, b.err
}

// The check of a stricter Namespace goes on without its list of Pods.
func TestAFailedListIsReportedEvenIfTheCheckIgnoresIt(t *testing.T) {
	p := planner.Against(parse(t, "Namespace shop meta: {labels: {pod-security.kubernetes.io/enforce: restricted}}"), parse(t, "Namespace shop"), nil, nil)
	for failure, stops := range map[error]bool{
		apierrors.NewInternalError(errors.New("broken")):                     true,
		apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("no")): false,
	} {
		broken := brokenCluster{&stubCluster{}, failure}
		found := Finder{Cluster: broken, Pods: pods.NewReader(broken)}.Find(t.Context(), p)
		for _, failOn := range []string{"warning", "pods-refused"} {
			assert.Equal(t, stops, isRefused(t, failOn, found), "%s: %v", failOn, failure)
		}
		assert.False(t, isRefused(t, "rights", found))
	}
}

func TestMissingRightNamesTheController(t *testing.T) {
	p := planner.Against(nil, parse(t, "Service web"), nil, nil)
	p.Actor = plan.Controller
	stub := &stubCluster{}
	stub.forbidden = "Ingress"
	found := Finder{Cluster: stub, Pods: pods.NewReader(stub)}.Find(t.Context(), p)
	assert.Contains(t, fmt.Sprint(found), "the controller may not list Ingresses")
}

func TestAnotherObjectDoesNotAcceptAFailedList(t *testing.T) {
	p := planner.Against(parse(t, "Namespace shop meta: {labels: {pod-security.kubernetes.io/enforce: restricted}}"), parse(t, "Namespace shop"), nil, nil)
	accepting := planner.Against(parse(t, "Namespace other meta: {annotations: {"+plan.AcceptAnnotation+": pods-refused}}"), nil, nil, nil)
	p.Objects = append(accepting.Objects, p.Objects...)
	broken := brokenCluster{&stubCluster{}, apierrors.NewInternalError(errors.New("broken"))}
	found := Finder{Cluster: broken, Pods: pods.NewReader(broken)}.Find(t.Context(), p)
	assert.True(t, isRefused(t, "pods-refused", found))
}
