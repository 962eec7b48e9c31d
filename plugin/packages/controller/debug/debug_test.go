package debug

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/schedule"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/live"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

const secret = "hunter2-hunter2"

// shop is a Provider with one application and a secret in every possible place.
type shop struct{ renderErr error }

func (shop) Names() []string { return []string{"demo.shop", "prod.shop", "demo.blog"} }

func (shop) Instance(name string) (report.Instance, bool) {
	return report.Instance{
		Name: "shop", Namespace: "demo", Running: true,
		Definition: report.Definition{Name: "store", Version: "v1.4.0"},
		Repository: report.Repository{Name: "main", Repository: "registry.example.com/packages", DockerConfig: secret, Login: "me", Password: secret},
		Values:     map[string]any{"replicas": json.Number("9007199254740993"), "password": secret, "url": "https://u:" + secret + "@h"},
		Status: report.InstanceStatus{
			Version: "v1.4.0", Settings: map[string]any{"password": secret},
			Conditions: []report.Condition{{Type: "ManifestsApplied", Status: "False", Message: "refused: " + secret}},
		},
		Hooks: []string{"hooks/sub/dir/h:batch/state:0"},
	}, name == "demo.shop"
}

func (shop) FindExcluded(context.Context, string, string, string) *report.Excluded {
	return &report.Excluded{Error: secret, Objects: []report.ExcludedObject{{Object: secret, Selectors: []string{secret}}}}
}

func (shop) Snapshots(string) map[string]map[string]live.State {
	return map[string]map[string]live.State{
		"hooks/sub/dir/h:batch/state:0": {
			"credentials": {Kind: "Secret", Snapshot: []live.Shown{{
				Object:       map[string]any{"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": "s"}, "data": map[string]any{"p": "aHVudGVyMi1odW50ZXIy"}},
				FilterResult: map[string]any{"p": "something of the Secret", "n": int64(4)},
			}}},
			"empty": {Snapshot: []live.Shown{}, SnapshotDetails: report.SnapshotDetails{Filter: secret, NullResults: []string{secret}}},
			"maps":  {Kind: "ConfigMap", Snapshot: []live.Shown{{FilterResult: "plain " + secret}}},
		},
		"hooks/nightly": nil,
	}
}

func (s shop) Render(context.Context, string) (*render.Result, error) {
	return &render.Result{Objects: []object.Object{
		{Body: map[string]any{"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": "s"}, "stringData": map[string]any{"p": "other-secret"}}},
		{Body: map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "c"}, "data": map[string]any{"dsn": "db://" + secret}}},
		{Body: map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "d"}, "data": map[string]any{"copy": "looked-up-9"}}},
	}}, s.renderErr
}

func (s shop) Diff(_ context.Context, _ string, w Wanted) (Comparison, error) {
	c := Comparison{
		Plan:           plan.NewReview(&plan.Plan{Remarks: plan.Findings{{Message: "version " + w.Version}, {Message: "a note with " + secret}}, OrderErr: errors.New("no order, because of other-secret")}),
		SecretSettings: []any{w.Settings, "other-secret"},
	}
	return c, s.renderErr
}

func (shop) Journal() *journal.Journal {
	j := journal.New(journal.Limits{})
	log := slog.New(j.Handler(slog.DiscardHandler))
	log.Warn("release", "application", "demo.shop", "why", "refused: "+secret)
	log.Info(HookOutput, "application", "demo.shop", "hook", "hooks/a.sh", "stream", "stderr", "line", "said "+secret)
	log.Info("removal", "application", "demo.gone")
	return j
}

func (shop) Hide(string) Hide {
	return Hide{
		Values: func(v map[string]any) map[string]any {
			copied := map[string]any{}
			for key, value := range v {
				if key == "password" {
					value = "<value not shown>"
				}
				copied[key] = value
			}
			return copied
		},
		Secrets: []map[string]any{mask.AsSecret(secret, "looked-up-9")},
	}
}

func (shop) Queues(name string) queue.Dump {
	all := queue.Dump{Queues: map[string]queue.QueueDump{}}
	if name == "" || name == "demo.shop" {
		all.Queues["demo.shop"] = queue.QueueDump{Length: 1, Tasks: []queue.TaskDump{
			{Index: 1, Name: "Purge", Enqueued: "3m12s", NextRetry: "48s", Error: "delete configmaps: " + secret},
		}}
		all.Queues["demo.shop/main"] = queue.QueueDump{Tasks: []queue.TaskDump{}}
	}
	return all
}

func (shop) Scheduler() schedule.Dump {
	return schedule.Dump{Nodes: map[string]schedule.NodeDump{
		"demo.shop": {Version: "v1.4.0", Order: 999, EffectiveOrder: 999, State: schedule.Idle, Decision: schedule.Decision{Kind: schedule.Forbid, Reason: "DependencyNotEnabled", Message: "dependency 'ingress' not enabled"}},
		"ingress":   {Version: "v1.2.0", Decision: schedule.Decision{Kind: schedule.Enable}},
	}}
}

