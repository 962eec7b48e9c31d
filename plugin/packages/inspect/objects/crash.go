package objects

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// crash is a workload with a container that has ended with an error.
type crash struct {
	workload *unstructured.Unstructured
	trouble  readiness.Trouble
}

// findCrashes returns the workloads of an instance that crash. With an error, it returns the readable ones.
func findCrashes(ctx context.Context, live *pods.Reader, namespace, instance string) ([]crash, error) {
	workloads, readErr := live.ListApplicationWorkloads(ctx, object.Ref{Namespace: namespace, Name: instance})
	var crashes []crash
	for _, workload := range workloads {
		if readiness.Of(workload).State == readiness.Ready {
			continue
		}
		found, err := live.Find(ctx, workload)
		if err != nil {
			return crashes, err
		}
		troubles := readiness.JudgePods(workload, found)
		if len(troubles) > 0 && troubles[0].Ending != readiness.NotEnded && troubles[0].HasLog() {
			crashes = append(crashes, crash{workload: workload, trouble: troubles[0]})
		}
	}
	return crashes, readErr
}

// readLog returns the end of the container's masked log, or the reason why it is missing.
func (c crash) readLog(ctx context.Context, live *pods.Reader, logs *podlog.Reader) []string {
	finder := cause.Finder{Pods: live, Logs: logs, ShowsLogs: true}
	return finder.ExplainPod(ctx, c.workload, c.trouble).Log
}

// CrashWatcher finds the logs of an instance that are new to the user.
type CrashWatcher struct {
	Client              *cluster.Client
	Namespace, Instance string
	// reported has the generation in which each workload has last crashed.
	reported map[types.UID]int64
}

// ReadNewLogs returns a log for each workload that crashes for the first time since it was changed.
func (w *CrashWatcher) ReadNewLogs(ctx context.Context, masker mask.Masker) ([]string, error) {
	if w.reported == nil {
		w.reported = map[types.UID]int64{}
	}
	live := pods.NewReader(w.Client)
	crashes, err := findCrashes(ctx, live, w.Namespace, w.Instance)
	var lines []string
	for _, c := range crashes {
		if w.reported[c.workload.GetUID()] != c.workload.GetGeneration() {
			w.reported[c.workload.GetUID()] = c.workload.GetGeneration()
			lines = append(lines, c.readLog(ctx, live, podlog.NewReader(w.Client, masker))...)
		}
	}
	return lines, err
}
