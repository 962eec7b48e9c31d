package release

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"helm.sh/helm/v4/pkg/release/common"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestDecide(t *testing.T) {
	deployed := &Revision{Number: 3, Status: common.StatusDeployed, Checksum: "a"}
	resting := &Revision{Number: 3, Status: common.StatusDeployed, Checksum: "a", Maintenance: true}
	failed := &Revision{Number: 3, Status: common.StatusFailed, Checksum: "a", Maintenance: true}
	missing := []object.Ref{{Kind: "Secret", Namespace: "x", Name: "s"}}
	for name, test := range map[string]struct {
		last        *Revision
		checksum    string
		maintenance bool
		missing     []object.Ref
		upgrade     bool
		why         string
	}{
		"first":                              {nil, "a", false, nil, true, "first installation"},
		"first installation, in maintenance": {nil, "a", true, nil, true, "first installation"},
		"same":                               {deployed, "a", false, nil, false, "the release is up to date"},
		"changed":                            {deployed, "b", false, nil, true, "the rendered objects have changed"},
		"without checksum":                   {&Revision{Status: common.StatusDeployed}, "", false, nil, true, "the rendered objects have changed"},
		"missing":                            {deployed, "a", false, missing, true, "missing in the cluster: Secret x/s"},
		"failed":                             {failed, "a", false, nil, true, "the last revision, 3, is failed"},
		"failed in maintenance":              {failed, "a", true, nil, true, "the last revision, 3, is failed"},
		"into maintenance":                   {deployed, "b", true, nil, true, "the rendered objects have changed"},
		"in maintenance":                     {resting, "b", true, missing, false, "the application is in maintenance"},
		"out of maintenance":                 {resting, "b", false, nil, true, "the rendered objects have changed"},
		"pending":                            {&Revision{Number: 1, Status: common.StatusPendingInstall}, "a", false, nil, true, "the last revision, 1, is pending-install"},
	} {
		got := Decide(test.last, test.checksum == "a", test.maintenance).Looked(test.missing)
		assert.Equal(t, test.upgrade, got.Upgrade, name)
		assert.Equal(t, test.why, got.Why, name)
	}
}

// TestDefaults: the defaults are those of Deckhouse.
func TestDefaults(t *testing.T) {
	s := &Service{}
	assert.Equal(t, 30*time.Minute, s.limit())
	assert.Equal(t, 10, DefaultHistory)
	for text, want := range map[string]time.Duration{"45m": 45 * time.Minute, "0": DefaultLimit, "-1s": DefaultLimit, "soon": DefaultLimit, "": DefaultLimit, "30": DefaultLimit} {
		assert.Equal(t, want, ParseLimit(text), "%q", text)
	}
}

func TestTimeoutNamesFive(t *testing.T) {
	var result apply.Result
	for i := range 7 {
		o := apply.ObjectResult{Ref: object.Ref{Kind: "Job", Name: fmt.Sprint(i)}, Outcome: apply.OutcomeSkipped}
		if i == 6 {
			o.Outcome, o.Reason = apply.OutcomeFailed, "not ready"
		}
		result.Objects = append(result.Objects, o)
	}
	err := &TimeoutError{Release: "x.shop", Limit: 30 * time.Minute, Waiting: waitedFor(result)}
	assert.Equal(t, "install release 'x.shop': apply timed out after 30m0s, waiting for Job 6, Job 0, Job 1, Job 2, Job 3, …\n  Job 6: not ready", err.Error())
}

func TestRecordRoundTrip(t *testing.T) {
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	r := &Revision{
		Namespace: "x", Name: "x.shop", Number: 4, Status: common.StatusDeployed, Description: "d", Package: "store", Version: "v1.0.0",
		Checksum: "abc", Maintenance: true, First: at, Last: at, rendering: rendering{Mode: firstInstall()},
		Objects: load(t, configMap("a", "")+"---\n{apiVersion: v1, kind: Secret, metadata: {name: s}, data: {a: MQ==}}"),
		Hooks: []helm.Hook{{
			Object: load(t, configMap("h", "helm.sh/hook: pre-install"))[0], Events: []helm.Event{helm.PreInstall, helm.PostUpgrade},
			Weight: -3, DeletePolicies: []helm.DeletePolicy{helm.OnSuccess},
		}},
	}
	body, err := encode(r, 1)
	require.NoError(t, err)
	secret := &unstructured.Unstructured{Object: body}
	got := outlineOf(secret)
	require.NoError(t, decode(secret, got))
	assert.Equal(t, r.Objects[1].Body, got.Objects[1].Body)
	assert.Equal(t, r.Hooks[0].Object.Body, got.Hooks[0].Object.Body)
	assert.Equal(t, r.Hooks[0].Events, got.Hooks[0].Events)
	assert.Equal(t, r.Hooks[0].DeletePolicies, got.Hooks[0].DeletePolicies)
	got.Objects, got.Hooks, got.stored, got.loaded = r.Objects, r.Hooks, nil, false
	assert.Equal(t, r, got)

	for _, data := range []string{"", "!", "YQ==", "YWJj"} {
		body["data"] = map[string]any{"release": data}
		assert.ErrorContains(t, decode(secret, got), "read Secret x/sh.helm.release.v1.x.shop.v4: wanted a Helm release", data)
	}
}

