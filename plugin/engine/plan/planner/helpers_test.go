package planner

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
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
	return compare.Ownership{Manager: "tazuna", Adopted: takeover.IsEarlierTool, Entries: entries}
}

// ruleSet reads rules, given without apiVersion and kind.
func ruleSet(t testing.TB, text string) *rules.Config {
	t.Helper()
	c, err := rules.Parse([]byte("apiVersion: kapp.k14s.io/v1alpha1\nkind: Config\n"+text), "rules.yaml")
	require.NoError(t, err)
	return &c
}

// defaultRules reads the built-in rules.
func defaultRules(t testing.TB) *rules.Config {
	t.Helper()
	c, err := rules.Defaults()
	require.NoError(t, err)
	return &c
}

// managed builds an ownership from `manager/operation: fields` pairs.
func managed(t testing.TB, fields map[string]string) compare.Ownership {
	t.Helper()
	var entries []map[string]any
	for who, set := range fields {
		name, op, _ := strings.Cut(who, "/")
		op, subresource, _ := strings.Cut(op, "/")
		var parsed any
		require.NoError(t, json.Unmarshal([]byte(set), &parsed))
		entries = append(entries, map[string]any{
			"manager": name, "operation": op, "subresource": subresource, "apiVersion": "apps/v1",
			"fieldsType": "FieldsV1", "time": "2026-01-02T03:04:05Z", "fieldsV1": parsed,
		})
	}
	list := make([]any, len(entries))
	for i, e := range entries {
		list[i] = e
	}
	read, err := compare.Owners(map[string]any{"metadata": map[string]any{"managedFields": list}})
	require.NoError(t, err)
	return compare.Ownership{Manager: "tazuna", Adopted: takeover.IsEarlierTool, Entries: read}
}

// lines writes differences as `verdict path [by author]`.
func lines(list []plan.Difference) []string {
	var out []string
	for _, d := range list {
		line := string(d.Verdict) + " " + d.Path
		for _, a := range d.Authors {
			line += " by " + a.Manager
		}
		if d.AuthorUnknown {
			line += " by ?"
		}
		out = append(out, line)
	}
	return out
}

func withRules(manifests ...Input) Inputs {
	return Inputs{Manifests: manifests, RuleList: ManifestRules()}
}
