package planner

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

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
	for _, f := range findOwnedFields(desired, live, ownershipOf(t, live)) {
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

// A guessed difference only counts if the server's dry-run changes the field.
func TestGuessesNeedTheDryRun(t *testing.T) {
	schema, live := fixture.Schema(t), fixture.Thing(t, "spec: {paused: true}")
	e := &comparison{local: compare.Bodies(fixture.Thing(t, "spec: {affinity: {}}"), nil, live, schema, false, nil), live: live, result: live, schema: schema}
	require.NotEmpty(t, e.local.Findings)
	require.Empty(t, withoutGuesses(e))
	e.result = fixture.Thing(t, "spec: {paused: true, affinity: {}}")
	require.NotEmpty(t, withoutGuesses(e))
}
