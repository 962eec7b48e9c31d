package e2e

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// editedChart has fields of each way to merge. Each key of its values changes, adds or removes some of them.
const editedChart = `{{- $v := .Values }}
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {tier: {{ $v.tier }}}}
spec:
  {{- if eq $v.replicas "a" }}
  replicas: 1
  {{- end }}
  selector: {matchLabels: {app: web}}
  template:
    metadata:
      labels: {app: web}
      annotations: {{ if eq $v.annotations "a" }}{revision: "{{ .Release.Revision }}"}{{ end }}
    spec:
      tolerations: [{key: {{ $v.toleration }}, operator: Exists}]
      containers:
      - name: app
        image: "web:{{ $v.image }}"
        resources: {limits: {cpu: 1000m}}
        env: [{name: MODE, value: {{ $v.mode }}}, {name: ONLY_{{ $v.variable }}, value: x}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{name: http, port: 80, targetPort: {{ $v.port }}}]}
---
apiVersion: v1
kind: Secret
metadata: {name: login}
stringData: {word: word-{{ $v.word }}, only-{{ $v.key }}: unused}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {mode: {{ $v.mode }}, only-{{ $v.key }}: x, size: "{{ $v.size }}", default: {{ $v.default }}}
---
apiVersion: GROUP/v1
kind: Thing
metadata: {name: thing}
spec: {mode: {{ $v.mode }}, only-{{ $v.key }}: x, list: [{{ $v.toleration }}]}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: only-{{ $v.account }}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: kept-{{ $v.kept }}, annotations: {helm.sh/resource-policy: keep}}
`

func listEditedValues() []string {
	return strings.Fields("tier replicas annotations toleration image mode variable port word key account kept")
}

// listHandEdits returns arguments of kubectl.
func listHandEdits(group string) []string {
	return []string{
		"scale deployment/web --replicas=2",
		"set image deployment/web app=web:hotfix",
		"set env deployment/web MODE=edited",
		"set env deployment/web MODE-",
		"set env deployment/web ADDED=x ONLY_a=edited",
		"label deployment/web tier=edited added=x --overwrite",
		`patch deployment/web -p {"spec":{"template":{"metadata":{"annotations":{"restarted":"now"}}}}}`,
		`patch deployment/web --type json -p [{"op":"add","path":"/spec/template/spec/tolerations/-","value":{"key":"added"}}]`,
		`patch service/web -p {"spec":{"selector":{"added":"x"},"ports":[{"name":"debug","port":81}]}}`,
		`patch secret/login -p {"stringData":{"word":"edited"}}`,
		`patch configmap/settings -p {"data":{"only-a":"edited","added":"x","size":null}}`,
		`patch things.` + group + `/thing --type merge -p {"spec":{"mode":"edited","list":["edited"],"only-a":null}}`,
		"delete serviceaccount only-a only-b --ignore-not-found",
	}
}

// TestHelmDiffOracle upgrades a release with random values, after random edits by hand.
func TestHelmDiffOracle(t *testing.T) {
	t.Parallel()
	s := newSlowSite(t)
	for i := range number(t, "TAZUNA_TEST_CHARTS", 2) {
		t.Run(strconv.Itoa(seed(t)+i), func(t *testing.T) {
			t.Parallel()
			playHelmUpgrades(t, s, rand.New(rand.NewPCG(uint64(seed(t)+i), 0)), i%2 == 0)
		})
	}
}

func playHelmUpgrades(t *testing.T, s site, random *rand.Rand, isServerSide bool) {
	t.Helper()
	upgrades := fixture.SampleSize(4, 10)
	defaults := strings.Join(listEditedValues(), ": a\n") + ": a\nsize: 1\ndefault: v"
	p := newPlayer(t, s, "upgrades", map[string]string{
		"Chart.yaml":         "{apiVersion: v2, name: web, version: 1.0.0}",
		"values.yaml":        defaults,
		"templates/all.yaml": editedChart,
		"crds/things.yaml":   thingsDefinition,
	})
	upgrade := func(flags ...string) result {
		return p.run(t, p.env(), "helm", append([]string{"upgrade", "--install", p.namespace, p.chart}, flags...)...)
	}
	installed := upgrade("--server-side="+strconv.FormatBool(isServerSide), "--set", "size=10000000")
	require.Zero(t, installed.code, installed.stderr)
	for i := range upgrades {
		for range random.IntN(3) {
			edit := choose(random, listHandEdits(p.group())...)
			t.Log(edit)
			p.kubectl(t, strings.Fields(edit)...)
		}
		require.NoError(t, os.WriteFile(filepath.Join(p.chart, "values.yaml"), []byte(defaults+strconv.Itoa(i/3)), 0o600))
		flags := choose(random, nil, []string{"--reuse-values"})
		for range random.IntN(4) {
			flags = append(flags, "--set", choose(random, listEditedValues()...)+"="+choose(random, "a", "b", "b"))
		}
		t.Log(flags)
		run := func() result { return upgrade(flags...) }
		if p.checkHelmDiff(t, p.namespace, flags, run).code != 0 {
			flags = append(flags, "--force-conflicts")
			require.Zero(t, p.checkHelmDiff(t, p.namespace, flags, run).code)
		}
	}
}

