package rollback

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func body(t *testing.T, text string) map[string]any {
	t.Helper()
	out := map[string]any{}
	require.NoError(t, yaml.Unmarshal([]byte(text), &out))
	return out
}

// testbed is a run with one manifest, and its record from before the run.
type testbed struct {
	t   *testing.T
	h   mask.Hasher
	run FailedRun
}

func newTestbed(t *testing.T) *testbed {
	t.Helper()
	h := mask.Hasher{Key: make([]byte, 32)}
	return &testbed{t: t, h: h, run: FailedRun{
		Plan:    &plan.Plan{Manifests: []plan.Manifest{{Name: "m"}}},
		Written: map[object.Ref]bool{}, Hasher: h,
		Before: map[string]*state.Record{},
	}}
}

// did adds an object that the run has written. live is empty if the object didn't exist before.
func (w *testbed) did(op plan.Op, desired, live string) *plan.Object {
	w.t.Helper()
	o := &plan.Object{Manifest: "m", Op: op}
	if live != "" {
		o.Live = body(w.t, live)
		o.Ref = object.RefOf(o.Live)
	}
	if desired != "" {
		o.Desired = object.Object{Body: body(w.t, desired)}
		o.Ref = o.Desired.Ref()
		o.Key = state.KeyOf("m", o.Desired)
	}
	w.run.Plan.Objects = append(w.run.Plan.Objects, o)
	w.run.Written[o.Ref] = true
	return o
}

// recorded returns the entry after an apply of this object.
func (w *testbed) recorded(text string) state.Entry {
	w.t.Helper()
	b := body(w.t, text)
	keyed, err := w.h.Keyed(b)
	require.NoError(w.t, err)
	hash, err := w.h.Content(b)
	require.NoError(w.t, err)
	return state.Entry{Key: state.KeyOf("m", object.Object{Body: b}), ContentHash: hash, Body: keyed}
}

// undone has the results of both steps before the planner.
type undone struct {
	*Start
	*Restoration
}

// back rolls the run back. entries are those of the record before it.
func (w *testbed) back(entries ...state.Entry) undone {
	w.run.Before["m"] = state.RecordOf("m", entries)
	live := map[object.Ref]Live{}
	var now []state.Entry
	for _, o := range slice.Reject(w.run.Plan.Objects, (*plan.Object).IsRemovedFromFiles) {
		live[o.Ref] = Live{Body: object.FoldStringData(o.Desired.Body)}
		now = append(now, state.Entry{Key: o.Key, ContentHash: "new"})
	}
	start := w.run.FindStart()
	restoration := start.NewDestination(now).Restore(live)
	start.Review(restoration, &plan.Plan{})
	return undone{start, restoration}
}

const (
	fast   = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: x}, data: {mode: fast}}"
	slow   = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: x}, data: {mode: slow}}"
	oldKey = "{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: x}, stringData: {k: old}, data: {l: c2FtZQ==}}"
	newKey = "{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: x}, stringData: {k: new}, data: {l: c2FtZQ==}}"
)

func TestRollbackRestoresRecordedObjects(t *testing.T) {
	w := newTestbed(t)
	w.did(plan.OpUpdate, slow, fast)
	b := w.back(w.recorded(fast))
	require.Len(t, b.Objects, 1)
	assert.True(t, object.Equal(body(t, fast), b.Objects[0].Body))
	assert.Empty(t, b.Lost)
}

// The rollback restores the recorded object, not manual changes of the live one.
func TestRollbackDoesNotRestoreDrift(t *testing.T) {
	w := newTestbed(t)
	w.did(plan.OpUpdate, fast, slow)
	b := w.back(w.recorded(fast))
	assert.True(t, object.Equal(body(t, fast), b.Objects[0].Body))
}

func TestRollbackDeletesCreatedObjects(t *testing.T) {
	w := newTestbed(t)
	made := w.did(plan.OpCreate, slow, "")
	other := &plan.Object{Manifest: "m", Ref: object.Ref{Kind: "ConfigMap", Namespace: "x", Name: "other"}, Op: plan.OpDelete}
	b := w.back()
	assert.Empty(t, b.Objects)
	assert.Empty(t, b.Lost)
	next := &plan.Plan{
		Objects:  []*plan.Object{made, other},
		Leftover: []plan.Leftover{{}},
	}
	next = finish(t, *next, b.Confine)
	b.Review(b.Restoration, next)
	assert.Equal(t, []*plan.Object{made}, next.Objects, "the plan has no other recorded objects")
	assert.Empty(t, next.Leftover)
}

