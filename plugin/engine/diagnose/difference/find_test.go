package difference

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

func clock(text string) string { return "2026-03-01T" + text + "Z" }

func parseClock(t *testing.T, text string) time.Time {
	t.Helper()
	at, err := time.Parse(time.RFC3339, clock(text))
	require.NoError(t, err)
	return at
}

type commands struct{}

func (commands) Command(verb string, _ ...string) string { return verb }

func (commands) ObjectCommand(verb, _, _, _ string, _ ...string) string {
	return verb
}

func newSpec(image string) string {
	return "{containers: [{name: app, image: " + image + ", envFrom: [{configMapRef: {name: settings}}]}]}"
}

func newDeployment(image, progress string) string {
	return fmt.Sprintf(`---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: x},
 spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: %s}},
 status: {updatedReplicas: 1, conditions: [{type: Progressing, %s}]}}
`, newSpec(image), progress)
}

// newPod returns a Pod that has been unready since a time.
func newPod(created, unready, container string) string {
	return fmt.Sprintf(`---
{apiVersion: v1, kind: Pod, spec: %s,
 metadata: {name: p, namespace: x, uid: p, creationTimestamp: %[2]q, labels: {app: web, pod-template-hash: h},
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-h, uid: h, controller: true}]},
 status: {startTime: %[2]q, conditions: [{type: Ready, status: 'False', reason: ContainersNotReady, lastTransitionTime: %q}],
  containerStatuses: [{name: app, %s}]}}
`, newSpec("new"), clock(created), clock(unready), container)
}

func newCrash(restarts int, at string) string {
	return fmt.Sprintf("restartCount: %d, state: {terminated: {exitCode: 1, startedAt: %[2]q, finishedAt: %[2]q}}", restarts, clock(at))
}

func newSettings(manager, written string) string {
	return fmt.Sprintf(`---
{apiVersion: v1, kind: ConfigMap, data: {mode: a}, metadata: {name: settings, namespace: x,
 managedFields: [{manager: %s, operation: Update, time: %q, fieldsV1: {'f:data': {'f:mode': {}}}}]}}
`, manager, clock(written))
}

// findAfterTwoReleases compares the first object. Revision 2 has changed its image at 10:00.
func findAfterTwoReleases(t *testing.T, objects string) Result {
	t.Helper()
	return findWithout(t, objects, "")
}

// findWithout is findAfterTwoReleases with a kind that becomes unreadable after the cause is found.
func findWithout(t *testing.T, objects, kind string) Result {
	t.Helper()
	h := history.NewInMemory(state.Address{Manifest: "m"}, nil)
	for i, r := range []struct{ image, at string }{{"old", "08:00:00"}, {"new", "10:00:00"}} {
		o := fixture.Objects(t, newDeployment(r.image, ""))[0]
		entry := state.Entry{Key: state.KeyOf("m", o), ContentHash: r.image, Body: o.Body}
		h.Append(history.Revision{Number: i + 1, Time: parseClock(t, r.at), Result: history.Done}, []state.Entry{entry})
	}
	client := &stub.Reader{Objects: fixture.Objects(t, objects)}
	live := client.Objects[0].Unstructured()
	reader := pods.NewReader(client)
	c := cause.Finder{Pods: reader, Logs: podlog.NewReader(stub.Log(""), mask.New(nil))}.Find(t.Context(), live, "")
	client.Forbidden = kind
	return Finder{Pods: pods.NewReader(client), Past: NewPast(h), Commands: commands{}, Now: parseClock(t, "12:10:00")}.Find(t.Context(), live, c)
}