// predictedObject is an object in the JSON of a diff.
type predictedObject struct {
	Kind, Namespace, Name, Op string
	Before, After             map[string]any
	Differences               []struct{ Path, Verdict string }
}

// checkHelmDiff runs diff --from helm, the job of the guide, and then Helm. Helm must change exactly the shown objects and fields, or fail
// with exactly the shown conflicts.
func (p *player) checkHelmDiff(t *testing.T, namespace string, flags []string, runHelm func() result) result {
	t.Helper()
	before := p.readReleased(t, namespace)
	diff := p.tazuna(t, append([]string{"diff", p.namespace, "--from", "helm", "--chart", p.chart, "-o", "json", "--show-secrets"}, flags...)...)
	var shown struct{ Objects, Hooks []predictedObject }
	require.NoError(t, json.Unmarshal([]byte(diff.stdout), &shown), diff.stderr)
	_, done := p.checkGuideJob(t, flags, runHelm)
	after := p.readReleased(t, namespace)

	predicted := map[string][]string{}
	conflicts := 0
	for _, o := range shown.Objects {
		switch {
		case o.Op == "refuse":
			conflicts++
			require.Regexp(t, "conflict occurred while applying object "+namespace+"/"+o.Name+` \S+ Kind=`+o.Kind, done.stderr)
		case o.Op != "" && o.Op != "none" && o.Namespace != "":
			predicted[o.Kind+" "+o.Name] = listChanges(o.Before, o.After)
			require.True(t, o.Op != "update" || len(o.Differences) > 0)
		}
	}
	require.Equal(t, conflicts, strings.Count(done.stderr[strings.LastIndex(done.stderr, "Error: ")+1:], "conflict occurred"), done.stderr)
	require.Equal(t, conflicts > 0, done.code != 0, done.stderr)
	require.Equal(t, min(conflicts+len(predicted)+len(shown.Hooks), 1), diff.code, diff.stderr)
	if conflicts > 0 { // Helm writes the other objects, and then deletes nothing
		maps.DeleteFunc(predicted, func(_ string, changes []string) bool { return slices.Contains(changes, "deleted") })
	}
	actual := map[string][]string{}
	for name := range sets.KeySet(before).Union(sets.KeySet(after)) {
		if changes := listChanges(before[name], after[name]); len(changes) > 0 {
			actual[name] = changes
		}
	}
	require.Equal(t, actual, predicted)
	return done
}

// readReleased returns the objects that Helm has marked, without hooks and without the fields of the server.
func (p *player) readReleased(t *testing.T, namespace string) map[string]map[string]any {
	t.Helper()
	all := map[string]map[string]any{}
	resources := []string{
		"configmaps.v1.", "secrets.v1.", "serviceaccounts.v1.", "services.v1.", "resourcequotas.v1.",
		"deployments.v1.apps", "ingresses.v1.networking.k8s.io", "things.v1." + p.group(),
	}
	for _, resource := range resources {
		gvr, _ := schema.ParseResourceArg(resource)
		list, err := p.client.Resource(*gvr).Namespace(namespace).List(t.Context(), metav1.ListOptions{LabelSelector: "app.kubernetes.io/managed-by=Helm"})
		if apierrors.IsNotFound(err) { // the first installation creates the kind
			continue
		}
		require.NoError(t, err)
		for _, u := range list.Items {
			unstructured.RemoveNestedField(u.Object, "metadata", "annotations", "deployment.kubernetes.io/revision")
			delete(u.Object, "status")
			for _, key := range []string{"uid", "creationTimestamp", "generation", "resourceVersion", "managedFields"} {
				unstructured.RemoveNestedField(u.Object, "metadata", key)
			}
			all[u.GetKind()+" "+u.GetName()] = u.Object
		}
	}
	return all
}

// listChanges returns the removed and added values of an object, sorted. A generated value only has its path.
func listChanges(before, after map[string]any) (changes []string) {
	switch {
	case before == nil:
		return []string{"created"}
	case after == nil:
		return []string{"deleted"}
	}
	removed := sets.New(listLeaves("", before)...)
	added := sets.New(listLeaves("", after)...)
	for _, leaf := range sets.List(removed.Difference(added)) {
		changes = append(changes, "-"+leaf)
	}
	for _, leaf := range sets.List(added.Difference(removed)) {
		leaf, _, _ = strings.Cut(leaf, "generated=")
		changes = append(changes, "+"+leaf)
	}
	return changes
}

// listLeaves identifies the items of a list by their names, since a diff leaves out the items of others.
func listLeaves(path string, value any) (leaves []string) {
	switch value := value.(type) {
	case map[string]any:
		for key, inner := range value {
			leaves = append(leaves, listLeaves(path+"."+key, inner)...)
		}
	case []any:
		for i, item := range value {
			named, _ := item.(map[string]any)
			leaves = append(leaves, listLeaves(fmt.Sprintf("%s[%v]", path, cmp.Or(named["name"], any(i))), item)...)
		}
	default:
		leaves = []string{fmt.Sprint(path, "=", value)}
	}
	return leaves
}
