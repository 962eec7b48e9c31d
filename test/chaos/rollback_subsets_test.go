package chaos

import (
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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

const (
	// shopTemplate uses one word for the user, the database, the namespace and a part of the image.
	shopTemplate = `{apiVersion: v1, kind: Secret, metadata: {name: {{ .Release.Name }}}, stringData: {user: ID, database: ID}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ .Release.Name }}, labels: {chart: ID-{{ .Values.tag }}}}
spec:
  selector: {matchLabels: {app: {{ .Release.Name }}}}
  template:
    metadata:
      labels: {app: {{ .Release.Name }}}
      annotations: { {{ if .Values.isBroken }}standin.tazuna.dev/waiting: InvalidImageName{{ end }} }
    spec: {containers: [{name: ID, image: "r.example/ID/app:{{ .Values.tag }}", readinessProbe: {tcpSocket: {port: 80}}}]}
`
	shopManifest = "    - {name: %s, type: helm, path: chart, helm: {values: {tag: %d, isBroken: %t}}, dependsOn: [%s]}\n"
)

func listShopManifests() []string { return []string{"cart", "search", "stock", "report"} }

// imageTags has a tag for each manifest.
type imageTags map[string]int

// adoptedCharts plays incidents of releases that were taken over from Helm. In each, one manifest stays broken for some
// runs, and a rollback names a random subset of the manifests.
type adoptedCharts struct {
	*testbed
	t      *testing.T
	random *rand.Rand
	// releases has the tags after each run of the incident.
	releases []imageTags
}

func newAdoptedCharts(t *testing.T, p plane, seed uint64) *adoptedCharts {
	t.Helper()
	m := &adoptedCharts{testbed: newTestbed(t, p, "shop"), t: t, random: rand.New(rand.NewPCG(seed, 4))}
	require.NoError(t, os.MkdirAll(filepath.Join(m.home, "chart", "templates"), 0o700))
	m.write(t, "chart/templates/all.yaml", shopTemplate)
	chart := filepath.Dir(m.write(t, "chart/Chart.yaml", "{apiVersion: v2, name: ID, version: 1.0.0}"))
	for _, name := range listShopManifests() {
		m.callTool(t, "helm", "install", name, chart, "--set", "tag=0")
	}
	return m
}

func (m *adoptedCharts) playIncident() {
	m.releases = []imageTags{m.readTags()}
	m.release(listShopManifests(), "")
	broken := pick(m.random, listShopManifests())
	for range 1 + m.random.IntN(3) {
		m.release(append(m.pickSubset(), broken), broken)
	}
	named := m.pickSubset()
	o := m.must(m.t, "rollback", strings.Join(named, ","), "-n", m.id, "--yes")
	require.Equal(m.t, m.predictRollback(named, broken), m.readTags(), "%s is broken in %v, rollback %s: %s", broken, m.releases, named, o.text)
	m.release(listShopManifests(), "")
}

// predictRollback undoes all failed runs if the broken manifest is named, and otherwise the last run of the named ones.
func (m *adoptedCharts) predictRollback(named []string, broken string) imageTags {
	current := m.releases[len(m.releases)-1]
	destination := m.releases[1]
	for _, earlier := range m.releases {
		differs := func(name string) bool { return earlier[name] != current[name] }
		if !slices.Contains(named, broken) && slices.ContainsFunc(named, differs) {
			destination = earlier
		}
	}
	want := maps.Clone(current)
	for _, name := range named {
		want[name] = destination[name]
	}
	return want
}

func (m *adoptedCharts) pickSubset() []string {
	names := listShopManifests()
	m.random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	return names[:1+m.random.IntN(len(names)-1)]
}

// release gives the changed manifests a new tag. The broken one comes last, so the others succeed.
func (m *adoptedCharts) release(changed []string, broken string) {
	tags := maps.Clone(m.releases[len(m.releases)-1])
	for _, name := range changed {
		tags[name] = m.runs + 1
	}
	m.releases = append(m.releases, tags)

	file := "spec:\n  manifests:\n"
	for _, name := range listShopManifests() {
		after := slices.DeleteFunc(listShopManifests(), func(other string) bool { return name != broken || other == name })
		file += fmt.Sprintf(shopManifest, name, tags[name], name == broken, strings.Join(after, ","))
	}
	o := m.prepare(m.t, "apply", "--yes", "-f", m.write(m.t, "tazuna.yaml", file), "-n", m.id, "--adopt", "--fail-fast").run(m.t)
	require.Equal(m.t, broken != "", o.code != 0, o.text)
}

func (m *adoptedCharts) readTags() imageTags {
	deployments := schema.GroupVersionResource{Group: "apps", Version: "v1", Resource: "deployments"}
	list, err := m.client.Resource(deployments).Namespace(m.id).List(m.t.Context(), metav1.ListOptions{})
	require.NoError(m.t, err)
	tags := imageTags{}
	for _, u := range list.Items {
		image := object.Path{"spec", "template", "spec", "containers", "0", "image"}.In(u.Object)
		_, tag, _ := strings.Cut(fmt.Sprint(image), ":")
		tags[u.GetName()], err = strconv.Atoi(tag)
		require.NoError(m.t, err)
	}
	return tags
}