func TestRepairFollowsFromTheTimeOfTheTrouble(t *testing.T) {
	stuck := newDeployment("new", "reason: ReplicaSetUpdated")
	newComplete := func(replicaSet, at string) string {
		const condition = `reason: NewReplicaSetAvailable, message: 'ReplicaSet %q has successfully progressed.', lastUpdateTime: %q`
		return newDeployment("new", fmt.Sprintf(condition, replicaSet, clock(at)))
	}
	done := newComplete("web-h", "10:00:05")
	stale := newComplete("web-old", "08:00:05")
	runs := "state: {running: {startedAt: '" + clock("10:00:03") + "'}}"
	lostReadiness := newPod("10:00:01", "12:00:00", runs)
	laterCrash := newPod("12:00:00", "12:00:00", newCrash(0, "12:00:02"))
	for name, c := range map[string]struct {
		objects    string
		rollbackTo int
		command    string
	}{
		"the rollout never ends":       {stuck + newPod("10:00:01", "10:00:01", newCrash(0, "10:00:03")), 1, ""},
		"the condition is outdated":    {stale + newPod("10:00:01", "10:00:01", newCrash(0, "10:00:03")), 1, ""},
		"the first Pod still starts":   {stuck + newPod("10:00:01", "10:00:01", runs), 0, ""},
		"a much later rollout":         {stuck + laterCrash, 0, ""},
		"it has always crashed":        {done + newPod("10:00:01", "12:00:00", newCrash(29, "12:00:00")), 1, ""},
		"it has worked for hours":      {done + newPod("10:00:01", "12:00:00", newCrash(3, "12:00:00")), 0, ""},
		"its successor crashes":        {done + newPod("10:00:09", "10:00:09", newCrash(0, "10:00:11")), 0, ""},
		"it is older than its setting": {done + lostReadiness + newSettings("vault", "11:59:00"), 0, "kubectl rollout restart deployment/web -n x"},
		"it is newer than its setting": {done + lostReadiness + newSettings("kubectl-edit", "09:00:00"), 0, ""},
		"the first Pod after an edit":  {done + laterCrash + newSettings("kubectl-edit", "11:59:00"), 0, "kubectl edit configmap/settings -n x"},
		"long after an edit":           {done + laterCrash + newSettings("kubectl-edit", "10:30:00"), 0, ""},
		"after a controller's write":   {done + laterCrash + newSettings("vault", "11:59:00"), 0, ""},
	} {
		repair := findAfterTwoReleases(t, c.objects).Repair
		assert.Equal(t, c.rollbackTo, repair.RollbackTo, name)
		assert.Equal(t, strings.TrimPrefix(c.command, "kubectl "), strings.Join(repair.Remedy.Command, " "), name)
	}
}

func TestMemoryLimitOfAdmissionComesFirst(t *testing.T) {
	pod := newPod("10:00:01", "10:00:01", "state: {terminated: {exitCode: 137, reason: OOMKilled}}")
	pod = strings.Replace(pod, "image: new", "image: new, resources: {limits: {memory: 32Mi}}", 1)
	result := findAfterTwoReleases(t, newDeployment("new", "")+pod)
	assert.True(t, result.HasAdmittedMemoryLimit)
	assert.Equal(t, "32Mi", result.Differences.Items[0].After)
	assert.Equal(t, "new", result.Differences.Items[1].After)
}

func TestValuesAreMaskedOrWithheld(t *testing.T) {
	hidden := mask.Rule{Paths: []object.Path{{"spec", "template", "spec", "containers", "*", "workingDir"}}}
	workload := fixture.Objects(t, newDeployment("a", ""))[0]
	s := search{workload: workload.Unstructured(), ref: workload.Ref()}
	s.Masker = mask.New(nil).With(mask.AsSecret("open-sesame")).WithRules([]mask.Rule{hidden})
	parse := func(container string) map[string]any {
		return fixture.Objects(t, "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: app, "+container+"}]}}")[0].Body
	}
	long := strings.Repeat("x", 55)
	for _, c := range []struct{ before, after, fromFiles, injected string }{
		{"image: a", "image: b", ".image a b", ".image a b"},
		{"", "env: [{name: A, value: b}]", ".env[A] b", ".env[A]"},
		{"", "env: [{name: port, value: b}]", ".env[port] b", ".env[port]"},
		{"", "env: [{name: TOKEN, value: b}]", ".env[TOKEN]", ".env[TOKEN]"},
		{"", "env: [{name: open-sesame, value: b}]", ".env[<hidden>] b", ".env[<hidden>]"},
		{"args: [a]", "args: [a, --b=c, -pd, e]", ".args --b=c -pd e", ".args --b -p"},
		{"", "args: [" + long + "open-sesame]", ".args " + long + "<hidd…", ".args"},
		{"args: [" + long + long + "a]", "args: [" + long + long + "b]", ".args …xxxxxxxxxxxxa …xxxxxxxxxxxxb", ".args"},
		{"workingDir: a", "workingDir: b", ".workingDir <hidden>", ".workingDir"},
	} {
		before := parse(c.before)
		after := parse(c.after)
		changes := compareTemplates(before, after)
		require.Len(t, changes, 1, c.after)
		for isFromFiles, want := range map[bool]string{true: c.fromFiles, false: c.injected} {
			it := s.describe(changes[0], s.maskSides(before, after), isFromFiles)
			assert.Equal(t, strings.Fields("containers[app]"+want), strings.Fields(it.Path+" "+it.Before+" "+it.After))
		}
	}
}

