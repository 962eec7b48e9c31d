package review

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/text"
)

func updateOf(name string, before, after any) report.Object {
	return report.Object{
		APIVersion: "v1", Kind: "ConfigMap", Namespace: "shop", Name: name, Op: plan.OpUpdate,
		Before: map[string]any{"v": before}, After: map[string]any{"v": after},
	}
}

func shownBy(t testing.TB, view func(*report.Plan, printers.Options) error, columns int, objects ...report.Object) string {
	t.Helper()
	return show(t, view, columns, printertest.Restored(&report.Plan{Objects: objects}))
}

func TestReviewGolden(t *testing.T) {
	for _, columns := range []int{80, 120, 200} {
		printertest.GoldenPlainAndColored(t, fmt.Sprint("review-", columns), func(o printers.Options) error {
			o.Columns = columns
			return Review(printertest.SampleReport(t), o)
		})
	}
	printertest.GoldenPlainAndColored(t, "review-summary", func(o printers.Options) error { return ReviewSummary(printertest.SampleReport(t), o) })
}

func TestReviewShowsValues(t *testing.T) {
	long := strings.Repeat("-Dpad=1 ", 30)
	for name, c := range map[string]struct{ before, after, want string }{
		"the tag of an image":   {"registry.example.com/checkout:1.14.2", "registry.example.com/checkout:1.15.0", "checkout:[1.14.2 → 1.15.0]\n"},
		"a word of a long text": {long + "-Dretry=30 x", long + "-Dretry=45 x", "v  … -Dretry=[30 → 45] …\n"},
		"another type":          {"1", `"1"`, `1 → "1"`},
		"a blank at the end":    {"a", `"a "`, `a → "a "`},
		"one of many lines":     {`"a\nb\nc\nd\ne\n"`, `"a\nb\nC\nd\ne\n"`, "v, line 3\n        b\n      - c\n      + C\n        d\n\n"},
		"an inserted item":      {"[a, b, c]", "[x, a, b, c]", "shop/a\n    v[0]  + x\n"},
		"an added number":       {"{a: 1}", "{a: 1, b: 2}", "v.b  + 2\n"},
		"a removed number":      {"{a: 1, b: 2}", "{a: 1}", "v.b  - 2 (removed)\n"},
		"an item with a key":    {"[{name: a, x: 1}]", "[{name: a, x: 2}]", "v[a].x  1 → 2"},
		"another order":         {"[{name: a}, {name: b}]", "[{name: b}, {name: a}]", "v, order  [a, b] → [b, a]"},
		"an added certificate":  {"{}", "{ca: " + strings.Repeat("LS0t", 200) + "}", "v.ca  + LS0tLS0tLS0tLS0tLS0tLS0t… (800 characters)\n"},
		"a template's name":     {"[{metadata: {name: data}}]", "[{apiVersion: v1, metadata: {name: data}}]", "v[data].apiVersion  + v1"},
		"a removed secret":      {`{a: "<-- value not shown (#1)", b: 1}`, "{b: 1}", "v.a  - (hidden)\n"},
		"a hidden value":        {`"<-- value not shown (#1)"`, `"<-- value not shown (#2)"`, "changed (hidden)"},
	} {
		t.Run(name, func(t *testing.T) {
			got := shownBy(t, Review, 80, updateOf("a", printertest.Body(t, "v: "+c.before)["v"], printertest.Body(t, "v: "+c.after)["v"]))
			assert.Contains(t, regexp.MustCompile(`(\S) {2,}`).ReplaceAllString(got, "$1  "), c.want)
		})
	}
}

func TestDriftOfATextStaysEvenIfItsLinesAreEqual(t *testing.T) {
	o := updateOf("a", "one\ntwo\n", "one\ntwo\n")
	o.Differences = []plan.Difference{{Path: ".v", Verdict: plan.VerdictDrift, Live: o.Before["v"], HasLive: true, Desired: o.After["v"], HasDesired: true}}
	assert.Contains(t, shownBy(t, Review, 80, o), "author unknown")
}

