package text

import (
	"bytes"
	"cmp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

// printedBlock returns the printed block of one object.
func printedBlock(t *testing.T, o report.Object) string {
	t.Helper()
	var out bytes.Buffer
	require.NoError(t, printBlocks(&report.Plan{Objects: []report.Object{o}}, printertest.Options(&out)))
	return out.String()
}

func conflict(path string, live, desired any, authors ...compare.Author) plan.Difference {
	return plan.Difference{
		Path: path, Verdict: plan.VerdictConflict, Authors: authors,
		Live: live, HasLive: live != nil, Desired: desired, HasDesired: desired != nil,
	}
}

func TestRefusedNamesFieldManagerAndBothValues(t *testing.T) {
	got := printedBlock(t, report.Object{
		APIVersion: "v1", Kind: "Service", Namespace: "a", Name: "b", Op: plan.OpRefuse,
		Before: map[string]any{"a": int64(1)}, After: map[string]any{"a": int64(2)},
		Differences: []plan.Difference{
			conflict(".spec.type", "NodePort", "ClusterIP", compare.Author{Manager: "operator", Operation: "Apply"}),
			conflict(`.spec.ports[port=80,protocol="TCP"]`, map[string]any{"port": int64(80)}, nil,
				compare.Author{Manager: "x", Operation: "Update"}, compare.Author{Manager: "y z"}),
			conflict(".spec.externalName", nil, strings.Repeat("long", 100)),
		},
	})
	require.Equal(t, `@@ refuse service/b (v1) namespace: a @@
  conflict in .spec.type: field manager "operator" has "NodePort", the files have "ClusterIP"
  conflict in .spec.ports[port=80,protocol="TCP"]: field managers "x", "y z" have {"port":80}, the files have <none>
  conflict in .spec.externalName: another manager has <none>, the files have "`+strings.Repeat("long", 24)+`lon… (402 characters)
  # to keep the live value: copy it into your files or chart values, or remove the field from them
  # to overwrite it: use --force-conflicts
`, got, "no red and green lines: nothing of the object is written")
}

func TestRefusedSuggestsAdoptForServerSideOwners(t *testing.T) {
	const hint = "  # to take over the fields that helm applied server-side, and overwrite their values: use --adopt\n"
	refused := func(by compare.Author) string {
		return printedBlock(t, report.Object{Op: plan.OpRefuse, Differences: []plan.Difference{conflict(".b", int64(1), int64(2), by)}})
	}
	require.Contains(t, refused(compare.Author{Manager: "helm", Operation: "Apply"}), hint)
	require.NotContains(t, refused(compare.Author{Manager: "operator", Operation: "Apply"}), "--adopt")
}

// An object may be refused without a conflict about fields, for example because two
// manifests contain it. Then only the reason is printed.
func TestRefusedForAnotherReason(t *testing.T) {
	require.Equal(t, "@@ refuse configmap/a (v1) cluster @@\n  manifest other wants it with another content\n",
		printedBlock(t, report.Object{
			APIVersion: "v1", Kind: "ConfigMap", Name: "a", Op: plan.OpRefuse,
			Reason: "manifest other wants it with another content",
		}))
}

func TestRefusedCountsOtherDifferences(t *testing.T) {
	other := plan.Difference{Path: ".a", Verdict: plan.VerdictChange}
	got := printedBlock(t, report.Object{
		Op: plan.OpRefuse, Differences: []plan.Difference{conflict(".b", int64(1), int64(2)), other, other},
	})
	require.Contains(t, got, "  # the object isn't applied, so this view omits 2 other differences\n")
}

func TestBlockedSuggestsFixForEachKind(t *testing.T) {
	versions := map[string]string{"Job": "batch/v1", "StatefulSet": "apps/v1", "CustomResourceDefinition": "apiextensions.k8s.io/v1"}
	block := func(kind string) string {
		return printedBlock(t, report.Object{
			APIVersion: cmp.Or(versions[kind], "v1"), Kind: kind, Name: "x", Op: plan.OpBlocked, Reason: "field is immutable",
			Differences: []plan.Difference{{
				Path: ".spec.a", Verdict: plan.VerdictImmutable, HasLive: true, Live: int64(1), HasDesired: true, Desired: int64(2),
			}},
		})
	}
	for kind, fix := range map[string]string{"Service": "--recreate", "RoleBinding": "--recreate", "Job": plan.RecreateAnnotation, "Pod": plan.RecreateAnnotation} {
		require.Contains(t, block(kind), fix, kind)
	}
	for _, kind := range []string{
		"PersistentVolumeClaim", "PersistentVolume", "StatefulSet", "Namespace", "CustomResourceDefinition",
	} {
		require.NotContains(t, block(kind), "--recreate", "%s: deleting it loses data or deletes other objects", kind)
		require.Contains(t, block(kind), `tazuna.pepabo.com/recreate: "true"`, kind)
	}
	require.Contains(t, block("Job"), "  .spec.a: immutable: live 1, the files have 2\n")
	require.Contains(t, block("Job"), "  field is immutable\n")
}

func TestBlockedWithoutAnImmutableField(t *testing.T) {
	require.Equal(t, "@@ blocked job/x (batch/v1) cluster @@\n  why\n", printedBlock(t, report.Object{
		APIVersion: "batch/v1", Kind: "Job", Name: "x", Op: plan.OpBlocked, Reason: "why",
	}))
}

func TestErrorBlock(t *testing.T) {
	require.Equal(t, "@@ error job/x (batch/v1) cluster @@\n  one\n    two\n", printedBlock(t, report.Object{
		APIVersion: "batch/v1", Kind: "Job", Name: "x", Op: plan.OpError, Reason: "one\ntwo\n",
	}))
}

func TestIgnoredIsPrintedOnlyOnRequest(t *testing.T) {
	o := report.Object{APIVersion: "v1", Kind: "Service", Name: "x", Hidden: []plan.Difference{
		{Path: ".spec.a", HasLive: true, Live: true, HasDesired: true, Desired: "no"},
	}}
	require.Empty(t, printedBlock(t, o))
	var out bytes.Buffer
	options := printertest.Options(&out)
	options.ShowIgnored = true
	require.NoError(t, printBlocks(&report.Plan{Objects: []report.Object{o}}, options))
	require.Equal(t, "@@ ignored service/x (v1) cluster @@\n  .spec.a: the server keeps true, the files have \"no\"\n", out.String())
}