const noController = "the controller doesn't run"

func makeSocketDir(t *testing.T) string {
	t.Helper()
	fixture.SkipOnWindows(t, noController)
	return fixture.SocketDir(t)
}

// serve runs the debug socket of a controller until the end of the test.
func serve(t *testing.T, p Provider) string {
	t.Helper()
	path := filepath.Join(makeSocketDir(t), "run", "uid.sock")
	ended := startServing(t.Context(), t, path, p)
	t.Cleanup(func() {
		assert.NoError(t, <-ended)
		_, err := os.Lstat(path)
		assert.ErrorIs(t, err, fs.ErrNotExist, "the socket is deleted")
	})
	return path
}

// startServing returns once the socket answers. The channel gets the result of Serve.
func startServing(ctx context.Context, t *testing.T, path string, p Provider) <-chan error {
	t.Helper()
	ready := make(chan struct{})
	ended := make(chan error, 1)
	go func() { ended <- Serve(ctx, path, p, func() { close(ready) }) }()
	select {
	case <-ready:
	case err := <-ended:
		t.Fatalf("the socket has ended before it answered: %v", err)
	}
	return ended
}

func TestAllQueriesReturnMaskedResults(t *testing.T) {
	path := serve(t, shop{})
	info, err := os.Stat(path)
	require.NoError(t, err)
	assert.Equal(t, fs.FileMode(0o600), info.Mode().Perm())
	info, err = os.Stat(filepath.Dir(path))
	require.NoError(t, err)
	assert.Equal(t, fs.FileMode(0o700), info.Mode().Perm())

	ctx, c := t.Context(), Client{Transport: Socket{Path: path}}
	one, err := c.Instance(ctx, "demo.shop")
	require.NoError(t, err)
	assert.Equal(t, json.Number("9007199254740993"), one.Values["replicas"], "large numbers keep their digits")
	assert.Equal(t, "v1.4.0", one.Definition.Version)
	all, err := c.Instances(ctx)
	require.NoError(t, err)
	assert.Len(t, all.Apps, 1)
	snapshots, err := c.Snapshots(ctx, "demo.shop")
	require.NoError(t, err)
	// A hook in a subdirectory has snapshots too.
	assert.Len(t, (*snapshots)["hooks/sub/dir/h:batch/state:0"], 3)
	assert.Contains(t, *snapshots, "hooks/nightly")
	queues, err := c.Queues(ctx, "demo.shop")
	require.NoError(t, err)
	assert.Equal(t, "Purge", queues.Queues["demo.shop"].Tasks[0].Name)
	graph, err := c.Scheduler(ctx)
	require.NoError(t, err)
	assert.Len(t, graph.Nodes, 2)
	node, err := c.Node(ctx, "demo.shop")
	require.NoError(t, err)
	assert.Equal(t, "dependency 'ingress' not enabled", node.Decision.Message)
	text, err := c.Render(ctx, "demo.shop")
	require.NoError(t, err)
	assert.Contains(t, text, "kind: ConfigMap")

	for _, path := range []string{
		"packages/dump", "packages/dump?name=demo.shop", "packages/render/demo.shop", "packages/snapshots/demo.shop",
		"queues/dump", "scheduler/dump", "requirements/dump",
	} {
		for _, format := range []string{"json", "yaml"} {
			answer := get(t, path, format, "")
			for _, hidden := range []string{secret, "aHVudGVyMi1odW50ZXIy", "other-secret", "looked-up-9", "something of the Secret"} {
				assert.NotContains(t, answer, hidden, path)
			}
		}
	}
	c.Masker.Show = true
	one, err = c.Instance(ctx, "demo.shop")
	require.NoError(t, err)
	assert.Equal(t, secret, one.Repository.Password)
	assert.Equal(t, secret, one.Values["password"])
	text, err = c.Render(ctx, "demo.shop")
	require.NoError(t, err)
	assert.Contains(t, text, "other-secret")
}

// get returns the answer of a handler as text.
func get(t *testing.T, path, format, more string) string {
	t.Helper()
	mark := "?"
	if strings.Contains(path, "?") {
		mark = "&"
	}
	w := httptest.NewRecorder()
	Handler(shop{}).ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, Prefix+path+mark+"output="+format+more, http.NoBody))
	require.Equal(t, http.StatusOK, w.Code, w.Body.String())
	return w.Body.String()
}

