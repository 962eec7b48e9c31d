package rollback

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

func TestHookWithoutStoredContentIsNamed(t *testing.T) {
	const reader = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: x}, " +
		"spec: {template: {spec: {containers: [{envFrom: [configMapRef: {name: settings}]}]}}}}"
	hook := func(host string) map[string]any {
		return body(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {host: "+host+"}}")
	}
	render := func(host, otherHook string) []state.Rendering {
		text, err := object.EncodeJSON(hook(host))
		require.NoError(t, err)
		packed, err := state.PackHook(hook(host), "all.yaml", testHasher())
		require.NoError(t, err)
		hashes := &state.HookHashes{Hashes: []string{state.HashHook(testHasher().Key, text), otherHook}}
		return []state.Rendering{{Release: "shop", Namespace: "x", Hooks: hashes, HookBodies: [][]byte{packed}}}
	}
	ref := object.Ref{Kind: "ConfigMap", Namespace: "x", Name: "settings"}
	for host, want := range map[string][]object.Ref{"one": nil, "two": {ref}} {
		destination := newDestination(entries(t, reader), entries(t, reader))
		destination.Settings.Renderings = render("one", "first migration")
		destination.Record.Renderings = render(host, "second migration")
		destination.AddUnstoredHooks(&history.History{Manifest: "m"})
		r := destination.Restore(map[object.Ref]Live{ref: {Body: hook(host)}})
		assert.Equal(t, want, r.ListUnrestored(&plan.Plan{}, report.Selection{}), host)
	}
}

func TestRepeatedRollbackNamesAHookThatNoRevisionDescribes(t *testing.T) {
	const reader = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: x}, " +
		"spec: {template: {spec: {containers: [{envFrom: [configMapRef: {name: settings}]}]}}}}"
	ref := object.Ref{Kind: "ConfigMap", Namespace: "x", Name: "settings"}
	destination := newDestination(entries(t, reader), entries(t, reader))
	destination.Hooks = []HookChange{{Later: history.Hook{Ref: ref}.Entry("m")}}
	left := destination.Restore(nil).DescribeHooks(&plan.Plan{}, "m")
	past := &history.History{Manifest: "m", Revisions: []history.Revision{
		{Number: 1, Result: history.Done},
		{Number: 2, Result: history.Done},
		{Number: 3, Result: history.Done, RollbackTo: 1, Settings: history.Settings{Hooks: left}},
	}}
	changes := findHookChanges(past, 1)
	require.Len(t, changes, 1)
	assert.Equal(t, ref, changes[0].Later.Key.Ref())
}
