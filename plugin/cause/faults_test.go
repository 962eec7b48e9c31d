package cause

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestFindFault(t *testing.T) {
	const crashLoop = "restartCount: 3, state: {waiting: {reason: CrashLoopBackOff}}"
	const ofJob = "ownerReferences: [{kind: Job, controller: true}]"
	crashes, noImage := Fault{Text: "keep crashing"}, Fault{"can't pull an image", pullGrace}
	for name, c := range map[string]struct {
		metadata, status string
		want             Fault
	}{
		"crash loop":            {"", crashLoop, crashes},
		"just crashed again":    {"", "restartCount: 3, state: {terminated: {exitCode: 1}}", crashes},
		"one restart":           {"", "restartCount: 1, state: {waiting: {reason: CrashLoopBackOff}}", Fault{}},
		"runs again":            {"", "restartCount: 5, state: {running: {}}", Fault{}},
		"succeeded at last":     {"", "restartCount: 5, state: {terminated: {exitCode: 0}}", Fault{}},
		"is being deleted":      {`deletionTimestamp: "2026-01-01T00:00:00Z"`, crashLoop, Fault{}},
		"a Job retries":         {ofJob, crashLoop, Fault{}},
		"a Job lacks its image": {ofJob, "state: {waiting: {reason: ErrImagePull}}", noImage},
		"pull back-off":         {"", "state: {waiting: {reason: ImagePullBackOff}}", noImage},
		"invalid image":         {"", "state: {waiting: {reason: InvalidImageName}}", Fault{Text: noImage.Text}},
		"missing Secret":        {"", "state: {waiting: {reason: CreateContainerConfigError}}", Fault{"can't create a container", createGrace}},
		"slow pull":             {"", "state: {waiting: {reason: ContainerCreating}}", Fault{}},
	} {
		for _, field := range []string{"containerStatuses", "initContainerStatuses"} {
			pod := fixture.Body(t, "{apiVersion: v1, kind: Pod, metadata: {name: p, "+c.metadata+"}, status: {"+field+": [{"+c.status+"}]}}")
			got, found := FindFault(&unstructured.Unstructured{Object: pod})
			assert.Equal(t, c.want, got, name)
			assert.Equal(t, c.want != Fault{}, found, name)
		}
	}
}

func TestSummaryStartsWithTheMostTellingLine(t *testing.T) {
	pod := &unstructured.Unstructured{}
	pod.SetName("p")
	c := Cause{Pod: pod, Trouble: readiness.Trouble{Reason: "container c: exit code 2", Container: "c", Exited: true}}
	summarize := func(events []string, log ...string) []string {
		for i := range log {
			log[i] = logPrefix("p", "c") + log[i]
		}
		return c.summarizePod(events, log)
	}
	assert.Equal(t, []string{"container c: exit code 2: panic: boom", "other lines in the log of Pod p:", "  start", "  \terror.go:1"},
		summarize([]string{"event BackOff: again"}, "start", "panic: boom", "", "\terror.go:1"))
	assert.Equal(t, "container c: exit code 2: KeyError: 'x'", summarize(nil, "Traceback", "KeyError: 'x'", "bye")[0])
	assert.Equal(t, []string{"container c: exit code 2: bye", "in Pod p"}, summarize(nil, "bye"))
	c.Trouble = readiness.Trouble{Reason: "container c: ErrImagePull", Container: "c"}
	assert.Equal(t, []string{"container c: ErrImagePull", "event Failed: no such tag", "in Pod p"},
		summarize([]string{"event Failed: Error: ErrImagePull", "event Failed: no such tag"}))
}