func TestResponsesMatchDeckhouseFormat(t *testing.T) {
	assert.Equal(t, `queues:
  demo.shop:
    length: 1
    tasks:
    - enqueued: 3m12s
      error: 'delete configmaps: <value not shown>'
      index: 1
      name: Purge
      next_retry: 48s
  demo.shop/main:
    length: 0
    tasks: []
`, strings.ReplaceAll(get(t, "queues/dump?name=demo.shop", "yaml", ""), mask.Scrub(secret, mask.AsSecret([]any{secret})), "<value not shown>"))
	assert.JSONEq(t, `{"requirements":{"demo.shop":{"kind":"forbid","reason":"DependencyNotEnabled","message":"dependency 'ingress' not enabled"}}}`,
		get(t, "requirements/dump", "json", ""))
}

// Server and client use different types. A field that only one of them has would be lost.
func TestClientDecodesAllServerFields(t *testing.T) {
	same := func(sent, read any) {
		data, err := json.Marshal(sent)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(data, read))
		again, err := json.Marshal(read)
		require.NoError(t, err)
		assert.JSONEq(t, string(data), string(again))
	}
	same(shop{}.Queues(""), &report.Queues{})
	same(shop{}.Snapshots(""), &report.Snapshots{})
	same(schedule.Dump{Nodes: map[string]schedule.NodeDump{"demo.shop": {
		Version: "v1", Order: 1, EffectiveOrder: 2, State: schedule.Idle, ScheduleReason: "r",
		Decision:      schedule.Decision{Kind: schedule.Forbid, Reason: "r", Message: "m"},
		Dependencies:  map[string]schedule.DependencyDump{"ingress": {Constraint: ">= 1", Optional: true}},
		Subscriptions: []string{"ingress"}, Subscribers: []string{},
	}}}, &report.Scheduler{})
}

func TestErrorsAreOneClearMessage(t *testing.T) {
	for _, c := range []struct {
		path   string
		p      Provider
		status int
		want   string
	}{
		{"packages/dump?name=demo.shpo", shop{}, 404, `application "demo.shpo" not found; known applications include demo.shop, demo.blog`},
		{"packages/dump?name=test.shop", shop{}, 404, "demo.shop, prod.shop"},
		{"packages/snapshots/nothing", shop{}, 404, "package not found"},
		{"queues/dump?name=nothing", shop{}, 404, "not found"},
		{"scheduler/dump?name=nothing", shop{}, 404, "not found"},
		{"packages/render/demo.shop", shop{render.ErrNoChart}, 400, "package has no Helm chart"},
		{"packages/render/demo.shop", shop{ErrNotLoaded}, 409, "not loaded"},
		{"packages/render/demo.shop", shop{fmt.Errorf("template: %s", secret)}, 500, "render failed: template: "},
		{"packages/dump?output=xml", shop{}, 400, "unknown output 'xml', want json or yaml"},
	} {
		w := httptest.NewRecorder()
		Handler(c.p).ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, Prefix+c.path, http.NoBody))
		assert.Equal(t, c.status, w.Code, c.path)
		assert.Contains(t, w.Body.String(), c.want)
		assert.NotContains(t, w.Body.String(), secret)
	}
}

func TestClientReportsMissingController(t *testing.T) {
	dir := makeSocketDir(t)
	require.NoError(t, os.Chmod(dir, 0o700))
	path := filepath.Join(dir, "uid.sock")
	c := Client{Transport: Socket{Path: path}}
	_, err := c.Instances(t.Context())
	var none *NoControllerError
	require.ErrorAs(t, err, &none)
	require.ErrorContains(t, err, "no controller for this cluster is running on this machine")
	require.ErrorContains(t, err, "packages controller")

	stale(t, path)
	_, err = c.Instances(t.Context())
	require.ErrorAs(t, err, &none)
	require.ErrorContains(t, err, "stale socket")
}

// stale creates a socket on which no process answers.
func stale(t *testing.T, path string) {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "unix", path)
	require.NoError(t, err)
	l.(*net.UnixListener).SetUnlinkOnClose(false)
	require.NoError(t, l.Close())
}

func TestListenReplacesOnlyStaleSockets(t *testing.T) {
	dir := makeSocketDir(t)
	require.NoError(t, os.Chmod(dir, 0o700))
	path := filepath.Join(dir, "uid.sock")
	stale(t, path)
	l, err := listen(t.Context(), path)
	require.NoError(t, err, "a stale socket is replaced")
	_, err = listen(t.Context(), path)
	require.ErrorContains(t, err, "another controller")
	require.NoError(t, l.Close())

	require.NoError(t, os.WriteFile(path, nil, 0o600))
	_, err = listen(t.Context(), path)
	require.ErrorContains(t, err, "exists and is not a socket")

	require.NoError(t, os.Remove(path))
	require.NoError(t, os.Chmod(dir, 0o777))
	_, err = listen(t.Context(), path)
	require.ErrorContains(t, err, "no other user can write to")
}

