package outdated

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

var login = object.Ref{Kind: "Secret", Namespace: "n", Name: "login"}

func at(minute int) time.Time { return time.Date(2027, 1, 1, 0, minute, 0, 0, time.UTC) }

func stamp(minute int) string { return `"` + at(minute).Format(time.RFC3339) + `"` }

func parse(t *testing.T, text string) map[string]any {
	t.Helper()
	return fixture.Objects(t, text)[0].Body
}

func TestFindReaders(t *testing.T) {
	const variable = "env: [{name: P, valueFrom: {secretKeyRef: {name: login, key: a}}}]"
	rotated := state.KeyChanges{{Key: "a", Time: at(10), Before: "1", After: "2"}}
	running := func(minute int) string { return "state: {running: {startedAt: " + stamp(minute) + "}}" }
	for name, c := range map[string]struct {
		list, reads, status string
		created             int
		changes             state.KeyChanges
		countsFiles, want   bool
	}{
		"started before":          {reads: variable, status: running(5), changes: rotated, want: true},
		"started again":           {reads: variable, status: running(15), changes: rotated},
		"a node's clock is slow":  {reads: variable, status: running(9), created: 11, changes: rotated},
		"not started":             {reads: variable, status: "state: {waiting: {}}", changes: rotated, want: true},
		"an init container":       {list: "init", reads: variable, status: "state: {terminated: {startedAt: " + stamp(5) + "}}", changes: rotated, want: true},
		"the value has returned":  {reads: variable, status: running(5), changes: append(rotated, state.KeyChange{Key: "a", Time: at(20), Before: "2", After: "1"})},
		"another key":             {reads: variable, status: running(5), changes: ListUnknown(sets.New("b"), time.Time{})},
		"a planned change":        {reads: variable, status: running(50), changes: ListUnknown(sets.New("a"), time.Time{}), want: true},
		"a subPath":               {reads: "volumeMounts: [{name: v, subPath: a}]", status: running(5), changes: rotated, want: true},
		"a mounted file":          {reads: "volumeMounts: [{name: v}]", status: running(5), changes: rotated},
		"a mounted file, counted": {reads: "volumeMounts: [{name: v}]", status: running(5), changes: rotated, countsFiles: true, want: true},
	} {
		containers, statuses := "containers", "containerStatuses"
		if c.list != "" {
			containers, statuses = "initContainers", "initContainerStatuses"
		}
		pod := parse(t, fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: p, namespace: "n", creationTimestamp: %s},
 spec: {volumes: [{name: v, secret: {secretName: login}}], %s: [{name: c, %s}]}, status: {%s: [{name: c, %s}]}}`,
			stamp(c.created), containers, c.reads, statuses, c.status))
		search := Search{Setting: login, Changes: c.changes, CountsFiles: func(view.Pod) bool { return c.countsFiles }}
		found := search.FindReaders(view.NewPods([]*unstructured.Unstructured{{Object: pod}}, view.Active))
		assert.Equal(t, c.want, len(found) > 0, name)
	}
}

func TestChooseHarmless(t *testing.T) {
	// Each reader is NAME:KEYS. The name tells what the workload is, and a star stands for envFrom.
	bodies := map[string]string{
		"web": "", "worker": "", "queue": "", "released": "", "daemon": "",
		"recreated": "strategy: {type: Recreate},", "paused": "paused: true,", "claimed": "", "accepting": "",
	}
	for readers, want := range map[string]string{
		"web:a":                     "web",
		"web:a queue:a":             "web queue",
		"web:*a worker:a":           "web worker",
		"web:*a queue:a":            "",
		"web:a outside:a":           "",
		"web:a daemon:a":            "",
		"web:a recreated:a":         "",
		"web:a paused:a":            "",
		"web:a claimed:a":           "",
		"web:a accepting:a":         "",
		"web:a claimed:b":           "web",
		"web:ab claimed:b worker:a": "",

		"released:ab claimed:b worker:a": "released worker",
	} {
		var all []Reader
		workloads := map[object.Ref]Workload{}
		for reader := range strings.FieldsSeq(readers) {
			name, keys, _ := strings.Cut(reader, ":")
			keys, takesAll := strings.CutPrefix(keys, "*")
			only := func(wanted, text, otherwise string) string {
				return map[bool]string{true: text, false: otherwise}[name == wanted]
			}
			body := parse(t, fmt.Sprintf(`{apiVersion: apps/v1, kind: %s, metadata: {name: %s, annotations: {%s}},
 spec: {%s template: {spec: {volumes: [%s], containers: [{name: c, image: %s}]}}}}`,
				only("daemon", "DaemonSet", "Deployment"), name, only("accepting", plan.AcceptAnnotation+": stale-config", ""), bodies[name],
				only("claimed", "{name: v, persistentVolumeClaim: {claimName: data}}", ""), only("queue", "queue", "shop")))
			ref := object.RefOf(body)
			all = append(all, Reader{Workload: ref, Setting: login, Keys: sets.New(strings.Split(keys, "")...), Containers: sets.New("c"), TakesAll: takesAll})
			if name != "outside" {
				workloads[ref] = Workload{After: body, RestartsAnyway: name == "released"}
			}
		}
		var chosen []string
		for _, r := range ChooseHarmless(all, workloads) {
			chosen = append(chosen, r.Workload.Name)
		}
		assert.Equal(t, want, strings.Join(chosen, " "), readers)
	}
}

func TestChooseCount(t *testing.T) {
	current := func(count int, isOutdated bool) Pod {
		return Pod{Count: count, Age: readiness.New, IsOutdated: isOutdated}
	}
	old := func(count int, isOutdated bool) Pod {
		return Pod{Count: count, Age: readiness.Old, IsOutdated: isOutdated}
	}
	for name, c := range map[string]struct {
		rollout Rollout
		want    int
	}{
		"a changed value":              {Rollout{Pods: []Pod{current(0, true)}, ChangesValues: true}, 1},
		"a new template is enough":     {Rollout{Pods: []Pod{current(0, true)}, ChangesValues: true, ChangesTemplate: true}, 0},
		"the restart is underway":      {Rollout{Count: 1, Pods: []Pod{old(0, true), current(1, false)}}, 1},
		"back to outdated Pods":        {Rollout{Pods: []Pod{old(0, true), current(0, false)}, ChangesTemplate: true}, 1},
		"back to the right Pods":       {Rollout{Pods: []Pod{old(0, false), current(0, true)}, ChangesValues: true, ChangesTemplate: true}, 0},
		"a failed restart is reverted": {Rollout{Count: 3, Pods: []Pod{old(2, false), current(3, true)}, ChangesValues: true}, 2},
		"a failed restart is mended":   {Rollout{Count: 3, Pods: []Pod{old(2, true), current(3, true)}, ChangesValues: true}, 4},
		"after rollout undo":           {Rollout{Count: 1, Pods: []Pod{current(1, true), old(2, true)}, ChangesValues: true}, 3},
		"an unknown age":               {Rollout{Pods: []Pod{{Age: readiness.UnknownAge, IsOutdated: true}}, ChangesTemplate: true}, 1},
	} {
		assert.Equal(t, c.want, c.rollout.ChooseCount(), name)
	}
}

func TestUnrecordedChanges(t *testing.T) {
	config := func(value, manager string) map[string]any {
		return parse(t, fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, data: {a: %q}, metadata: {name: c, namespace: "n",
 managedFields: [{manager: %s, time: %s, fieldsV1: {"f:data": {"f:a": {}}}}]}}`, value, manager, stamp(10)))
	}
	for name, c := range map[string]struct {
		result, manager, desired string
		want                     int
	}{
		"a killed run":              {state.ResultRunning, "tazuna", "new", 1},
		"the files take an edit":    {state.ResultDone, "kubectl-edit", "new", 1},
		"the files leave it":        {state.ResultDone, "operator", "old", 0},
		"only the record is unlike": {state.ResultDone, "tazuna", "new", 0},
	} {
		live := config("new", c.manager)
		o := &plan.Object{Ref: object.RefOf(live), Live: live, ContentHash: "new", Desired: object.Object{Body: config(c.desired, "x")}}
		rec := (&state.Record{FieldManager: "tazuna", LastRun: state.Run{Result: c.result}}).WithEntries([]state.Entry{
			{Key: state.KeyOf("shop", o.Desired), ContentHash: "old", Body: config("old", "x")},
		})
		write := DescribeWrite(rec, mask.Hasher{Key: []byte("key")}, o, live)
		require.Len(t, write.Unrecorded, c.want, name)
		assert.Len(t, write.ListAll().FindSince(at(5)), c.want, name)
		assert.Empty(t, write.ListAll().FindSince(at(15)), name)
	}
}

func TestGuessChanges(t *testing.T) {
	secret := func(annotations string) map[string]any {
		return parse(t, fmt.Sprintf(`{apiVersion: v1, kind: Secret, metadata: {name: s, annotations: {%s}, managedFields: [
 {manager: vault, time: %s, fieldsV1: {"f:stringData": {"f:a": {}}}}, {manager: later, time: %s, fieldsV1: {"f:data": {".": {}, "f:a": {}, "f:b": {}}}},
 {manager: labeller, time: %s, fieldsV1: {"f:metadata": {}}}]}}`, annotations, stamp(10), stamp(20), stamp(30)))
	}
	assert.Equal(t, map[string]time.Time{"a": at(10), "b": at(20)}, GuessChanges(secret("")).FindSince(at(0)))
	assert.Empty(t, GuessChanges(secret("helm.sh/hook: pre-upgrade")))
}