func TestSharedChangesNeverHideDrift(t *testing.T) {
	var all []report.Object
	for i := range 1000 {
		all = append(all, updateOf(fmt.Sprint("o", i), "1.0", "2.0"))
	}
	all[7].Differences = []plan.Difference{{Path: ".v", Verdict: plan.VerdictDrift}}
	text := shownBy(t, Review, 120, all...)
	assert.Contains(t, text, "~ 999 ConfigMaps in shop")
	assert.Regexp(t, `shop/o7 +1 field drifted\n  \* v +"1.0" → "2.0"  drift: author unknown`, text)
	assert.Less(t, strings.Count(text, "\n"), 10)
}

func TestSharedChangeCountsItsObjectsInPlainWords(t *testing.T) {
	for kind, want := range map[string]string{
		"Deployment":    "~ 10 Deployments in shop  restarts their Pods\n    o0, o1, ",
		"NetworkPolicy": "~ 10 NetworkPolicies in shop\n",
		"Ingress":       "~ 10 Ingress objects in shop\n",
	} {
		var all []report.Object
		for i := range 10 {
			o := updateOf(fmt.Sprint("o", i), "1.0", "2.0")
			o.Kind = kind
			o.Differences = []plan.Difference{{Path: ".v", At: fieldpath.MakePathOrDie("v"), Verdict: plan.VerdictChange, RestartsPods: kind == "Deployment"}}
			all = append(all, o)
		}
		all[0].After["own"] = "x"
		var out bytes.Buffer
		options := printertest.Options(&out)
		options.Columns = 200
		require.NoError(t, Review(&report.Plan{Objects: all}, options))
		assert.Contains(t, out.String(), want)
		assert.Regexp(t, `shop/o0.*\n    own  \+ x\n`, out.String())
	}
}

func TestCiphertextOfASealedSecretTakesOneLine(t *testing.T) {
	before := strings.Repeat("AgB4", 200)
	after := strings.Repeat("AgC7", 200)
	o := report.Object{
		APIVersion: "bitnami.com/v1alpha1", Kind: "SealedSecret", Name: "db", Op: plan.OpUpdate,
		Before: printertest.Body(t, "spec: {encryptedData: {a: "+before+", b: "+before+"}, template: {type: x}}"),
		After:  printertest.Body(t, "spec: {encryptedData: {a: "+after+", c: "+after+"}, template: {type: z}}"),
	}
	shown := shownBy(t, Review, 80, o)
	for _, line := range []string{`\.a +changed \(encrypted\)\n`, `\.b +- \(encrypted\)\n`, `\.c +\+ \(encrypted\)\n`, `type +x → z\n`} {
		assert.Regexp(t, line, shown)
	}
	assert.NotContains(t, shown, "Ag")
}

func FuzzReviewFitsTheTerminal(f *testing.F) {
	f.Add(strings.Repeat("名前🚀", 60), strings.Repeat("名前🚀", 59)+"x", `.v[name="a"].b`)
	f.Add("a\n\x1b[2Jb\n", "\xff\n\n", ".v[")
	f.Add("", "\n\n", "..")
	f.Fuzz(func(t *testing.T, before, after, path string) {
		o := updateOf(before, before, after)
		o.Differences = []plan.Difference{{Path: path, Verdict: plan.VerdictDrift}}
		text := shownBy(t, Review, 80, o)
		require.Contains(t, text, "author unknown")
		require.NotContains(t, text, "\x1b")
		for line := range strings.Lines(text) {
			require.LessOrEqual(t, ansi.StringWidth(line), 80, line)
		}
	})
}

func TestReviewShowsDeprecationsAndPolicies(t *testing.T) {
	definition := func(text string) map[string]any {
		return printertest.Body(t, "spec: {versions: [{name: v1, schema: {openAPIV3Schema: {description: "+text+"}}}]}")
	}
	var out strings.Builder
	require.NoError(t, Review(&report.Plan{Objects: []report.Object{
		{Kind: "CustomResourceDefinition", Op: plan.OpUpdate, Before: definition("Keys"), After: definition("Deprecated")},
		{Kind: "NetworkPolicy", Op: plan.OpCreate, After: printertest.Body(t, "spec: {podSelector: {}, ingress: [{}]}")},
	}}, printers.DefaultOptions(&out)))
	require.Contains(t, out.String(), "Deprecated")
	require.Contains(t, out.String(), "restricts all Pods, 1 ingress rule")
}

