package deletion

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

const (
	mountsClaim = `volumes: [{persistentVolumeClaim: {claimName: data}}]`
	runningPod  = `spec: {nodeName: a, ` + mountsClaim + `}`
)

func TestAMountedClaimIsNotReplaced(t *testing.T) {
	const scale = "scale StatefulSet x/db to zero"
	terminate := func(pod, _ *plan.Object) {
		(&unstructured.Unstructured{Object: pod.Live}).SetDeletionTimestamp(new(metav1.Now()))
	}
	for name, test := range map[string]struct {
		pod     string
		arrange func(pod, workload *plan.Object)
		step    string
	}{
		"a running Pod":        {pod: runningPod, step: scale},
		"a finished Pod":       {pod: runningPod + `, status: {phase: Succeeded}`, step: "delete Pod x/db-0"},
		"a Pod without a node": {pod: `spec: {` + mountsClaim + `}`},
		"a Pod of another PVC": {pod: `spec: {nodeName: a, volumes: [{persistentVolumeClaim: {claimName: other}}]}`},
		"a terminating Pod":    {pod: runningPod, arrange: terminate},
		"a Pod that is stuck": {pod: runningPod, step: "wait until Pod x/db-0 is deleted", arrange: func(pod, workload *plan.Object) {
			terminate(pod, workload)
			(&unstructured.Unstructured{Object: pod.Live}).SetFinalizers([]string{"example.com/hold"})
		}},
		"a workload that is pruned afterwards": {pod: runningPod, step: scale, arrange: func(_, workload *plan.Object) {
			workload.Op = plan.OpDelete
			workload.Desired = object.Object{}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			w := &testbed{t: t}
			claim := write(w.add("PersistentVolumeClaim/data", claimSpec), plan.OpReplace)
			workload := write(w.add("StatefulSet/db", ""), plan.OpNone)
			pod := w.add("Pod/db-0", test.pod, "StatefulSet/db")
			if test.arrange != nil {
				test.arrange(pod, workload)
			}
			w.check(Policy{}, &plan.Plan{Objects: []*plan.Object{claim, workload}})
			assert.Equal(t, test.step != "", claim.Op == plan.OpRefuse)
			assert.Contains(t, claim.Reason, test.step)
		})
	}
}

func TestThePodOfAHookIsCheckedJustBeforeTheReplacement(t *testing.T) {
	w := &testbed{t: t}
	claim := write(w.add("PersistentVolumeClaim/data", claimSpec), plan.OpReplace)
	hook := w.add("Pod/migrate", runningPod)
	p := &plan.Plan{Objects: []*plan.Object{claim}}
	Gate{Cluster: w, Pods: pods.NewReader(w), Hooks: []object.Ref{hook.Ref}}.Check(t.Context(), p)
	require.Equal(t, plan.OpReplace, claim.Op)
	kept := Recheck(w, p, Policy{}, time.Now)(t.Context(), claim)
	require.NotNil(t, kept)
	assert.True(t, kept.Refused)
}

func TestAClaimIsOnlyReplacedUncheckedWithoutPermission(t *testing.T) {
	for want, w := range map[plan.Op]*testbed{plan.OpReplace: {t: t, forbidden: "Pod"}, plan.OpError: {t: t, failing: "Pod"}} {
		claim := write(w.add("PersistentVolumeClaim/data", claimSpec), plan.OpReplace)
		p := &plan.Plan{Objects: []*plan.Object{claim}}
		w.check(Policy{}, p)
		assert.Equal(t, want, claim.Op)
		assert.Equal(t, want == plan.OpReplace, p.Remarks.Count(plan.TypeDeletion) > 0)
	}
}

func TestABoundVolumeIsNotReplaced(t *testing.T) {
	for phase, want := range map[string]plan.Op{"Bound": plan.OpRefuse, "Released": plan.OpReplace, "Available": plan.OpReplace} {
		w := &testbed{t: t}
		volume := write(w.add("PersistentVolume/nfs", `spec: {claimRef: {namespace: x, name: data}}, status: {phase: `+phase+`}`), plan.OpReplace)
		claim := write(w.add("PersistentVolumeClaim/data", claimSpec), plan.OpReplace)
		w.check(Policy{}, &plan.Plan{Objects: []*plan.Object{volume, claim}})
		assert.Equal(t, want, volume.Op, phase)
	}
}