// The run has recreated a recorded object that was missing. The rollback keeps it in its recorded
// state.
func TestRollbackKeepsRecreatedObjects(t *testing.T) {
	w := newTestbed(t)
	w.did(plan.OpCreate, slow, "")
	b := w.back(w.recorded(fast))
	assert.True(t, object.Equal(body(t, fast), b.Objects[0].Body))
}

func TestRollbackRestoresSecretsFromLiveValues(t *testing.T) {
	live := "{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: x}, data: {k: b2xk, l: c2FtZQ==, theirs: eA==}}"
	w := newTestbed(t)
	w.did(plan.OpUpdate, newKey, live)
	b := w.back(w.recorded(oldKey))
	require.Empty(t, b.Lost)
	assert.True(t, object.Equal(body(t, oldKey), b.Objects[0].Body), "the values stay in data or stringData")

	w = newTestbed(t)
	w.did(plan.OpUpdate, newKey, "{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: x}, data: {k: ZHJpZnQ=, l: ZHJpZnQ=}}")
	b = w.back(w.recorded(oldKey))
	assert.Empty(t, b.Objects)
	require.Len(t, b.Lost, 1)
	assert.Contains(t, b.Lost[0].String(), "Secret x/s: its secret values differ from the start of the run: k")
}

func TestRollbackReportsLosses(t *testing.T) {
	for name, c := range map[string]struct {
		did     func(w *testbed) *plan.Object
		entry   func(w *testbed) []state.Entry
		reason  string
		desired int
	}{
		"a record of the original tool": {
			did:    func(w *testbed) *plan.Object { return w.did(plan.OpUpdate, slow, fast) },
			entry:  func(w *testbed) []state.Entry { e := w.recorded(fast); e.Body = nil; return []state.Entry{e} },
			reason: "has only its hash",
		},
		"deleted": {
			did:    func(w *testbed) *plan.Object { return w.did(plan.OpDelete, "", fast) },
			entry:  func(w *testbed) []state.Entry { return []state.Entry{w.recorded(fast)} },
			reason: "as a new object", desired: 1,
		},
		"fields of other managers": {
			did: func(w *testbed) *plan.Object {
				o := w.did(plan.OpUpdate, slow, fast)
				o.Differences = []plan.Difference{{Path: ".data.mode", Verdict: plan.VerdictConflict, Authors: []compare.Author{{Manager: "b"}, {Manager: "a"}, {Manager: "b"}}}}
				return o
			},
			entry:  func(w *testbed) []state.Entry { return []state.Entry{w.recorded(fast)} },
			reason: "the change that a, b had made to data.mode", desired: 1,
		},
		"a hotfix": {
			did: func(w *testbed) *plan.Object {
				o := w.did(plan.OpUpdate, fast, slow)
				o.Differences = []plan.Difference{{Path: ".data.mode", Verdict: plan.VerdictDrift, Authors: []compare.Author{{Manager: "kubectl-edit"}}}}
				return o
			},
			entry:  func(w *testbed) []state.Entry { return []state.Entry{w.recorded(fast)} },
			reason: "the change that kubectl-edit had made to data.mode", desired: 1,
		},
	} {
		w := newTestbed(t)
		c.did(w)
		b := w.back(c.entry(w)...)
		require.Len(t, b.Lost, 1, name)
		assert.Contains(t, b.Lost[0].Reason, c.reason, name)
		assert.Len(t, b.Objects, c.desired, name)
	}
}

func TestRollbackSkipsUnwrittenObjects(t *testing.T) {
	w := newTestbed(t)
	o := w.did(plan.OpUpdate, slow, fast)
	w.run.Written = nil
	b := w.back(w.recorded(fast))
	assert.Equal(t, []object.Ref{o.Ref}, b.Kept)
	assert.Empty(t, b.Objects)
	next := &plan.Plan{Objects: []*plan.Object{o}}
	next = finish(t, *next, b.Confine)
	b.Review(b.Restoration, next)
	assert.Empty(t, next.Objects)
}

