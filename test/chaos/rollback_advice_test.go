package chaos

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

const (
	maxAdvisedSteps = 3
	crashes         = `"standin.tazuna.dev/restarts": "3"`
	tierObjects     = `{apiVersion: apps/v1, kind: %[1]s, metadata: {name: %[2]s}, spec: {selector: {matchLabels: {app: %[2]s}},
  template: {metadata: {labels: {app: %[2]s}, annotations: {%[4]s}}, spec: {containers: [{name: app, image: "app:%[3]d"}]}}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: %[2]s-%[3]d}}
`
	dataClaim = `---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: %s},
 spec: {storageClassName: standin, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
`
)

var (
	writingStep = regexp.MustCompile(`Next: (?:.*: )?((?:kubectl tazuna rollback|kubectl rollout|kubectl delete) .*)`)
	tierKinds   = map[string]string{"db": "StatefulSet", "api": "Deployment", "web": "Deployment"}
)

// onCall is a project whose user repairs each incident only with the printed steps.
type onCall struct {
	*project
	version int
	claims  []string
}

func newOnCall(t *testing.T, p plane, seed uint64) *onCall {
	t.Helper()
	return &onCall{project: &project{testbed: newTestbed(t, p, "advice"), t: t, random: rand.New(rand.NewPCG(seed, 7))}}
}

// playIncident takes the kinds of incidents in turn, so that a short run has each.
func (m *onCall) playIncident(number int) {
	good := m.deploy("", "--remove-added")
	require.Zero(m.t, good.code, good.text)
	want := m.version
	tier := pick(m.random, listProjectManifests())
	output := ""
	switch number % 4 {
	case 0:
		output = m.deploy(tier).text
	case 1:
		m.deploy(tier)
	case 2:
		m.deploy(tier)
		m.deploy(tier)
	default:
		m.editTwice(tier)
	}
	claims := m.listNames("persistentvolumeclaims")
	m.followSteps(tier, output)
	require.Equal(m.t, claims, m.listNames("persistentvolumeclaims"))
	for _, u := range slices.Concat(m.listLive(m.t, "apps", "deployments"), m.listLive(m.t, "apps", "statefulsets")) {
		require.Equal(m.t, fmt.Sprint("app:", want), fields.MapsAt(fields.MapAt(u.Object, "spec", "template", "spec"), "containers")[0]["image"])
		require.Contains(m.t, m.listNames("configmaps"), fmt.Sprint(u.GetName(), "-", want))
	}
}

// deploy applies a new version of all tiers, which may add a PVC. broken is a tier, or "".
func (m *onCall) deploy(broken string, flags ...string) outcome {
	time.Sleep(2 * time.Second) // status compares times that have whole seconds
	m.version++
	if m.random.IntN(2) == 0 {
		m.claims = append(m.claims, fmt.Sprintf(dataClaim, fmt.Sprint("data-", m.version)))
	}
	for tier, kind := range tierKinds {
		text := fmt.Sprintf(tierObjects, kind, tier, m.version, map[string]string{broken: crashes}[tier])
		if tier == "db" {
			text += strings.Join(m.claims, "")
		}
		m.write(m.t, tier+".yaml", text)
	}
	file := m.write(m.t, "tazuna.yaml", projectFile)
	arguments := []string{"apply", "--yes", "-f", file, "-n", m.id, "--record-namespace", m.id, "--prune", "--fail-fast", "--summary"}
	if broken != "" {
		arguments = append(arguments, "--wait-timeout", "15s")
	}
	return m.prepare(m.t, append(arguments, flags...)...).run(m.t)
}

func (m *onCall) editTwice(tier string) {
	name := tierKinds[tier] + "/" + tier
	time.Sleep(2 * time.Second)
	m.callTool(m.t, "kubectl", "patch", name, "-n", m.id, "-p", `{"spec":{"template":{"metadata":{"annotations":{`+crashes+`}}}}}`)
	require.NotEmpty(m.t, m.askStatus(tier))
	m.callTool(m.t, "kubectl", "set", "env", name, "-n", m.id, "LOG_LEVEL=debug")
}

func (m *onCall) followSteps(tier, output string) {
	var followed []string
	for {
		step := findWritingStep(output)
		if step == "" {
			step = m.askStatus(tier)
		}
		if step == "" {
			require.NotEmpty(m.t, followed)
			return
		}
		m.t.Logf("step %d: %s", len(followed)+1, step)
		identity := step
		if strings.Contains(step, "delete pod/") { // the Pods of a StatefulSet share a name
			identity += fmt.Sprint(m.listLive(m.t, "apps", "statefulsets")[0].GetGeneration())
		}
		require.NotContains(m.t, followed, identity)
		require.Less(m.t, len(followed), maxAdvisedSteps)
		followed = append(followed, identity)
		output = ""
		for command := range strings.SplitSeq(step, " && ") {
			output += m.paste(strings.Fields(strings.ReplaceAll(command, "'", "")))
		}
	}
}

func (m *onCall) paste(words []string) string {
	if words[1] == "delete" { // kubectl may wait for the Pod's successor
		words = append(words, "--wait=false")
	}
	if words[1] != "tazuna" {
		m.callTool(m.t, words[0], words[1:]...)
		return ""
	}
	return m.prepare(m.t, append(words[2:], "--yes", "--wait-timeout", "30s")...).run(m.t).text
}

// askStatus returns "" once the tier is ready. Each incident here has a repair, so status must name one.
func (m *onCall) askStatus(tier string) string {
	var last outcome
	for range 30 {
		time.Sleep(3 * time.Second) // the controllers react to the last write
		last = m.prepare(m.t, "status", tier, tierKinds[tier]+"/"+tier, "-n", m.id, "--record-namespace", m.id, "--exit-code").run(m.t)
		if step := findWritingStep(last.text); step != "" || last.code == 0 {
			return step
		}
	}
	require.FailNow(m.t, "the tier isn't ready, and status advises no repair", last.text)
	return ""
}

func findWritingStep(output string) string {
	var commands []string
	for _, match := range writingStep.FindAllStringSubmatch(output, -1) {
		commands = append(commands, match[1])
	}
	return strings.Join(commands, " && ")
}

func (m *onCall) listNames(resource string) (names []string) {
	for _, u := range m.listLive(m.t, "", resource) {
		if u.GetDeletionTimestamp() == nil {
			names = append(names, u.GetName())
		}
	}
	return names
}