// TestStatusChangeKeepsOtherData: all other data of a record by another tool stays unchanged.
func TestStatusChangeKeepsOtherData(t *testing.T) {
	data, err := helm.Encode(map[string]any{
		"name": "a", "version": 1, "config": map[string]any{"n": json.Number("9007199254740993")}, "info": map[string]any{"status": "deployed", "notes": "x"},
		"chart": map[string]any{"templates": []any{"t"}},
	})
	require.NoError(t, err)
	secret := &unstructured.Unstructured{Object: map[string]any{
		"metadata": map[string]any{"name": "s", "resourceVersion": "5", "labels": map[string]any{"status": "deployed", "own": "x"}},
		"data":     map[string]any{"release": data},
	}}
	got, err := setStatus(secret, common.StatusSuperseded, "d", 7)
	require.NoError(t, err)
	assert.Equal(t, map[string]string{"status": "superseded", "own": "x", "modifiedAt": "7"}, got.GetLabels())
	assert.Equal(t, "5", got.GetResourceVersion())
	stored := map[string]any{}
	require.NoError(t, helm.Decode(got.Object, &stored, helm.MaxReleaseBytes))
	assert.Equal(t, map[string]any{
		"name": "a", "version": json.Number("1"), "config": map[string]any{"n": json.Number("9007199254740993")},
		"info": map[string]any{"status": "superseded", "notes": "x", "description": "d"}, "chart": map[string]any{"templates": []any{"t"}},
	}, stored)
}

func TestSecretNames(t *testing.T) {
	name, number, ok := parseSecretName("sh.helm.release.v1.demo.shop.v12")
	assert.Equal(t, "demo.shop 12 true", fmt.Sprint(name, " ", number, " ", ok))
	for _, other := range []string{"x", "sh.helm.release.v1.", "sh.helm.release.v1.a.vb", "sh.helm.release.v1.v3"} {
		_, _, ok = parseSecretName(other)
		assert.False(t, ok, other)
	}
	long := strings.Repeat("n", 63) + ".shop"
	assert.LessOrEqual(t, len(nameLabelOf(long)), 63)
	assert.NotEqual(t, nameLabelOf(long), nameLabelOf(strings.Repeat("n", 63)+".shoe"))
	assert.Equal(t, "demo.shop", nameLabelOf("demo.shop"))
}

// TestChecksum: the checksum changes with any change of the rendered objects and with
// nothing else.
func TestChecksum(t *testing.T) {
	base := Request{Objects: load(t, configMap("a", "")), Hooks: []helm.Hook{{Object: load(t, configMap("h", ""))[0], Events: []helm.Event{helm.PreInstall}}}}
	sum := func(change func(*Request)) string {
		r := base
		r.Objects, r.Hooks = append([]object.Object{}, base.Objects...), append([]helm.Hook{}, base.Hooks...)
		change(&r)
		got, err := r.Checksum()
		require.NoError(t, err)
		require.LessOrEqual(t, len(got), 63, "the checksum is a valid label value")
		return got
	}
	same := sum(func(*Request) {})
	assert.Equal(t, same, sum(func(r *Request) { r.Version = "v2" }), "the version alone doesn't change any object")
	assert.NotEqual(t, same, sum(func(r *Request) { r.Objects = load(t, configMap("a", "other: word")) }))
	assert.NotEqual(t, same, sum(func(r *Request) { r.Hooks[0].Weight = 1 }))
	assert.NotEqual(t, same, sum(func(r *Request) { r.Hooks = nil }))
}

// ordered returns a plan that has only an order.
func ordered(t *testing.T, text string) (stageOrder, *plan.Plan) {
	t.Helper()
	p, rules := &plan.Plan{}, map[object.Ref]nelm.Rules{}
	for _, o := range load(t, text) {
		r, err := nelm.Read(o)
		require.NoError(t, err)
		rules[o.Ref()] = r
		p.Objects = append(p.Objects, &plan.Object{Ref: o.Ref(), Key: state.KeyOf("m", o), Desired: o, Op: plan.OpCreate})
	}
	got, err := orderStage(p, rules, false)
	require.NoError(t, err)
	return got, p
}

func sequence(o stageOrder, p *plan.Plan) string {
	var out []string
	for _, i := range o.sorted(p.Objects) {
		out = append(out, p.Objects[i].Ref.Name)
	}
	return strings.Join(out, " ")
}

