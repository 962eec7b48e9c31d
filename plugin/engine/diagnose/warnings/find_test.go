package warnings

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

// at returns a time of the day in YAML. It is 12:00 now.
func at(clock string) string { return "'2026-03-01T" + clock + ":00Z'" }

// newObject returns an object whose uid is its kind and name.
func newObject(version, kind, name, meta, rest string) string {
	return fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {name: %s, namespace: x, uid: %[2]s-%[3]s, %[4]s}, %[5]s}\n", version, kind, name, meta, rest)
}

func ownedBy(version, kind, name string) string {
	return fmt.Sprintf("ownerReferences: [{apiVersion: %s, kind: %s, name: %s, uid: %[2]s-%[3]s, controller: true}]", version, kind, name)
}

func newSet(replicas int, pod string) string {
	return newObject("apps/v1", "StatefulSet", "web", "", fmt.Sprintf("spec: {replicas: %d, serviceName: none, template: {metadata: {labels: {app: web}}, spec: {%s}}}", replicas, pod))
}

func newPod(status string) string {
	const spec = "spec: {nodeName: a, containers: [{name: c, ports: [{name: http, containerPort: 8080}]}]}"
	return newObject("v1", "Pod", "web-0", "labels: {app: web}, "+ownedBy("apps/v1", "StatefulSet", "web"), spec+", status: {"+status+"}")
}

func newService(selector, ports string) string {
	return newObject("v1", "Service", "web", "", "spec: {selector: {"+selector+"}, ports: ["+ports+"]}")
}

const isReady = "conditions: [{type: Ready, status: 'True'}]"

// scenario has the ready objects of a record, the other objects, and a pattern for all messages.
type scenario struct{ recorded, others, want string }

func (s scenario) find(t *testing.T, c *stub.Reader, namespaces int) (messages, unchecked string) {
	t.Helper()
	c.Objects = fixture.Objects(t, s.recorded+s.others)
	subjects := map[object.Ref]Subject{}
	for _, o := range fixture.Objects(t, s.recorded) {
		subjects[o.Ref()] = Subject{Live: o.Unstructured(), IsReady: true}
	}
	reader := pods.NewSurvey(c, namespaces)
	causes := cause.Finder{Pods: reader, Logs: podlog.NewReader(stub.Log(""), mask.New(nil))}
	finder := Finder{Pods: reader, NewCauseFinder: func() (cause.Finder, error) { return causes, nil }, Now: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)}
	result := finder.Find(t.Context(), subjects)
	for _, all := range result.Warnings {
		for _, w := range all {
			messages += w.Message
			assert.NotEmpty(t, w.Advise(cause.Commands{}))
		}
	}
	return messages, result.Unchecked
}

func checkScenarios(t *testing.T, all map[string]scenario) {
	t.Helper()
	for name, s := range all {
		messages, _ := s.find(t, &stub.Reader{}, 1)
		assert.Regexp(t, "^"+s.want+"$", messages, name)
	}
}

func TestRecentRestarts(t *testing.T) {
	killed := func(clock string) string {
		return newPod("containerStatuses: [{name: c, ready: true, restartCount: 2, state: {running: {}}, lastState: {terminated: {exitCode: 137, reason: OOMKilled, finishedAt: " + at(clock) + "}}}]")
	}
	const want = `Pod web-0: container c: restarted 2 times, last exit code 137 \(OOMKilled\)`
	operated := newObject("apps/v1", "StatefulSet", "web", ownedBy("example.org/v1", "Database", "db"), "")
	checkScenarios(t, map[string]scenario{
		"within the hour":  {newSet(1, ""), killed("11:01"), want},
		"earlier":          {newSet(1, ""), killed("10:59"), ""},
		"another workload": {newObject("apps/v1", "StatefulSet", "db", "", ""), killed("11:59"), ""},
		"of an operator":   {newObject("example.org/v1", "Database", "db", "", ""), operated + killed("11:59"), want},
		"evicted":          {newSet(1, ""), newPod("phase: Failed, reason: Evicted, message: no disk, conditions: [{lastTransitionTime: " + at("11:30") + "}]"), ".*Evicted: no disk"},
	})
}