// The rollback doesn't wait for an object that wasn't ready before the run.
func TestRollbackDoesNotWaitForPreviouslyUnreadyObjects(t *testing.T) {
	pod := func(image string, ready bool) string {
		status := "{phase: Failed}"
		if ready {
			status = "{phase: Running, conditions: [{type: Ready, status: 'True'}]}"
		}
		return "{apiVersion: v1, kind: Pod, metadata: {name: a, namespace: x}, spec: {containers: [{image: " + image + "}]}, status: " + status + "}"
	}
	for _, ready := range []bool{true, false} {
		w := newTestbed(t)
		o := w.did(plan.OpUpdate, pod("b", ready), pod("a", ready))
		b := w.back(w.recorded(pod("a", ready)))
		require.Empty(t, b.Lost)
		assert.Equal(t, ready, len(b.unready) == 0)
		way := &plan.Object{Ref: o.Ref, Op: plan.OpUpdate}
		finish(t, plan.Plan{Objects: []*plan.Object{way}}, b.Confine)
		assert.Equal(t, !ready, way.Strategy.NoWait)
	}
}

func TestTakenOverObjectGetsItsEarlierValues(t *testing.T) {
	for name, wasAnnounced := range map[string]bool{"at the first attempt": false, "after a run that didn't reach it": true} {
		w := newTestbed(t)
		o := w.did(plan.OpUpdate, slow, fast)
		o.Ownership.Untracked = !wasAnnounced
		o.Diff.Before = o.Live
		o.Differences = []plan.Difference{{Path: ".data.mode", Verdict: plan.VerdictConflict}}
		var before []state.Entry
		if wasAnnounced {
			before = []state.Entry{{Key: o.Key}}
		}
		b := w.back(before...)
		assert.Empty(t, b.Lost, name)
		require.Len(t, b.ListObjects("m"), 1, name)
		assert.Equal(t, body(t, fast), b.Objects[0].Body, name)
		assert.Len(t, ListTakenOver(w.run.Plan, plan.Manifest{Name: "m", Record: w.run.Before["m"]}, w.h), 1, name)
	}
}

func TestEarlierValuesOfATakeoverAreHiddenLikeTheDesiredOnes(t *testing.T) {
	w := newTestbed(t)
	o := w.did(plan.OpUpdate, slow, fast)
	o.Ownership.Untracked = true
	o.Diff.Before = o.Live
	o.Differences = []plan.Difference{{Path: ".data.mode"}}
	m := plan.Manifest{Name: "m", Record: state.RecordOf("m", nil)}

	// Like a secret source, the hasher only knows the desired value.
	bySource := w.h
	bySource.Hide = func(body map[string]any) []mask.Rule {
		if object.Field(body, "data", "mode") != "slow" {
			return nil
		}
		return mask.HidePaths(o.Ref, []object.Path{{"data", "mode"}})
	}
	entries := ListTakenOver(w.run.Plan, m, bySource)
	require.Len(t, entries, 1)
	assert.True(t, mask.IsKeyed(object.Field(entries[0].Body, "data", "mode")))

	o.Desired.Unstructured().SetAnnotations(map[string]string{"werf.io/sensitive": "true"})
	assert.Empty(t, ListTakenOver(w.run.Plan, m, w.h))
}

func TestConsentToAReplacementDoesNotCoverClaims(t *testing.T) {
	set := object.Ref{Group: "apps", Kind: "StatefulSet", Namespace: "x", Name: "db"}
	claim := object.Ref{Kind: "PersistentVolumeClaim", Namespace: "x", Name: "data"}
	d := Destination{Record: state.RecordOf("m", nil), Replaced: []object.Ref{set, claim, {Kind: "Namespace", Name: "x"}}}
	assert.Equal(t, []object.Ref{set}, d.ListReplaceable().UnsortedList())
}

