package e2e

import (
	"encoding/json"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// upgradeEdits limits the edits that create the old objects, and the edits from the old to the new
// objects.
const upgradeEdits = 4

// TestUpgradeOracle compares upgrades with kubectl's. Two namespaces get the same objects with
// `kubectl apply`. Then kubectl upgrades one namespace, and the plugin the other. Every change that
// kubectl can make must work. It must produce the same spec with the same number of changes, so
// that no Pod restarts more often.
func TestUpgradeOracle(t *testing.T) {
	t.Parallel()
	s := newSlowSite(t)
	seeds := number(t, "TAZUNA_TEST_ORACLE", oracleSeeds)
	for from := 0; from < seeds; from += oracleRound {
		theirs, ours := newUpgrade(t, s, seed(t)+from, min(oracleRound, seeds-from)), newUpgrade(t, s, seed(t)+from, min(oracleRound, seeds-from))
		theirs.kubectlApplies(t, theirs.before)
		ours.kubectlApplies(t, ours.before)
		theirs.kubectlApplies(t, theirs.after)
		taken := theirs.taken(t)
		require.Greater(t, len(taken), len(theirs.after)/2, "kubectl refuses most of the upgrades")
		ours.applies(t, taken)
		ours.compare(t, theirs, taken)
		if t.Failed() {
			return
		}
	}
}

// upgrade has the objects of one namespace, by their names without the namespace.
type upgrade struct {
	*oracle
	before, after map[string]map[string]any
}

func newUpgrade(t *testing.T, s site, from, seeds int) upgrade {
	t.Helper()
	o := &oracle{sandbox: s.newSandbox(t, "upgrade")}
	o.group = o.namespace + ".example.com"
	o.kinds = upgradedKinds(o.group)
	o.establish(t, shelfDefinition(o.group))
	u := upgrade{oracle: o, before: map[string]map[string]any{}, after: map[string]map[string]any{}}
	for _, kind := range o.kinds {
		for i := range seeds {
			subject := newSubject(kind, uint64(from+i), o.namespace)
			o.objects = append(o.objects, subject)
			name := u.shared(subject.name)
			u.before[name] = u.edited(subject)
			u.after[name] = u.edited(subject)
		}
	}
	return u
}

// edited returns the body of a subject after some more edits.
func (u upgrade) edited(s *subject) map[string]any {
	for range 1 + s.random.IntN(upgradeEdits) {
		s.edits = append(s.edits, s.kind.edit(s.random, s.body))
	}
	return (&unstructured.Unstructured{Object: s.body}).DeepCopy().Object
}

// shared removes the differences between the two namespaces from a text.
func (u upgrade) shared(text string) string {
	return strings.ReplaceAll(text, u.namespace, "NAMESPACE")
}

func (u upgrade) list(t *testing.T, bodies map[string]map[string]any) string {
	t.Helper()
	list := map[string]any{"apiVersion": "v1", "kind": "List", "items": []any{}}
	for _, s := range u.objects {
		if body, ok := bodies[u.shared(s.name)]; ok {
			list["items"] = append(list["items"].([]any), body)
		}
	}
	return u.sandbox.file(t, "objects.json", encode(list))
}

// kubectlApplies applies objects. kubectl continues after an object that the server refuses.
func (u upgrade) kubectlApplies(t *testing.T, bodies map[string]map[string]any) {
	t.Helper()
	u.run(t, u.env(), "kubectl", "apply", "-f", u.list(t, bodies))
}

// taken returns the names of the objects that kubectl applied in both versions.
func (u upgrade) taken(t *testing.T) map[string]bool {
	t.Helper()
	out := map[string]bool{}
	for name, live := range u.live(t) {
		var last map[string]any
		if json.Unmarshal([]byte(live.GetAnnotations()["kubectl.kubernetes.io/last-applied-configuration"]), &last) == nil {
			out[u.shared(name)] = object.Equal(last["spec"], u.after[u.shared(name)]["spec"])
		}
	}
	for name, ok := range out {
		if !ok {
			delete(out, name)
		}
	}
	return out
}

// applies upgrades the objects with the plugin.
func (u upgrade) applies(t *testing.T, names map[string]bool) {
	t.Helper()
	bodies := map[string]map[string]any{}
	for name := range names {
		bodies[name] = u.after[name]
	}
	file := u.list(t, bodies)
	result := u.tazuna(t, "apply", "--yes", "--wait=false", "-f", file, "--manifest", u.namespace)
	assert.Zero(t, result.code, "%s", strings.Join(regexp.MustCompile(`(?m)^.*(blocked|refused|failed|error).*$`).FindAllString(result.stdout+result.stderr, -1), "\n"))
	assert.Zero(t, u.tazuna(t, "diff", "-f", file, "--manifest", u.namespace).code, "after the apply, the plugin still reports differences")
}

// allocated are fields that the server fills with another value for each Service.
var allocated = regexp.MustCompile(`"(clusterIP|nodePort|healthCheckNodePort)":("[^"]*"|\d+)|"clusterIPs":\[[^]]*\]`)

func (u upgrade) compare(t *testing.T, theirs upgrade, names map[string]bool) {
	t.Helper()
	ours, kubectls := u.observed(t), theirs.observed(t)
	for i, s := range u.objects {
		name := u.shared(s.name)
		if !names[name] {
			continue
		}
		have, want := ours[s.name], kubectls[theirs.objects[i].name]
		spec := func(u upgrade, o *unstructured.Unstructured) string {
			return allocated.ReplaceAllString(u.shared(encode(o.Object["spec"].(m))), "")
		}
		assert.Equal(t, spec(theirs, want), spec(u, have), "%s\n%q\nbefore %s\nafter %s", name, s.edits, encode(u.before[name]), encode(u.after[name]))
		assert.Equal(t, rollouts(want), rollouts(have), "%s is changed more often than by kubectl\n%q", name, s.edits)
	}
	t.Logf("kubectl can make %d of %d upgrades", len(names), len(u.objects))
}

// observed returns the live objects as soon as the Deployment controller has seen all of them.
func (u upgrade) observed(t *testing.T) map[string]*unstructured.Unstructured {
	t.Helper()
	var out map[string]*unstructured.Unstructured
	require.Eventually(t, func() bool {
		out = u.live(t)
		for _, o := range out {
			seen, _, _ := unstructured.NestedInt64(o.Object, "status", "observedGeneration")
			if o.GetKind() == "Deployment" && seen != o.GetGeneration() {
				return false
			}
		}
		return true
	}, established, waitPause)
	return out
}

// rollouts counts the changes of an object's spec. A Deployment's generation also counts
// annotations, so rollouts uses its revision, which counts Pod templates.
func rollouts(o *unstructured.Unstructured) string {
	if o.GetKind() == "Deployment" {
		return o.GetAnnotations()["deployment.kubernetes.io/revision"]
	}
	return strconv.FormatInt(o.GetGeneration(), 10)
}