func TestPodsThatHaveEndedOrWereDeleted(t *testing.T) {
	event := func(kind, reason, message, clock string) string {
		const about = "involvedObject: {kind: Pod, name: web-0, uid: Pod-web-0}"
		return newObject("v1", "Event", reason, "", fmt.Sprintf("%s, type: %s, reason: %s, message: %s, lastTimestamp: %s", about, kind, reason, message, at(clock)))
	}
	set := newSet(1, "")
	evicted := event("Warning", "Evicted", "full", "11:30")
	preempted := event("Normal", "Preempted", "by batch", "11:40")
	successor := strings.Replace(newPod(isReady), "uid: Pod-web-0", "uid: next", 1)
	operated := newObject("apps/v1", "StatefulSet", "web", ownedBy("example.org/v1", "Database", "db"), "")
	rewritten := newObject("apps/v1", "StatefulSet", "web", "managedFields: [{time: "+at("11:50")+", fieldsV1: {'f:spec': {'f:template': {}}}}]", "")
	rejected := strings.Replace(newPod("phase: Failed"), "nodeName: a", "restartPolicy: Always", 1)
	checkScenarios(t, map[string]scenario{
		"exits with 0":     {set, newPod("phase: Succeeded") + evicted, "Pod web-0: Evicted: full"},
		"counted once":     {set, newPod("phase: Failed, reason: Evicted, conditions: [{lastTransitionTime: "+at("11:30")+"}]") + evicted, "Pod web-0: Evicted: full"},
		"preempted":        {set, successor + preempted, "Pod web-0: Preempted: by batch"},
		"the newest first": {set, strings.ReplaceAll(evicted, "web-0", "web-1") + preempted, `Pod web-0 \(and 1 more\): Preempted.*`},
		"by a taint":       {set, event("Normal", "TaintManagerEviction", "Marking for deletion", "11:30"), ".*Marking for deletion"},
		"by its node":      {set, rejected + event("Warning", "OutOfcpu", "M", "11:30"), "Pod web-0: OutOfcpu: M"},
		"of an operator":   {newObject("example.org/v1", "Database", "db", "", ""), operated + successor + preempted, ".*Preempted.*"},
		"taint is removed": {set, event("Normal", "TaintManagerEviction", "Cancelling deletion", "11:30"), ""},
		"long ago":         {set, event("Warning", "Evicted", "full", "10:30"), ""},
		"before a release": {rewritten, evicted, ""},
		"another workload": {set, strings.ReplaceAll(evicted, "web-0", "web-db-0"), ""},
		"rollout":          {set, event("Warning", "Unhealthy", "M", "11:30") + event("Warning", "FailedMount", "M", "11:31"), ""},
		"drain":            {set, event("Normal", "Evicted", "M", "11:30"), ""},
	})
}

func TestJobsOfACronJob(t *testing.T) {
	cron := func(rest string) string { return newObject("batch/v1", "CronJob", "c", "", rest) }
	job := func(name, clock, condition string) string {
		return newObject("batch/v1", "Job", name, "creationTimestamp: "+at(clock)+", "+ownedBy("batch/v1", "CronJob", "c"), "status: {conditions: [{type: "+condition+", status: 'True', reason: R}]}")
	}
	event := func(reason, clock string) string {
		return newObject("v1", "Event", "e", "", "involvedObject: {uid: CronJob-c}, message: M, reason: "+reason+", lastTimestamp: "+at(clock))
	}
	failed := job("a", "10:00", "Failed")
	checkScenarios(t, map[string]scenario{
		"never ran":          {cron(""), "", ""},
		"failed":             {cron(""), failed, `Job a failed \(R\)`},
		"next one runs":      {cron(""), failed + job("b", "11:00", "None"), "Job a failed.*"},
		"next one succeeded": {cron(""), failed + job("b", "11:00", "Complete"), ""},
		"success is deleted": {cron("status: {lastSuccessfulTime: " + at("11:00") + "}"), failed, ""},
		"failure is deleted": {cron("status: {lastScheduleTime: " + at("11:00") + "}"), "", ".*without a success"},
		"suspended":          {cron("spec: {suspend: true}"), failed, ""},
		"refused":            {cron(""), event("FailedCreate", "11:30"), "its Job can't start: M"},
		"refused earlier":    {cron(""), event("FailedCreate", "10:30") + job("b", "11:00", "Complete"), ""},
		"an earlier one ends later": {
			cron("status: {lastSuccessfulTime: " + at("11:00") + "}"),
			failed + strings.Replace(job("z", "09:00", "Complete"), "status: {", "status: {completionTime: "+at("11:00")+", ", 1),
			"Job a failed.*",
		},
		"hangs": {cron(""), event("JobAlreadyActive", "11:30") + job("b", "11:00", "None"), "Job b still runs.*"},
	})
}

