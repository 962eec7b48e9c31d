package main

import (
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const (
	// idleBudget limits the memory of a controller with up to idleApplications, in MiB above the command version.
	idleBudget       = 235
	idleApplications = 1000
	// idleRequests is the number of additional requests, mostly for reopened watches. It doesn't
	// grow with the number of applications. One request per second and the searches for missing
	// objects are allowed separately.
	idleRequests = 20
	// driftInterval is the minimum time between two searches for missing objects. The default is
	// four minutes, which would be too long for a measurement.
	driftInterval = 10 * time.Second
	// benchKinds is the number of kinds in the package. Each search lists each of them in pages of
	// pageSize. After a full page the server may return an empty one.
	benchKinds = 2
	pageSize   = 500
	// lookRequests is the number of requests for discovery in each search: /version, /api and
	// /apis.
	lookRequests = 3
	// spread is the number of namespaces with applications.
	spread = 10
	// settled is the time before a controller counts as idle, since it writes statuses with a short
	// delay.
	settled = 10 * time.Second
	// readyLimit limits the wait until all applications are ready.
	readyLimit = 15 * time.Minute
)

// benchPackage is a small package. By default its Deployment has no Pods. Its hook fills the
// journal and the recorded runs, and writes 100 MB for one application.
var benchPackage = map[string]string{
	"hooks/talk.sh": `#!/bin/sh
[ "$1" != --config ] || exec echo '{"configVersion": "v1", "beforeHelm": 1}'
[ "$APPLICATION_NAME" != a-00050 ] || bytes=100000000
yes 'a line of output that has eighty characters, as many lines of real hooks have it' | head -c "${bytes:-16000}"
`,
	"package.yaml": "apiVersion: v1\ntype: Application\nname: small\nversion: v1.0.0\ndescriptions: {en: Small}\n",
	"openapi/settings.yaml": "type: object\nproperties:\n  text: {type: string, default: something}\n" +
		"  replicas: {type: integer, default: 0}\n",
	"openapi/values.yaml": "x-extend: {schema: settings.yaml}\ntype: object\n",
	"templates/config.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: 'd8a-{{ .Application.Instance.Name }}-config'}\n" +
		"data: {text: '{{ .Values.text }}'}\n",
	"templates/web.yaml": `{{- $name := .Application.Instance.Name }}
apiVersion: apps/v1
kind: Deployment
metadata: {name: 'd8a-{{ $name }}-web'}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: '{{ $name }}'}}
  template:
    metadata: {labels: {app: '{{ $name }}'}}
    spec: {containers: [{name: web, image: registry.example/web:1}]}
`,
}

// applications measures a controller with a growing number of applications: until all of them are
// ready, while nothing changes, and after a restart. The restart with one application shows the cost
// that doesn't depend on their number.
func (w *testbed) applications(t *table, sizes []int, during time.Duration) error {
	if err := w.repository(); err != nil {
		return err
	}
	relay, err := w.startRelay()
	if err != nil {
		return err
	}
	defer relay.stop()
	var restarts []restart
	from := 0
	for _, n := range append([]int{1}, sizes...) {
		if err := w.grow(t, relay, from, n, during); err != nil {
			return fmt.Errorf("%d applications: %w", n, err)
		}
		measured, err := w.restart(relay, n)
		if err != nil {
			return fmt.Errorf("restart with %d applications: %w", n, err)
		}
		restarts, from = append(restarts, measured), n
		t.add(newRestartRow(restarts, w.startMebibytes))
	}
	return nil
}

// grow starts a controller, adds applications, and measures it. The first application isn't measured.
func (w *testbed) grow(t *table, relay *relay, from, to int, during time.Duration) error {
	b, err := w.controller(relay.kubeconfig, driftInterval)
	if err != nil {
		return err
	}
	defer b.stop()
	if err := w.awaitRuns(b, from); err != nil {
		return err
	}
	if from == 0 {
		return steps(
			func() error { return w.all(kubectl("apply", "--server-side", "-f", w.path("repository.yaml"))) },
			func() error { return w.becomeReady(newTable(io.Discard), b, relay, from, to) },
		)
	}
	return steps(func() error { return w.becomeReady(t, b, relay, from, to) }, func() error { return w.rest(t, b, to, during) })
}

// repository writes the package, its repository and the namespaces of the applications.
func (w *testbed) repository() error {
	dir := w.path("small")
	for name, text := range benchPackage {
		path := filepath.Join(dir, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}
		if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
			return err
		}
	}
	var b strings.Builder
	fmt.Fprintf(&b, "apiVersion: deckhouse.io/v1alpha1\nkind: PackageRepository\nmetadata: {name: main}\nspec: {registry: {repo: %q}}\n", dir)
	for i := range spread {
		fmt.Fprintf(&b, "---\napiVersion: v1\nkind: Namespace\nmetadata: {name: apps-%d}\n", i)
	}
	return os.WriteFile(w.path("repository.yaml"), []byte(b.String()), 0o600)
}

