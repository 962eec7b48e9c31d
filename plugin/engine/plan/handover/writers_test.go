package handover_test

import (
	"context"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/handover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

const (
	dataMount = "volumeMounts: [{name: v, mountPath: /v}]"
	dataClaim = "persistentVolumeClaim: {claimName: data}"
)

func newRecreated(name, source string) string {
	workload := newWorkload("Deployment", name, name, dataMount, "volumes: [{name: v, "+source+"}]")
	return strings.Replace(workload, "replicas: 1", "replicas: 1, strategy: {type: Recreate}", 1)
}

func newWritingPod(deployment, source string) string {
	return newPod(deployment, deployment, "containers: [{name: c, "+dataMount+"}], volumes: [{name: v, "+source+"}]")
}

func TestRecreatedWorkloadStopsFirstOnAnyVolume(t *testing.T) {
	rename := func(source string, want ...string) scenario {
		return scenario{before: newRecreated("a", source), after: newRecreated("b", source), others: newClaim("ReadWriteMany"), want: want}
	}
	const waits, stops = "Deployment b after Deployment a is deleted", "Deployment a stops first: both write to "
	const local = "hostPath: {path: /srv/}"
	checkScenarios(t, map[string]scenario{
		"shared claim": rename(dataClaim, waits, stops+"PVC data"),
		"host path":    rename(local, waits, stops+"host path /srv"),
		"NFS":          rename("nfs: {server: files, path: /db}", waits, stops+"NFS export files:/db"),
		"socket":       rename("hostPath: {path: /run/agent.sock}"),
		"temporary":    rename("emptyDir: {}"),
		"reader":       {before: newRecreated("a", dataClaim), after: newWriter("b", "readOnly: true"), others: newClaim("ReadWriteMany")},
		"rolling":      {before: strings.Replace(newRecreated("a", local), "Recreate", "RollingUpdate", 1), after: newRecreated("b", local)},
	})
}

func TestPodsOfADeletedWorkloadMustEndFirst(t *testing.T) {
	orphan := newWritingPod("a", dataClaim)
	ending := strings.Replace(orphan, "namespace: x", "namespace: x, deletionTimestamp: '2026-01-01T00:00:00Z'", 1)
	once := newClaim("ReadWriteOnce")
	many := newClaim("ReadWriteMany")
	rolling := newWriter("b", "")
	recreated := newRecreated("b", dataClaim)
	isRecorded := func(_ *plan.Plan, p *handover.Planner) {
		p.Missing = sets.New(object.Ref{Group: "apps", Kind: "Deployment", Namespace: "x", Name: "a"})
	}
	hasLeft := func(_ *plan.Plan, p *handover.Planner) {
		p.ExplainUnprunable = func(context.Context, object.Ref) (string, error) { return "why", nil }
	}
	warns := lines("Deployment b starts beside a")
	refuses := lines("Deployment b is refused. The old one is deleted, but its Pods still run. Apply again after they have ended.")
	checkScenarios(t, map[string]scenario{
		"exclusive claim":     {after: rolling, others: ending + once, adjust: isRecorded, want: refuses},
		"shared claim":        {after: recreated, others: ending + many, adjust: isRecorded, want: refuses},
		"removed manifest":    {after: recreated, others: ending + many, adjust: hasLeft, want: refuses},
		"may run twice":       {after: rolling, others: ending + many, adjust: isRecorded},
		"orphaned on purpose": {after: rolling, others: orphan + once, adjust: isRecorded, want: warns},
		"outside the project": {after: rolling, others: ending + once, want: warns},
	})
}

func TestLivePodsSayWhoWrites(t *testing.T) {
	pod := newWritingPod("a", dataClaim)
	once := newClaim("ReadWriteOnce")
	running := newRecreated("a", dataClaim) + pod
	shared := running + newClaim("ReadWriteMany")
	b := newWriter("b", "")
	hasLeft := func(_ *plan.Plan, p *handover.Planner) {
		p.ExplainUnprunable = func(context.Context, object.Ref) (string, error) { return "why", nil }
	}
	isUnselected := func(_ *plan.Plan, p *handover.Planner) {
		p.Unselected = sets.New(object.Ref{Group: "apps", Kind: "Deployment", Namespace: "x", Name: "a"})
	}
	warns := lines("Deployment b starts beside a")
	refuses := lines("Deployment b is refused. The old one stays: why. Delete it or scale it to zero first.")
	checkScenarios(t, map[string]scenario{
		"outside the project":         {after: b, others: running + once, want: warns},
		"same program, shared claim":  {after: b, others: shared, want: warns},
		"other program, shared claim": {after: strings.Replace(b, "i-1", "other", 1), others: shared},
		"removed manifest":            {after: b, others: shared, adjust: hasLeft, want: refuses},
		"unselected manifest":         {after: b, others: running + once, adjust: isUnselected},
		"both in the files":           {before: newWriter("a", ""), after: newWriter("a", "") + b, others: pod + once},
		"finished Pod":                {after: b, others: strings.Replace(pod, "Running", "Succeeded", 1) + once},
		"Job":                         {after: b, others: strings.Replace(pod, "apps/v1, kind: ReplicaSet", "batch/v1, kind: Job", 1) + once},
		"only an old Pod has the claim": {
			before: newDeployment("a"), after: b, others: pod + once,
			want: lines("Deployment b after Deployment a is deleted", "Deployment a stops first: both write to PVC data"),
		},
		"failed read": {after: b, failing: "Pod", want: lines("error: check whether other Pods in namespace x write to the volumes of new workloads: timeout")},
	})
}
