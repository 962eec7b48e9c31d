package planner

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

const provenLive = `apiVersion: v1
kind: ConfigMap
metadata:
  name: a
  uid: u
  resourceVersion: "7"
  creationTimestamp: "2026-01-01T00:00:00Z"
  annotations: {note: theirs}
  managedFields:
  - {manager: tazuna, operation: Apply, time: "2026-01-02T00:00:00Z", fieldsV1: {"f:data": {}}}
data: {k: v}`

// planned returns the planner's candidate after a run.
func planned(t *testing.T, p *Planner) *subject {
	t.Helper()
	w := &subject{recorded: true, planner: p}
	w.Object = &plan.Object{Request: plan.Request{Send: fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {k: v}")}, ContentHash: "hash"}
	w.entry = state.Entry{UID: "u", ResourceVersion: "7", ContentHash: "hash"}
	return w
}

func TestProofNeedsLiveValuesEqualToSentValues(t *testing.T) {
	p := Planner{Policy: ManifestPolicy(), ClusterFingerprint: "here", currentInputs: withRules()}
	tests := map[string]struct {
		live string
		want bool
	}{
		"as sent":                       {provenLive, true},
		"a webhook changed a value":     {strings.Replace(provenLive, "{k: v}", "{k: w}", 1), false},
		"a webhook dropped a value":     {strings.Replace(provenLive, "{k: v}", "{}", 1), false},
		"another manager added a field": {strings.Replace(provenLive, "{k: v}", "{k: v, more: '1'}", 1), true},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			assert.Equal(t, tt.want, newProof(planned(t, &p), fixture.Body(t, tt.live)) != "")
		})
	}
	w := planned(t, &p)
	w.ContentHash = ""
	assert.Empty(t, newProof(w, fixture.Body(t, provenLive)), "there is no proof without a hash")
	p.ClusterFingerprint = ""
	assert.Empty(t, newProof(planned(t, &p), fixture.Body(t, provenLive)), "there is no proof under unknown circumstances")
}

// Every input that may change a verdict must invalidate the proof.
func TestProven(t *testing.T) {
	metadata := strings.Split(strings.Replace(provenLive, `, fieldsV1: {"f:data": {}}`, "", 1), "\ndata:")[0]
	tests := map[string]struct {
		planner func(p *Planner)
		change  func(w *subject)
		live    func(text string) string
		want    bool
	}{
		"nothing changed":          {want: true},
		"other annotations":        {live: replace("note: theirs", "note: mine"), want: true}, // with another resourceVersion
		"another version":          {live: replace(`"7"`, `"8"`)},
		"another object":           {live: replace("uid: u", "uid: v")},
		"being deleted":            {live: replace("uid: u", "uid: u\n  deletionTimestamp: '2026-01-03T00:00:00Z'")},
		"restored from a backup":   {live: replace("2026-01-02", "2026-01-03")},
		"another manager":          {live: replace("manager: tazuna", "manager: kubectl")},
		"another generation":       {live: replace("uid: u", "uid: u\n  generation: 2")},
		"refresh":                  {planner: func(p *Planner) { p.Refresh = true }},
		"another tool version":     {planner: func(p *Planner) { p.ToolVersion = "2" }},
		"another webhook":          {planner: func(p *Planner) { p.ClusterFingerprint = "there" }},
		"unknown webhooks":         {planner: func(p *Planner) { p.ClusterFingerprint = "" }},
		"force":                    {planner: func(p *Planner) { p.Policy.ForceConflicts = true }},
		"another field manager":    {planner: func(p *Planner) { p.Policy.FieldManager = "other" }},
		"more adopted managers":    {planner: func(p *Planner) { p.Policy.AdoptApplied = true }},
		"dropping kapp's labels":   {planner: func(p *Planner) { p.Policy.DropKappLabels = true }},
		"other files":              {change: func(w *subject) { w.ContentHash = "other" }},
		"other last-applied files": {change: func(w *subject) { w.entry.ContentHash = "other" }},
		"another schema":           {change: func(w *subject) { w.schemaVersion = "2" }},
		"an unknown schema":        {change: func(w *subject) { w.schemaUnknown = true }},
		"an autoscaler":            {change: func(w *subject) { w.scaled = true }},
		"not recorded":             {change: func(w *subject) { w.recorded = false }},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			p := Planner{Policy: ManifestPolicy(), ClusterFingerprint: "here", currentInputs: withRules()}
			w, text := planned(t, &p), metadata
			w.entry.InputKey = newProof(w, fixture.Body(t, provenLive))
			require.NotEmpty(t, w.entry.InputKey)
			require.True(t, isProvable(w))
			if tt.planner != nil {
				tt.planner(&p)
			}
			if tt.change != nil {
				tt.change(w)
			}
			if tt.live != nil {
				text = tt.live(text)
			}
			assert.Equal(t, tt.want, isProven(w, &unstructured.Unstructured{Object: fixture.Body(t, text)}))
		})
	}
	assert.False(t, isProven(planned(t, &Planner{}), nil), "a missing object")
}

// An object that wasn't written since the last apply has no drift, whatever else changed.
func TestUntouched(t *testing.T) {
	metadata := strings.Split(strings.Replace(provenLive, `, fieldsV1: {"f:data": {}}`, "", 1), "\ndata:")[0]
	tests := map[string]struct {
		entry func(e *state.Entry)
		live  func(text string) string
		want  bool
	}{
		"not written since":          {want: true},
		"another version":            {live: replace(`"7"`, `"8"`)},
		"another object":             {live: replace("uid: u", "uid: v")},
		"being deleted":              {live: replace("uid: u", "uid: u\n  deletionTimestamp: '2026-01-03T00:00:00Z'")},
		"restored from a backup":     {live: replace("2026-01-02", "2026-01-03")},
		"not proven by the last run": {entry: func(e *state.Entry) { e.InputKey = "" }},
		"another kind of proof":      {entry: func(e *state.Entry) { e.InputKey = "0123" }},
		"an unfinished apply":        {entry: func(e *state.Entry) { e.ContentHash = "" }},
		"a custom resource":          {entry: func(e *state.Entry) { e.Key.Group = "example.com" }},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			p := Planner{Policy: ManifestPolicy(), ClusterFingerprint: "here", currentInputs: withRules()}
			w, text := planned(t, &p), metadata
			w.entry.InputKey = newProof(w, fixture.Body(t, provenLive))
			if tt.entry != nil {
				tt.entry(&w.entry)
			}
			if tt.live != nil {
				text = tt.live(text)
			}
			assert.Equal(t, tt.want, IsUntouched(w.entry, &unstructured.Unstructured{Object: fixture.Body(t, text)}, nil))
		})
	}
	assert.False(t, IsUntouched(state.Entry{}, nil, nil), "a missing object")
}

func replace(old, now string) func(string) string {
	return func(text string) string { return strings.Replace(text, old, now, 1) }
}
