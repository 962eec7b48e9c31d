package node

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

const oldConfig = "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: old}}\n"

func TestCrashAfterReadyIsRolledBack(t *testing.T) {
	s := newScenario(t)
	s.apply(0, newWorkload("Deployment", "worker", runs(forever))+oldConfig)
	// Only the first run of the worker becomes ready.
	crashes := runs("mkdir /v/ran && touch /tmp/up && sleep 15; echo no such queue; exit 1", "volumeMounts: [{name: v, mountPath: /v}]",
		"readinessProbe: {exec: {command: [cat, /tmp/up]}, periodSeconds: 1}") + ", volumes: [{name: v, emptyDir: {}}]"
	slow := newWorkload("Job", "slow", runs("sleep 45")+", restartPolicy: Never")
	out := s.apply(1, newWorkload("Deployment", "worker", crashes)+slow, "--atomic", "--prune")
	assert.Regexp(t, `(?s)ready +Deployment.*failed +Deployment.*its new Pods keep crashing.*no such queue`, out)
	assert.NotRegexp(t, `\d deleted? +ConfigMap`, out)
	assert.Contains(t, s.kubectl("get", "deployment/worker", "-o", "yaml"), forever)
}

func TestFailFastEndsTheWaitForAnUnchangedWorkload(t *testing.T) {
	s := newScenario(t)
	web := newWorkload("Deployment", "web", runs("exit 1", neverReady))
	s.apply(0, web+oldConfig, "--wait=false")
	assert.Contains(t, s.apply(1, web, "--prune", failFast), "its Pods keep crashing")
	s.kubectl("get", "configmap/old")
}

func TestReplacedJobStartsAfterItsPredecessor(t *testing.T) {
	s := newScenario(t)
	slowToStop := strings.Replace(newWorkload("Job", "migrate", runs(forever)+", restartPolicy: Never"), "Seconds: 5", "Seconds: 20", 1)
	s.apply(0, slowToStop, "--wait=false")
	s.waitFor("Running", "get", "pods")
	first := s.kubectl("get", "pods", "-o", "name")
	s.apply(0, newWorkload("Job", "migrate", runs("true")+", restartPolicy: Never"), "--recreate", "--wait=false")
	assert.NotContains(t, s.kubectl("get", "pods", "-o", "name"), first)
}

func TestLogsAreMaskedAndRollbackRepairs(t *testing.T) {
	const password = "Kq7vXw2LpR9s"
	s := newScenario(t)
	s.kubectl("create", "secret", "generic", "db", "--from-literal=PASSWORD="+password)
	s.apply(0, newWorkload("Deployment", "web", runs("echo serving; "+forever)))
	leaks := runs("echo wrong login $PASSWORD | tee /dev/termination-log; exit 1", neverReady, "envFrom: [{secretRef: {name: db}}]")
	for _, out := range []string{
		s.apply(1, newWorkload("Deployment", "web", leaks), failFast), s.readStatus("Deployment"), s.tazuna(0, "logs", "--manifest", s.namespace),
	} {
		assert.Contains(t, out, "wrong login <hidden>")
		assert.NotContains(t, out, password)
	}
	s.tazuna(0, "rollback", "--manifest", s.namespace, "--yes")
	s.waitFor(`^pod/\S+\n$`, "get", "pods", "-o", "name")
	assert.Regexp(t, `^web-\S+/app: serving\n$`, s.tazuna(0, "logs", "--manifest", s.namespace))
}

func TestOneCommandRepairsAWrongPassword(t *testing.T) {
	s := newScenario(t)
	release := func(password string) string {
		server := runs(`[ "$PASSWORD" = right-word ] || exit 1; touch /tmp/up; `+forever, "envFrom: [{secretRef: {name: db}}]",
			"readinessProbe: {exec: {command: [cat, /tmp/up]}, periodSeconds: 1}")
		workload := strings.Replace(newWorkload("Deployment", "web", server), "metadata: {labels:", fmt.Sprintf("metadata: {annotations: {checksum/db: %x}, labels:", sha256.Sum256([]byte(password))), 1)
		return workload + "---\n{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {PASSWORD: " + password + "}}\n"
	}
	s.apply(0, release("right-word"))
	var pipeline sync.WaitGroup
	pipeline.Go(func() { assert.Contains(t, s.apply(130, release("wrong-word")), "interrupted by") })
	defer pipeline.Wait()
	s.waitFor("CrashLoopBackOff|Error", "get", "pods")
	start := time.Now()
	s.tazuna(0, "rollback", "--manifest", s.namespace, "--interrupt", "--restore-secrets", "--yes")
	t.Logf("the rollback took %s", time.Since(start))

	// A new Pod gets the restored password.
	s.kubectl("delete", "pods", "--all")
	s.kubectl("wait", "pods", "--all", "--for=condition=Ready", "--timeout=2m")
}
