package apply

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestStalledRunNamesItsHeldSteps(t *testing.T) {
	failAt := func(moment time.Duration, message string) func(*fakeRelease) {
		return func(f *fakeRelease) {
			f.addWidget()(time.Second/2, "False")
			f.at(moment, func() {
				f.cluster.change("Widget x/a", func(u *unstructured.Unstructured) { setCondition(u, "Ready", "False", "Failed", message) })
			})
		}
	}
	blame := failAt(time.Second, `ConfigMap "old" already exists`)
	for name, c := range map[string]struct {
		prepare func(*fakeRelease)
		// want has the seconds at which the run names the deletion.
		want []int
	}{
		"a slow rollout":      {func(f *fakeRelease) { f.update("db", &fakeWorkload{startup: 90 * time.Second}) }, nil},
		"a blamed object":     {blame, []int{1}},
		"any lasting failure": {failAt(time.Second, "no licence"), []int{60}},
		"a late failure":      {failAt(80*time.Second, "no licence"), []int{80}},
		"a slow custom resource": {func(f *fakeRelease) {
			setReady := f.addWidget()
			setReady(time.Second, "False")
			setReady(90*time.Second, "True")
		}, nil},
		"after the other work": {func(f *fakeRelease) {
			blame(f)
			f.update("db", &fakeWorkload{startup: 20 * time.Second})
		}, []int{20}},
		"a webhook that is down": {func(f *fakeRelease) {
			f.addWidget()
			f.cluster.refuse = func(string) error { return serverError(500, "", `failed calling webhook "a.b"`) }
		}, []int{11}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFakeRelease(t)
				f.exec.Policy.ObjectTimeout = 2 * time.Minute
				c.prepare(f)
				result := f.apply(t.Context())
				var named []int
				for _, e := range f.events {
					if e.Type == EventWarning && strings.Contains(e.Reason, "delete ConfigMap x/old") {
						named = append(named, int(e.Time.Sub(f.start).Seconds()))
					}
				}
				assert.Equal(t, c.want, named)
				assert.Equal(t, c.want == nil, len(result.Held) == 0)
				assert.Equal(t, c.want == nil, f.hasPruned())
			})
		})
	}
}
