package record

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

func sampleStatus() *Status {
	return NewStatus([]facts.ManifestStatus{
		{Manifest: "web", Objects: []facts.ObjectStatus{
			{Resource: config, Status: "Ready"},
			{Resource: nginx, Status: "NotReady", Reason: "Available: 0/1\nforged line"},
			{Resource: admin, Status: "Missing"},
			{Resource: generated, Status: "Error", Reason: "forbidden"},
		}},
		{Manifest: "empty"},
	})
}

func TestStatusGolden(t *testing.T) {
	printertest.GoldenPlainAndColored(t, "status", sampleStatus().Print)
	printertest.Golden(t, "status-json", []byte(structured(t, "json", sampleStatus())))
	require.Equal(t, "deployment.apps/nginx\nclusterrole.rbac.authorization.k8s.io/cert-manager:leaderelection-and-more\nsecret/generated\n",
		structured(t, "name", sampleStatus()), "only objects that aren't ready")
	require.Equal(t, 1, sampleStatus().Ready)
	require.Equal(t, 4, sampleStatus().Total)
}

func TestDifferencesTakeFiveLines(t *testing.T) {
	items := []facts.Difference{
		{Type: facts.InAdmission, Action: facts.Added, Path: "containers[app].resources.limits.memory", After: "32Mi", Author: "LimitRange defaults"},
		{Type: facts.InTemplate, Action: facts.Changed, Path: "containers[app].image", Before: "web:1@sha256:0123456789abcdef", ShownBefore: "web:1@0123456789ab…", After: "web:\x1b2", Revision: 3},
		{Type: facts.InSetting, Action: facts.Written, Kind: "Secret", Name: "db", Keys: []string{"a", "b"}, Author: "vault", Time: *printertest.MinutesAgo(5)},
		{Type: facts.InObject, Action: facts.Created, Kind: "Service", Name: "shop", Revision: 3},
		{Type: facts.InTemplate, Action: facts.Removed, Path: "containers[app].env[MODE]", Before: "fast"},
	}
	injected := facts.Difference{Type: facts.InAdmission, Action: facts.Added, Path: "containers[app].env[REGION]", InReadyPod: true}
	digest := facts.Difference{
		Type: facts.InDigest, Action: facts.Changed, Path: "containers[app].image",
		Before: "web:1@sha256:111111111111", After: "web:1@sha256:222222222222", Kind: "Pod", Name: "web-0",
	}
	unchecked := []string{"Secret login (forbidden)"}
	m := facts.ManifestStatus{Manifest: "web"}
	for _, d := range []*facts.Differences{
		{ReadyRevision: 2, Items: items},
		{Items: items, NotChecked: unchecked, More: "kubectl tazuna status web deployment/nginx -o yaml"},
		{NotChecked: unchecked},
		{Items: []facts.Difference{injected}},
		{Items: []facts.Difference{injected, digest}},
	} {
		m.Objects = append(m.Objects, facts.ObjectStatus{Resource: nginx, Status: "NotReady", Differences: d})
	}
	var out bytes.Buffer
	require.NoError(t, NewStatus([]facts.ManifestStatus{m}).Print(printertest.Options(&out)))
	printertest.Golden(t, "status-differences", out.Bytes())
}

func TestStatusPrintsChanges(t *testing.T) {
	next := sampleStatus()
	next.Manifests[0].Objects[1] = facts.ObjectStatus{Resource: nginx, Status: "Ready"}
	var out bytes.Buffer
	require.NoError(t, next.PrintChanged(printers.Options{Out: &out}, sampleStatus()))
	require.Equal(t, "web: Ready     Deployment           default/nginx\n", out.String())
	out.Reset()
	require.NoError(t, next.PrintChanged(printers.Options{Out: &out}, next))
	require.Empty(t, out.String())
}

func TestStateShowGolden(t *testing.T) {
	at := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	show := NewStateShow([]ShownEntry{
		{
			Manifest: "web", StateEntry: StateEntry{Resource: config, ContentHash: hashA}, UID: "u-1", ResourceVersion: "7", Order: 2,
			Live:        "present, resource version 8",
			Authors:     []compare.Author{{Manager: "tazuna", Operation: "Apply", Time: &at}, {Manager: "some\none", Operation: "Update", Subresource: "status"}},
			LastApplied: map[string]any{"kind": "ConfigMap", "data": map[string]any{"a": "x\ny", "b": "\x1b[31m"}},
		},
		{Manifest: "web", StateEntry: StateEntry{Resource: admin}, Live: "missing"},
	})
	printertest.GoldenPlainAndColored(t, "state-show", show.Print)
	printertest.Golden(t, "state-show-json", []byte(structured(t, "json", show)))
}