// Allocations stand in for time, which a test can't measure reliably.
func TestWorkOfEveryViewGrowsLinearlyWithAList(t *testing.T) {
	changedList := func(n int) *report.Plan {
		var before, after []any
		o := updateOf("a", nil, nil)
		for i := range n {
			name := fmt.Sprint("item-", i)
			before, after = append(before, map[string]any{"name": name, "x": "old"}), append(after, map[string]any{"name": name, "x": "new"})
			at := fieldpath.MakePathOrDie("v", fieldpath.KeyByFields("name", name), "x")
			o.Differences = append(o.Differences, plan.Difference{At: at, Path: at.String(), Verdict: plan.VerdictDrift})
		}
		o.Before["v"], o.After["v"] = before, after
		return &report.Plan{Objects: []report.Object{o}}
	}
	for name, view := range map[string]func(*report.Plan, printers.Options) error{"changes": Review, "text": text.Report, "html": HTML} {
		allocations := func(r *report.Plan) float64 {
			return testing.AllocsPerRun(1, func() { require.NoError(t, view(r, printers.DefaultOptions(io.Discard))) })
		}
		assert.Less(t, allocations(changedList(800)), 5*allocations(changedList(200)), name)
	}
}

// twoManifests has long paths, kinds that share a name, and messages that name objects.
func twoManifests(t *testing.T) *report.Plan {
	t.Helper()
	pod := func(tag, level string) map[string]any {
		return printertest.Body(t, "spec: {template: {spec: {containers: [{name: web, image: 'web:"+tag+"', env: [{name: LOG, value: "+level+"}], "+
			"readinessProbe: {httpGet: {httpHeaders: [{name: X-Forwarded-Proto, value: "+level+"}]}}}]}}}")
	}
	gateway := func(manifest, group string) report.Object {
		return report.Object{Manifest: manifest, APIVersion: group + "/v1", Kind: "Gateway", Namespace: "shop", Name: "in", Op: plan.OpDelete}
	}
	settings := updateOf("settings", "30s", "30ms")
	settings.Manifest = "platform"
	r := &report.Plan{Context: "prod", Summary: report.Summary{Update: 2, Delete: 2}, Objects: []report.Object{
		gateway("platform", "networking.istio.io"),
		{Manifest: "unchanged", APIVersion: "v1", Kind: "Service", Namespace: "shop", Name: "db", Op: plan.OpNone},
		{
			Manifest: "shop", APIVersion: "apps/v1", Kind: "Deployment", Namespace: "shop", Name: "web", Op: plan.OpUpdate, Before: pod("1", "info"), After: pod("2", "debug"),
			Notes: []string{"HorizontalPodAutoscaler.autoscaling shop/web sets the replicas: use `kubectl describe hpa/web -n shop` to see its events"},
		},
		settings,
		gateway("shop", "gateway.networking.k8s.io"),
	}}
	affected := plan.EffectObject{Group: "networking.istio.io", Kind: "Gateway", Namespace: "shop", Name: "in"}
	r.Effects = []plan.Finding{{Object: affected, Severity: plan.SeverityWarning}}
	r.Effects[0].SetPredicate("no longer reaches Deployment.apps shop/web")
	return printertest.Restored(r)
}

func TestReviewGroupsByManifest(t *testing.T) {
	printertest.GoldenOnTerminals(t, "manifests", func(o printers.Options) error { return Review(twoManifests(t), o) })
	var out strings.Builder
	require.NoError(t, ReviewSummary(twoManifests(t), printers.Options{Out: &out}))
	assert.Regexp(t, `^Manifest platform\n~ ConfigMap .*\n\n- Gateway.*\n\nManifest shop\n~ Deployment `, out.String())
}

func TestMarksHaveTheColoursOfOtherScreens(t *testing.T) {
	paint := printers.NewPalette(true)
	for _, m := range []printers.Mark{
		printers.MarkCreate, printers.MarkUpdate, printers.MarkReplace, printers.MarkDelete,
		printers.MarkSame, printers.MarkDrift, printers.MarkProblem, printers.MarkUnknown,
	} {
		assert.Equal(t, paint.Mark(m), render(paint, styled{markPiece(m)}))
	}
}