// becomeReady creates applications and waits until all are ready.
func (w *testbed) becomeReady(t *table, b *background, relay *relay, from, to int) error {
	var text strings.Builder
	for i := from; i < to; i++ {
		fmt.Fprintf(&text, "---\napiVersion: deckhouse.io/v1alpha1\nkind: Application\nmetadata: {name: a-%05d, namespace: apps-%d}\n"+
			"spec: {packageName: small, packageVersion: v1.0.0, packageRepositoryName: main}\n", i, i%spread)
	}
	file := w.path(fmt.Sprintf("applications-%d.yaml", to))
	if err := os.WriteFile(file, []byte(text.String()), 0o600); err != nil {
		return err
	}
	before, err := b.outcome()
	if err != nil {
		return err
	}
	if _, err := w.cp("requests", "--reset"); err != nil {
		return err
	}
	began, read := time.Now(), relay.read.Load()
	if err := w.all(kubectl("create", "-f", file)); err != nil {
		return err
	}
	states := ""
	if err := b.until("all are ready", func() (bool, error) {
		out, err := w.run(kubectl("get", "applications", "-A", "-o", `jsonpath={range .items[*]}{.status.summary.state} {end}`))
		states = tally(strings.Fields(out.stdout))
		return states == fmt.Sprintf("%d Ready", to), err
	}); err != nil {
		return fmt.Errorf("%w; they are: %s", err, states)
	}
	cost, err := w.since(b, before, began)
	if err != nil {
		return err
	}
	r := newRow(fmt.Sprintf("%d applications, %d more until all are ready", to, to-from), cost.outcome)
	r.lines = append(r.lines, line{program: "it reads", instead: fmt.Sprintf("%d bytes per new application", (relay.read.Load()-read)/int64(to-from))})
	t.add(r)
	return nil
}

// rest measures an idle controller.
func (w *testbed) rest(t *table, b *background, n int, during time.Duration) error {
	time.Sleep(settled)
	before, err := b.outcome()
	if err != nil {
		return err
	}
	if _, err := w.cp("requests", "--reset"); err != nil {
		return err
	}
	began := time.Now()
	time.Sleep(during)
	if err := b.exited(); err != nil {
		return err
	}
	cost, err := w.since(b, before, began)
	if err != nil {
		return err
	}
	goroutines, err := b.metric("go_goroutines")
	if err != nil {
		return err
	}
	r := newRow(fmt.Sprintf("%d applications idle, %.0f goroutines", n, goroutines), cost.outcome)
	r.lines = append(r.lines, line{
		program: "its requests",
		instead: fmt.Sprintf("%.1f a second: %s", float64(cost.requests)/cost.seconds, orNone(tally(cost.kinds))),
	})
	r.memory(w.startMebibytes, idleBudget)
	r.note(cost.others == "", true, "only watches, leases, lists and discovery%s", cost.others)
	searches := int(during/driftInterval) + 1
	lists := searches * benchKinds * (n/pageSize + 1)
	listed := 0
	for _, kind := range cost.kinds {
		if strings.HasPrefix(kind, "list ") {
			listed++
		}
	}
	r.note(listed > 0, true, "missing objects are searched for")
	r.note(listed <= lists, true, "≤ %d lists for that (found %d)", lists, listed)
	r.requests(int(during.Seconds()) + idleRequests + lists + searches*lookRequests)
	t.add(r)
	return nil
}

// spent is the cost of a controller during some time.
type spent struct {
	outcome
	// kinds has the verb and resource of each request. others lists requests that an idle
	// controller shouldn't send.
	kinds  []string
	others string
}

// since returns the cost since before. The memory is the current value.
func (w *testbed) since(b *background, before outcome, began time.Time) (s spent, err error) {
	if s.outcome, err = b.outcome(); err != nil {
		return s, err
	}
	s.seconds, s.cpu = time.Since(began).Seconds(), s.cpu-before.cpu
	all, err := w.listRequests("--user-agent", "kubectl-tazuna/")
	if err != nil {
		return s, err
	}
	s.writes = 0
	var others []string
	for _, r := range all {
		s.kinds = append(s.kinds, r.String())
		if r.writes() {
			s.writes++
		}
		if !r.idle() {
			others = append(others, r.String())
		}
	}
	s.requests = len(s.kinds)
	if len(others) > 0 {
		s.others = " (" + tally(others) + ")"
	}
	return s, nil
}

// request is a request in the log of the control plane.
type request struct {
	Verb, Resource, Route string
	DryRun                bool
	// Time is its arrival, and Millis the time until its answer ended.
	Time   time.Time
	Millis float64
	// Bytes is the size of its answer.
	Bytes int
}

func (r request) String() string { return strings.TrimSpace(r.Verb + " " + r.Resource + r.Route) }

func (r request) writes() bool {
	return !r.DryRun && slices.Contains([]string{"create", "update", "patch", "delete", "deletecollection"}, r.Verb)
}

// idle reports whether a controller may send this request while nothing changes. A list belongs to
// a search for missing objects or to a new watch. Each search also reads the server's version and
// its kinds.
func (r request) idle() bool {
	switch {
	case r.Verb == "watch", r.Verb == "list":
		return true
	case r.Resource == "leases":
		return r.Verb == "get" || r.Verb == "update"
	}
	return r.Verb == "get" && slices.Contains([]string{"/version", "/api", "/apis"}, r.Route)
}

// until polls once per second until the condition is met or the controller has ended.
func (b *background) until(what string, so func() (bool, error)) error {
	for began := time.Now(); time.Since(began) < readyLimit; time.Sleep(time.Second) {
		if err := b.exited(); err != nil {
			return err
		}
		if is, err := so(); is || err != nil {
			return err
		}
	}
	return fmt.Errorf("timed out after %v waiting until %s", readyLimit, what)
}

// tally counts equal words, such as "3 get leases, 1 watch pods".
func tally(words []string) string {
	counts := map[string]int{}
	for _, word := range words {
		counts[word]++
	}
	parts := make([]string, 0, len(counts))
	for _, word := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprintf("%d %s", counts[word], word))
	}
	return strings.Join(parts, ", ")
}

func orNone(text string) string {
	if text == "" {
		return "none"
	}
	return text
}
