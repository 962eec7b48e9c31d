package node

import (
	"net/url"
	"path"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"oras.land/oras-go/v2/registry/remote/auth"
)

const servesHTTP = "readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 2}"

// newService returns a Service for the Pods of a workload with this name.
func newService(name string) string {
	return "---\n{apiVersion: v1, kind: Service, metadata: {name: " + name + "}, spec: {selector: {app: " + name + "}, ports: [{port: 8080}]}}\n"
}

// newClient returns a Deployment that crashes until a path of the Service db exists.
func newClient(file string) string {
	script := "timeout 3 wget -q -O /dev/null http://$DB_SERVICE_HOST:8080/" + file + " || exit 1; exec httpd -f -p 8080"
	return newWorkload("Deployment", "web", runs(script, servesHTTP))
}

func (s *scenario) countRestarts(app string) int {
	count, err := strconv.Atoi(s.kubectl("get", "pods", "-l", "app="+app, "-o", "jsonpath={..restartCount}"))
	require.NoError(s, err)
	return count
}

func TestFailFastWaitsForASlowDatabase(t *testing.T) {
	s := newScenario(t)
	s.apply(0, newService("db"))
	db := newWorkload("StatefulSet", "db", runs("sleep 90; echo ok >/tmp/up; exec httpd -f -p 8080 -h /tmp", servesHTTP))
	s.apply(0, newService("db")+db+newClient("up"), "--atomic", failFast)
	assert.GreaterOrEqual(t, s.countRestarts("web"), 4)
}

func TestFailFastWaitsForAMigration(t *testing.T) {
	s := newScenario(t)
	// The database has the new schema after a request for /cgi-bin/migrate.
	const server = `mkdir /tmp/cgi-bin; printf '#!/bin/sh\necho ok >/tmp/schema; printf "Status: 200\r\n\r\n"' >/tmp/cgi-bin/migrate; ` +
		"chmod +x /tmp/cgi-bin/migrate; exec httpd -f -p 8080 -h /tmp"
	db := newService("db") + newWorkload("Deployment", "db", runs(server, servesHTTP))
	s.apply(0, db)
	migration := newWorkload("Job", "migrate", runs("sleep 90; wget -q -O - http://$DB_SERVICE_HOST:8080/cgi-bin/migrate")+", restartPolicy: Never")
	s.apply(0, db+migration+newClient("schema"), "--atomic", failFast)
	assert.GreaterOrEqual(t, s.countRestarts("web"), 4)
	assert.Equal(t, "1", s.kubectl("get", "job/migrate", "-o", "jsonpath={.status.succeeded}"))
}

func TestFailFastWaitsForARegistry(t *testing.T) {
	s := newScenario(t)
	s.pushLate(40*time.Second, func(objects string) { s.apply(0, objects, "--atomic", failFast) })
}

// pushLate applies a Deployment whose image arrives later. The kubelet treats every failed pull alike, so that stands for
// a stopped registry too.
func (s *scenario) pushLate(delay time.Duration, apply func(objects string)) {
	registry, err := url.Parse(s.variable("TAZUNA_NODE_REGISTRY"))
	require.NoError(s, err)
	login := auth.Credential{Username: registry.User.Username()}
	login.Password, _ = registry.User.Password()
	pod := runs(forever)
	if login.Username != "" {
		s.kubectl("create", "secret", "docker-registry", "pull", "--docker-server="+registry.Host,
			"--docker-username="+login.Username, "--docker-password="+login.Password)
		pod += ", imagePullSecrets: [{name: pull}]"
	}
	repository := path.Join(registry.Host, registry.Path, s.namespace)
	digest := s.copyBusyBox(repository+"/early", login, registry.Scheme == "http")
	pod = strings.Replace(pod, "IMAGE", strconv.Quote(repository+"/late@"+digest)+", imagePullPolicy: Always", 1)

	var release sync.WaitGroup
	release.Go(func() { apply(newWorkload("Deployment", "web", pod)) })
	defer release.Wait()
	s.waitFor("ImagePull", "get", "pods")
	time.Sleep(delay)
	s.copyBusyBox(repository+"/late", login, registry.Scheme == "http")
}

// The kubelet's fourth restart follows 70 seconds after the first crash.
func TestFailFastEndsAPlainCrashBeforeItsFourthRestart(t *testing.T) {
	s := newScenario(t)
	healthy := newWorkload("Deployment", "cache", runs(forever))
	start := time.Now()
	out := s.apply(1, healthy+newWorkload("Deployment", "web", runs("exit 1", neverReady)), "--atomic", failFast)
	t.Logf("the run took %s", time.Since(start))
	assert.Contains(t, out, "its new Pods keep crashing")
	starts := s.kubectl("get", "events", "--field-selector=reason=Started", "-o", `jsonpath={range .items[*]}{.involvedObject.name} {.count}{"\n"}{end}`)
	assert.Regexp(t, `(?m)^web-\S+ 4$`, starts)
}