func TestPermissionDeniedIsExplained(t *testing.T) {
	err := Socket{Path: "/x"}.explain(fmt.Errorf("dial: %w", fs.ErrPermission))
	require.ErrorContains(t, err, "permission denied")
	require.NotErrorAs(t, err, new(*NoControllerError))
}

func TestServeCleansUpOnExit(t *testing.T) {
	before := runtime.NumGoroutine()
	path := filepath.Join(makeSocketDir(t), "run", "uid.sock")
	for range 5 {
		ctx, cancel := context.WithCancel(t.Context())
		ended := startServing(ctx, t, path, shop{})
		_, err := Client{Transport: Socket{Path: path}}.Instances(ctx)
		require.NoError(t, err)
		cancel()
		require.NoError(t, <-ended)
	}
	require.Eventually(t, func() bool { return runtime.NumGoroutine() <= before+2 }, time.Minute, 10*time.Millisecond)
}

func TestSocketPath(t *testing.T) {
	fixture.SkipOnWindows(t, noController)
	const uid = "c941420f-ac33-46c3-84ff-2fac3bf3bb1d"
	long := "/" + strings.Repeat("x", 59)
	own := fmt.Sprintf("/kubectl-tazuna-%d", os.Getuid())
	for _, test := range []struct{ runtimeDir, tempDir, want string }{
		{"/run/user/7", "/var/tmp", "/run/user/7/kubectl-tazuna"},
		{"", "/var/tmp", "/var/tmp" + own},
		{long, "/var/tmp", "/var/tmp" + own},
		{"", long, "/tmp" + own},
	} {
		t.Setenv("TMPDIR", test.tempDir)
		getenv := func(string) string { return test.runtimeDir }
		assert.Equal(t, test.want+"/"+uid+".sock", SocketPath(getenv, uid))
		dev := DevSockets{Getenv: getenv, Server: long}.Path(long)
		assert.Equal(t, test.want, filepath.Dir(dev))
		assert.Less(t, len(dev), 104)
	}
}

func TestDefinitionOf(t *testing.T) {
	d, findings := bundle.ParseDefinition([]byte(`apiVersion: v1
type: Application
name: store
version: v1.4.0
stage: Preview
descriptions: {en: A store}
requirements:
  kubernetes: {constraint: ">= 1.29"}
  modules:
    mandatory: [{name: ingress, constraint: ">= 1.2.0"}, {name: dns}]
    anyOf: [{name: storage, modules: [{name: ceph}]}]
`), "package.yaml")
	require.NoError(t, bundle.AsError(findings))
	data, err := json.Marshal(DescribeDefinition(d))
	require.NoError(t, err)
	assert.JSONEq(t, `{"name":"store","version":"v1.4.0","stage":"Preview","requirements":{"kubernetes":">= 1.29","modules":
		{"mandatory":{"ingress":">= 1.2.0","dns":null},"anyOf":[{"name":"storage","members":{"ceph":null}}]}}}`, string(data))
}

func (shop) Platform(context.Context) (map[string]any, error) {
	return map[string]any{"proxy": map[string]any{"password": "hunter2"}}, nil
}

func (shop) Runs(string, int) ([]report.RecordedRun, error) { return nil, nil }

// unmarkedShop renders the setting adminPassword into a new Pod. No schema marks it.
type unmarkedShop struct{ shop }

func (unmarkedShop) Diff(_ context.Context, _ string, w Wanted) (Comparison, error) {
	container := map[string]any{"image": "r/webstore:1", "args": []any{w.Settings["adminPassword"], w.Settings["authMode"]}}
	pod := object.Object{Body: map[string]any{"apiVersion": "v1", "kind": "Pod", "spec": map[string]any{"containers": []any{container}}}}
	created := &plan.Object{Ref: pod.Ref(), Op: plan.OpCreate, Desired: pod, Diff: plan.Diff{After: pod.Body}}
	return Comparison{Plan: plan.NewReview(&plan.Plan{Objects: []*plan.Object{created}})}, nil
}

func TestDiffMasksNewSettingsWithSecretNames(t *testing.T) {
	wanted := Wanted{Settings: map[string]any{"adminPassword": "open-sesame", "dbPassword": "webstore", "authMode": "oidc"}}
	for _, showsSecrets := range []bool{false, true} {
		c := Client{Transport: Local{Handler: Handler(unmarkedShop{})}, Masker: mask.Masker{Show: showsSecrets}}
		changes, err := c.Diff(t.Context(), "demo.shop", wanted, false)
		require.NoError(t, err)
		text := report.ValueText(changes)
		assert.Equal(t, showsSecrets, strings.Contains(text, "open-sesame"), text)
		assert.Contains(t, text, "oidc")
		assert.Contains(t, text, "r/webstore:1")
	}
}
