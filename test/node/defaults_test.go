package node

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// applyPlainly uses no flag that changes the wait.
func (s *scenario) applyPlainly(wantCode int, objects string) (output string, took time.Duration) {
	start := time.Now()
	output = s.tazuna(wantCode, s.listPlainArguments(objects)...)
	s.Logf("the run took %s", time.Since(start))
	return output, time.Since(start)
}

func TestMissingTagEndsTheRun(t *testing.T) {
	out, took := newScenario(t).applyPlainly(1, newWorkload("Deployment", "web", strings.Replace(runs(forever), "IMAGE", "MISSING", 1)))
	assert.Contains(t, out, "can't pull an image (for 3m20s)")
	assert.GreaterOrEqual(t, took, 200*time.Second)
}

func TestImageMayComeLate(t *testing.T) {
	s := newScenario(t)
	s.pushLate(100*time.Second, func(objects string) { s.applyPlainly(0, objects) })
}

func TestDatabaseOutsideTheRunMayComeLate(t *testing.T) {
	s := newScenario(t)
	db := newWorkload("Deployment", "db", runs("sleep 100; echo ok >/tmp/up; exec httpd -f -p 8080 -h /tmp", servesHTTP))
	_, code := s.run(s.withImages(newService("db")+db), "kubectl", "apply", "-n", s.namespace, "-f", "-")
	assert.Zero(t, code)
	s.applyPlainly(0, newClient("up"))
	assert.GreaterOrEqual(t, s.countRestarts("web"), 3)
}

func TestEarlyCrashWithoutAProbeFailsTheRun(t *testing.T) {
	s := newScenario(t)
	s.applyPlainly(0, newWorkload("Deployment", "web", runs(forever)))
	out, _ := s.applyPlainly(1, newWorkload("Deployment", "web", runs("sleep 5; exit 1")))
	assert.Contains(t, out, "readiness probe or minReadySeconds")
}

func TestEarlyExitWithZeroPasses(t *testing.T) {
	newScenario(t).applyPlainly(0, newWorkload("Deployment", "web", runs("sleep 5")))
}