func TestOrder(t *testing.T) {
	for name, test := range map[string]struct{ text, want, warning string }{
		"in the order of the templates": {configMap("a", "") + configMap("b", ""), "a b", ""},
		"weights":                       {configMap("a", "werf.io/weight: '1'") + configMap("b", "") + configMap("c", "werf.io/weight: '-1'"), "c b a", ""},
		"dependency":                    {configMap("a", "werf.io/deploy-dependency-x: 'state=present,name=b'") + configMap("b", ""), "b a", ""},
		"circle":                        {configMap("a", "werf.io/deploy-dependency-x: 'state=ready,name=b'") + configMap("b", "werf.io/deploy-dependency-x: 'state=ready,name=a'"), "a b", "are ignored: dependency cycle"},
		"dependencies override weights": {configMap("a", "werf.io/deploy-dependency-x: 'state=ready,name=b'") + configMap("b", "werf.io/weight: '1'"), "b a", ""},
		"dependencies override the order of kinds": {
			configMap("a", "werf.io/deploy-dependency-x: 'state=ready,kind=Deployment'") + deployment("d", ""), "d a", "",
		},
	} {
		got, p := ordered(t, test.text)
		assert.Equal(t, test.want, sequence(got, p), name)
		text := strings.Join(got.warnings, "\n")
		assert.Contains(t, text, test.warning, name)
		if test.warning == "" {
			assert.Empty(t, text, name)
		}
	}
}

func TestOneNodeForEachExternalObject(t *testing.T) {
	on := "x.external-dependency.werf.io/resource: 'deployments.v1.apps/db', y.external-dependency.werf.io/resource: 'secret/s'"
	got, _ := ordered(t, configMap("a", on)+configMap("b", on+", werf.io/deploy-dependency-z: 'state=ready,name=a'"))
	assert.Equal(t, []string{"external object secret/s", "external object deployments.v1.apps/db"}, reversedIf(got.groups))
	assert.Empty(t, got.warnings)
	assert.Len(t, got.external, 2)
}

// reversedIf sorts two names in the order of the annotations' names.
func reversedIf(names []string) []string {
	if len(names) == 2 && strings.Contains(names[0], "deployments") {
		return []string{names[1], names[0]}
	}
	return names
}

// TestCancellationNamesItsCause: the error contains the cause of the context's end.
func TestCancellationNamesItsCause(t *testing.T) {
	superseded := errors.New("update superseded")
	ctx, cancel := context.WithCancelCause(t.Context())
	other := errors.New("x")
	assert.Equal(t, other, withCause(ctx, other))
	cancel(superseded)
	assert.Equal(t, superseded, withCause(ctx, fmt.Errorf("list: %w", context.Canceled)))
	assert.Equal(t, other, withCause(ctx, other))
	wrapped := fmt.Errorf("plan: %w", superseded)
	assert.Equal(t, wrapped, withCause(ctx, wrapped))
	bare, end := context.WithCancel(t.Context())
	end()
	assert.Equal(t, context.Canceled, withCause(bare, fmt.Errorf("list: %w", context.Canceled)))
}

// TestProgressListenerThatPanics: neither the apply nor the program ends, and the last
// report is sent once.
func TestProgressListenerThatPanics(t *testing.T) {
	got, p := ordered(t, configMap("a", ""))
	st := &stage{name: nelm.Main, plan: p, order: got}
	track := newTracking(&Service{}, identity{"x", "shop", "x.shop"}, 1, []*stage{st}, func(api.Tracking) { panic("closed") })
	track.begin()
	assert.Equal(t, "closed", track.panicked)
	track.handleEvent(0, apply.Event{Type: apply.EventReady, Kind: "ConfigMap", Name: "a"})
	assert.Zero(t, track.end(true).Remaining)

	var reports []api.Tracking
	track = newTracking(&Service{ProgressEvery: time.Hour}, identity{"x", "shop", "x.shop"}, 1, []*stage{st}, func(r api.Tracking) { reports = append(reports, r) })
	track.begin()
	track.handleEvent(0, apply.Event{Type: apply.EventApplied, Kind: "ConfigMap", Name: "a"})
	track.handleEvent(0, apply.Event{Type: apply.EventFailed, Kind: "ConfigMap", Name: "a"})
	last := track.end(false)
	require.Len(t, reports, 2, "there is a first and a last report, and none in between for an hour")
	assert.Equal(t, last, reports[1])
	var states []string
	for _, op := range last.Report.Operations {
		states = append(states, op.Type+" "+string(op.Status))
	}
	assert.Equal(t, []string{
		"create-pending-release Completed", "create Completed", "track-readiness Failed", "stage Canceled", "conclude-release Failed",
	}, states)
}

// TestManifestsOfOthers: manifests by other tools may be less strict than files. Documents
// that aren't objects are reported and block nothing.
func TestManifestsOfOthers(t *testing.T) {
	objects, unread := helm.ReadManifest("# a comment\n---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, annotations: {x: yes}}\ndata: {n: '1'}\n---\nkind: [\n---\nkind: Nameless\n---\napiVersion: v1\nkind: Secret\nmetadata: {name: b}\n", "m")
	require.Len(t, objects, 2)
	assert.Equal(t, "a", objects[0].Name())
	assert.Equal(t, "b", objects[1].Name())
	assert.Equal(t, "m, document 2 isn't an object; m, document 3 isn't an object; ", unread)
	assert.Len(t, dropInvalid(load(t, configMap("a", "werf.io/weight: heavy")+configMap("b", ""))), 1)
}