func TestObjectsFollowTheDefinitionThatStays(t *testing.T) {
	const definition = `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: widgets.a.example},
  spec: {group: a.example, names: {kind: Widget}, conversion: {strategy: %s}, versions: [{name: v1, served: %t}, {name: v2, served: true}]}}`
	const widget = "{apiVersion: a.example/v1, kind: Widget, metadata: {name: w, namespace: x}}"
	for name, c := range map[string]struct {
		strategy string
		isServed bool
		want     []string
	}{
		"the version is still served": {"Webhook", true, []string{"v1"}},
		"only its name has changed":   {"None", false, []string{"v2"}},
		"a webhook converts it":       {"Webhook", false, nil},
	} {
		w := newTestbed(t)
		earlier := fmt.Sprintf(definition, "None", true)
		w.did(plan.OpUpdate, fmt.Sprintf(definition, c.strategy, c.isServed), earlier)
		w.did(plan.OpUpdate, strings.Replace(widget, "v1", "v2", 1), widget)
		b := w.back(w.recorded(earlier), w.recorded(widget))
		var versions []string
		for _, o := range b.Objects {
			versions = append(versions, o.GVK().Version)
		}
		assert.Equal(t, c.want, versions, name)
		assert.Len(t, b.Lost, 1-len(c.want), name)
		assert.True(t, b.KeepsChanges(), name)
	}
}

func TestFieldThatAKilledRunRemovedIsNoLostHotfix(t *testing.T) {
	for lost, authors := range [][]compare.Author{nil, {{Manager: "kubectl-edit"}}} {
		w := newTestbed(t)
		o := w.did(plan.OpUpdate, fast, slow)
		o.Differences = []plan.Difference{{Path: ".data.mode", Verdict: plan.VerdictDrift, Authors: authors}}
		before := state.RecordOf("m", []state.Entry{w.recorded(fast)})
		w.run.Interrupted = map[string]*Interrupted{"m": {Before: before, Changed: sets.New(o.Ref)}}
		assert.Len(t, w.back(before.Entries...).Lost, lost)
	}
}

func TestDeletedCurrentHolderWithoutARecordedBodyReturnsFromItsLiveValues(t *testing.T) {
	for secrecy, restored := range map[state.Secrecy]int{state.HiddenKnown: 1, state.HiddenUnread: 0} {
		w := newTestbed(t)
		e := w.recorded(fast)
		currentHolder := w.did(plan.OpDelete, "", fast)
		currentHolder.Key = e.Key
		currentHolder.Handover.IsCurrentHolder = true
		e.Body = nil
		e.Secrecy = secrecy
		b := w.back(e)
		require.Len(t, b.Objects, restored)
		assert.Len(t, b.Lost, 1-restored)
		for _, o := range b.Objects {
			assert.Equal(t, body(t, fast)["data"], o.Body["data"])
		}
	}
}

func TestRollbackKnowsCountsBeforeNewAutoscalers(t *testing.T) {
	const web = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: x}, spec: {replicas: %d}}"
	const target = "metadata: {name: web, namespace: x}, spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}"
	const autoscaler = "{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, " + target
	for name, c := range map[string]struct {
		desired, live         string
		isWritten, isRestored bool
	}{
		"a new autoscaler":     {desired: autoscaler, isWritten: true, isRestored: true},
		"a new one of KEDA":    {desired: "{apiVersion: keda.sh/v1alpha1, kind: ScaledObject, " + target, isWritten: true, isRestored: true},
		"one that was skipped": {desired: autoscaler},
		"one that existed":     {desired: autoscaler, live: autoscaler, isWritten: true},
	} {
		t.Run(name, func(t *testing.T) {
			w := newTestbed(t)
			workload := w.did(plan.OpNone, fmt.Sprintf(web, 3), "")
			workload.Live = fixture.Body(t, fmt.Sprintf(web, 6))
			w.run.Written[workload.Ref] = false
			w.run.Written[w.did(plan.OpCreate, c.desired, c.live).Ref] = c.isWritten
			d := w.back(w.recorded(fmt.Sprintf(web, 3))).destination

			assert.Equal(t, c.isRestored, d.Covers(workload.Ref))
			assert.Equal(t, c.isRestored, d.EarlierCounts[workload.Ref] == 6)
		})
	}
}