func TestScreenGetsShortHashes(t *testing.T) {
	workload := fixture.Objects(t, newDeployment("a", ""))[0]
	s := search{workload: workload.Unstructured(), ref: workload.Ref()}
	parse := func(tag, digit string) map[string]any {
		image := "registry.example.com/shop/web:" + tag + "@sha256:" + strings.Repeat(digit, 64)
		return fixture.Objects(t, "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: app, image: '"+image+"'}]}}")[0].Body
	}
	before := parse("1", "a")
	after := parse("2", "b")
	it := s.describe(compareTemplates(before, after)[0], s.maskSides(before, after), true)
	assert.Equal(t, "registry.example.com/shop/web:1@aaaaaaaaaaaa…", it.ShownBefore)
	assert.Equal(t, "registry.example.com/shop/web:2@bbbbbbbbbbbb…", it.ShownAfter)
	assert.Contains(t, it.After, "2@sha256:bbbbbbbbbbbbb", "JSON keeps its digits")
}

func TestOnlyAnOrderWithAnEffectDiffers(t *testing.T) {
	parse := func(items string) map[string]any {
		return fixture.Objects(t, "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {volumes: "+items+", containers: [{name: app, env: "+items+"}]}}")[0].Body
	}
	changes := compareTemplates(parse("[{name: a}, {name: b}]"), parse("[{name: b}, {name: a}]"))
	require.Len(t, changes, 1)
	assert.True(t, changes[0].isOfOrder)
	assert.Equal(t, "containers[app].env", formatPath(changes[0].path))
}

func TestPodAfterALaterReleaseIsNotAmongTheFirst(t *testing.T) {
	s := search{onset: readiness.Onset{Created: parseClock(t, "10:00:40")}}
	assert.True(t, s.failsSince(parseClock(t, "10:00:00")))
	s.Past.revisions = []revision{{Revision: history.Revision{Result: history.Done, Time: parseClock(t, "10:00:30")}}}
	assert.False(t, s.failsSince(parseClock(t, "10:00:00")))
}

// A Rollout has no template while it refers to a Deployment.
func TestMissingTemplateDiffersFieldByField(t *testing.T) {
	workload := fixture.Objects(t, newDeployment("a", ""))[0]
	s := search{workload: workload.Unstructured(), ref: workload.Ref()}
	template := kinds.Template(s.ref, workload.Body)
	for action, c := range map[string]sides{facts.Added: {after: template}, facts.Removed: {before: template}} {
		it := s.describe(compareTemplates(c.before, c.after)[0], s.maskSides(c.before, c.after), true)
		assert.Equal(t, "containers[app] "+action, it.Path+" "+it.Action)
	}
}

func TestUnreadPodsAllowNoRepair(t *testing.T) {
	pod := newPod("10:00:01", "12:00:00", "state: {running: {startedAt: '"+clock("10:00:03")+"'}}")
	objects := newDeployment("new", "reason: NewReplicaSetAvailable") + pod + newSettings("vault", "11:59:00")
	require.NotZero(t, findAfterTwoReleases(t, objects).Repair)
	result := findWithout(t, objects, "Pod")
	assert.Zero(t, result.Repair)
	assert.Equal(t, []string{"its other Pods (forbidden)"}, result.Differences.NotChecked)
}
