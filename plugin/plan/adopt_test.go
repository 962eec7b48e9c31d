package plan

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// liveWith returns a live object with managedFields.
func liveWith(t *testing.T, text string, entries ...map[string]any) map[string]any {
	t.Helper()
	live := fixture.Body(t, text)
	list := make([]any, len(entries))
	for i, e := range entries {
		list[i] = e
	}
	meta := live["metadata"].(map[string]any)
	meta["resourceVersion"], meta["managedFields"] = "7", list
	return live
}

func managerEntry(t *testing.T, manager, operation, fields string) map[string]any {
	t.Helper()
	var set any
	require.NoError(t, json.Unmarshal([]byte(fields), &set))
	return map[string]any{
		"manager": manager, "operation": operation, "apiVersion": "v1", "fieldsType": "FieldsV1",
		"time": "2026-01-02T03:04:05Z", "fieldsV1": set,
	}
}

func ownershipOf(t *testing.T, live map[string]any) compare.Ownership {
	t.Helper()
	entries, err := compare.Owners(live)
	require.NoError(t, err)
	return compare.Ownership{Manager: "tazuna", Adopted: adoptedByDefault, Entries: entries}
}

func TestHoldsHistory(t *testing.T) {
	const text = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {" + rules.KappApp + ": '1'}}"
	live := liveWith(t, text, managerEntry(t, "tazuna", "Apply", `{"f:metadata":{"f:labels":{"f:`+rules.KappApp+`":{},"f:other":{}}}}`))
	own := ownershipOf(t, live)
	assert.True(t, holdsHistory(live, fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}"), own.Owned()))
	assert.False(t, holdsHistory(live, fixture.Body(t, text), own.Owned()), "the files set the annotation")
	assert.False(t, holdsHistory(fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}"), nil, own.Owned()), "the annotation is missing")
}

func TestMarks(t *testing.T) {
	body := fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n  labels: {"+rules.KappApp+": '1', app: web}\n  annotations: {meta.helm.sh/release-name: web}")
	assert.Equal(t, fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {app: web}}"), withoutMarks(body, nil))
	named := marksIn(nil, fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {"+rules.KappApp+": '2'}}"))
	assert.Equal(t, []mark{{"labels", rules.KappApp}}, named)
	assert.Equal(t, fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {"+rules.KappApp+": '1', app: web}}"), withoutMarks(body, named))
}

// Fields of an adopted manager count as applied. Without other evidence, such a finding is a
// guess. A list element is removed as a whole.
func TestOwnedFindings(t *testing.T) {
	const element = `"f:spec":{"f:ports":{"k:{\"port\":1,\"protocol\":\"TCP\"}":{".":{},"f:name":{},"f:port":{}},"k:{\"port\":2,\"protocol\":\"TCP\"}":{".":{},"f:name":{},"f:port":{}}}`
	live := liveWith(t, "apiVersion: apps/v1\nkind: Thing\nmetadata: {name: a}\nspec: {replicas: 1, limit: 5, ports: [{port: 1, protocol: TCP, name: a}, {port: 2, protocol: TCP, name: b}]}",
		managerEntry(t, "tazuna", "Apply", `{`+element+`}}`),
		managerEntry(t, "helm", "Update", `{"f:spec":{"f:replicas":{},"f:limit":{}}}`),
		managerEntry(t, "kubectl-edit", "Update", `{"f:spec":{"f:args":{}}}`))
	desired := fixture.Body(t, "apiVersion: apps/v1\nkind: Thing\nmetadata: {name: a}\nspec: {limit: 5, ports: [{port: 1, protocol: TCP}]}")
	var got []string
	for _, f := range ownedFindings(desired, live, ownershipOf(t, live)) {
		line := f.Path.String()
		if f.Guessed {
			line += " guessed"
		}
		got = append(got, line)
	}
	assert.ElementsMatch(t, []string{
		`.spec.replicas guessed`,
		`.spec.ports[port=1,protocol="TCP"].name`,
		`.spec.ports[port=2,protocol="TCP"]`,
	}, got)
}

func TestAdoptedManagers(t *testing.T) {
	for _, tt := range []struct {
		author      compare.Author
		ours, asked bool
	}{
		{compare.Author{Manager: "kubectl-client-side-apply", Operation: "Update"}, true, true},
		{compare.Author{Manager: "kapp", Operation: "Update"}, true, true},
		{compare.Author{Manager: "helm", Operation: "Update", Subresource: "status"}, false, false},
		{compare.Author{Manager: "kubectl", Operation: "Apply"}, false, true},
		{compare.Author{Manager: "helm", Operation: "Apply"}, false, true},
		{compare.Author{Manager: "helm", Operation: "Apply", Subresource: "status"}, false, false},
		{compare.Author{Manager: "kubectl-edit", Operation: "Update"}, false, false},
		{compare.Author{Manager: "operator", Operation: "Apply"}, false, false},
	} {
		p := ManifestPolicy()
		assert.Equal(t, tt.ours, p.adopts(tt.author), "%+v", tt.author)
		before := p.digest()
		p.AdoptApplied = true
		assert.Equal(t, tt.asked, p.adopts(tt.author), "%+v with --adopt", tt.author)
		assert.NotEqual(t, before, p.digest(), "the two policies don't share verdicts")
	}
}

func TestRecordableDropsHistoryAnnotations(t *testing.T) {
	body := fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n  uid: u\n  annotations: {"+lastAppliedAnnotation+": old, "+kappOriginal+": old, note: mine}")
	assert.Equal(t, fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, uid: u, annotations: {note: mine}}"), Recordable(body))
}

// A guessed difference only counts if the server's dry-run changes the field.
func TestGuessesNeedTheDryRun(t *testing.T) {
	schema, live := fixture.Schema(t), fixture.Thing(t, "spec: {paused: true}")
	e := evidence{cmp: compare.Bodies(fixture.Thing(t, "spec: {affinity: {}}"), nil, live, schema, false, nil), live: live, result: live, schema: schema}
	require.NotEmpty(t, e.cmp.Findings)
	require.Empty(t, withoutGuesses(e))
	e.result = fixture.Thing(t, "spec: {paused: true, affinity: {}}")
	require.NotEmpty(t, withoutGuesses(e))
}