func TestBrokenLinks(t *testing.T) {
	const variable, http = "containers: [{env: [{valueFrom: {secretKeyRef: {name: s, key: k}}}]}]", "{port: 80, targetPort: http}"
	service := newService("app: web", http)
	serving := newPod(isReady)
	ingress := newObject("networking.k8s.io/v1", "Ingress", "i", "", "spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}")
	checkScenarios(t, map[string]scenario{
		"healthy":           {ingress + service + newSet(1, "imagePullSecrets: [{name: none}]"), serving, ""},
		"scaled to zero":    {ingress + service + newSet(0, variable), "", ""},
		"zero, not shown":   {newService("app: web, statefulset.kubernetes.io/pod-name: web-0", http), newSet(0, ""), ""},
		"idle operator":     {service + newObject("example.org/v1", "Database", "web", "", "spec: {replicas: 0}"), "", ""},
		"no Secret":         {newSet(1, variable), "", "its next Pod can't start: Secret s doesn't exist"},
		"no key":            {newSet(1, variable), newObject("v1", "Secret", "s", "", ""), ".*Secret s has no key k"},
		"optional":          {newSet(1, strings.Replace(variable, "key: k", "key: k, optional: true", 1)), "", ""},
		"selector":          {ingress + newService("app: wbe", http) + newSet(1, ""), serving, "it selects no Pod: none has app=wbe"},
		"behind an Ingress": {ingress, service, "Service web: it selects no Pod.*"},
		"own link first":    {strings.Replace(ingress, "spec: {", "spec: {tls: [{secretName: t}], ", 1), service, "it lacks its certificate.*Service web: .*"},
		"no backend":        {ingress, "", ".*Service web doesn't exist"},
		"no backend port":   {ingress, newService("", "{port: 81}"), ".*Service web has no port 80"},
		"no ready Pod":      {service, newPod(""), "it has no ready Pod.*"},
		"target port":       {newService("app: web", "{port: 90}"), serving, ".*target port 90"},
		"undeclared port":   {newService("app: web", http+", {port: 90}"), serving, ""},
	})
}

func TestAutoscalers(t *testing.T) {
	scaler := func(minimum, condition string) string {
		return newObject("autoscaling/v2", "HorizontalPodAutoscaler", "h", "", "spec: {maxReplicas: 3, minReplicas: "+minimum+"}, status: {conditions: [{message: M, "+condition+"}]}")
	}
	const limited = "type: ScalingLimited, status: 'True', reason: TooManyReplicas"
	const annotation = `annotations: {autoscaling.alpha.kubernetes.io/conditions: '[{"type":"AbleToScale","status":"False","message":"M"}]'}`
	checkScenarios(t, map[string]scenario{
		"no metrics":     {scaler("1", "type: ScalingActive, status: 'False'"), "", "it can't scale: M"},
		"scaled to zero": {scaler("1", "type: ScalingActive, status: 'False', reason: ScalingDisabled"), "", ""},
		"at its maximum": {scaler("1", limited), "", ".*maxReplicas of 3"},
		"at its minimum": {scaler("1", "type: ScalingLimited, status: 'True', reason: TooFewReplicas"), "", ""},
		"fixed size":     {scaler("3", limited), "", ""},
		"version 1":      {newObject("autoscaling/v1", "HorizontalPodAutoscaler", "h", annotation, ""), "", "it can't scale: M"},
	})
}

func TestMissingRightIsNoWarning(t *testing.T) {
	messages, unchecked := scenario{recorded: newService("app: web", "")}.find(t, &stub.Reader{Forbidden: "Pod"}, 1)
	assert.Empty(t, messages)
	assert.Equal(t, "you may not list Pod", unchecked)
}

func TestEachKindIsListedOnce(t *testing.T) {
	application := newSet(1, "serviceAccountName: a") + newService("app: web", "") + newObject("batch/v1", "CronJob", "web", "", "")
	for namespaces, lists := range map[int]int{1: 1, 3: 3, 30: 1} {
		var s scenario
		for i := range 60 {
			s.recorded += strings.NewReplacer("namespace: x", fmt.Sprint("namespace: x", i%namespaces), "web", fmt.Sprint("web", i)).Replace(application)
		}
		c := &stub.Reader{}
		s.find(t, c, namespaces)
		assert.ElementsMatch(t, slices.Repeat([]string{"Pod", "ServiceAccount", "Job", "Event"}, lists), c.Requests)
	}
}
