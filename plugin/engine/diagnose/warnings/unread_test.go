package warnings

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

// failingReader can't list one kind.
type failingReader struct {
	*stub.Reader
	kind string
}

func (r failingReader) List(ctx context.Context, m cluster.Mapping, o cluster.ListOptions) ([]*unstructured.Unstructured, error) {
	if m.GVK.Kind == r.kind {
		return nil, errors.New("timeout")
	}
	return r.Reader.List(ctx, m, o)
}

// findWithFailedList checks the first of some objects.
func findWithFailedList(t *testing.T, kind, objects string) (found []Warning, unchecked string) {
	t.Helper()
	all := fixture.Objects(t, objects)
	reader := pods.NewSurvey(failingReader{&stub.Reader{Objects: all}, kind}, 1)
	causes := cause.Finder{Pods: reader, Logs: podlog.NewReader(stub.Log(""), mask.New(nil))}
	finder := Finder{Pods: reader, NewCauseFinder: func() (cause.Finder, error) { return causes, nil }}
	result := finder.Find(t.Context(), map[object.Ref]Subject{all[0].Ref(): {Live: all[0].Unstructured(), IsReady: true}})
	return result.Warnings[all[0].Ref()], result.Unchecked
}

func TestFailedListOfWorkloadsIsNoWarning(t *testing.T) {
	found, unchecked := findWithFailedList(t, "StatefulSet", newService("app: web", "")+newSet(0, ""))
	assert.Empty(t, found)
	assert.Equal(t, "timeout", unchecked)
}

func TestUnreadPodsOfAJobAreNotCalledDeleted(t *testing.T) {
	const rest = "spec: {selector: {matchLabels: {job: a}}}, status: {conditions: [{type: Failed, status: 'True'}]}"
	job := newObject("batch/v1", "Job", "a", ownedBy("batch/v1", "CronJob", "c"), rest)
	found, _ := findWithFailedList(t, "Pod", newObject("batch/v1", "CronJob", "c", "", "")+job)
	require.Len(t, found, 1)
	assert.Regexp(t, "^read its events: kubectl describe", found[0].Advise(cause.Commands{}))
}
