package chaos

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

const (
	projectFile = `spec:
  project: ID
  manifests:
    - {name: db, type: yaml, path: db.yaml}
    - {name: api, type: yaml, path: api.yaml}
    - {name: web, type: yaml, path: web.yaml, dependsOn: [api]}
`
	migrationJob = `apiVersion: batch/v1
kind: Job
metadata: {name: %s}
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 1
  template:
    metadata: {annotations: {%s}}
    spec: {restartPolicy: Never, containers: [{name: main, image: "migrate:%d"}]}
`
)

var advisedRollback = regexp.MustCompile(`Next: kubectl.tazuna (rollback .*)`)

func listProjectManifests() []string { return []string{"db", "api", "web"} }

// setting is a ConfigMap of a project.
type setting struct{ manifest, value string }

// migration is the Job of a manifest.
type migration struct {
	version  int
	isBroken bool
}

// projectFiles has the settings by name, and the migrations by manifest.
type projectFiles struct {
	settings   map[string]setting
	migrations map[string]migration
}

func (f projectFiles) clone() projectFiles {
	return projectFiles{maps.Clone(f.settings), maps.Clone(f.migrations)}
}

func (f projectFiles) isBroken() bool {
	return slices.ContainsFunc(listProjectManifests(), func(name string) bool { return f.migrations[name].isBroken })
}

// project plays releases of three manifests. A release must fail exactly if it has a broken migration. The advised
// rollback must restore the last release that has succeeded, without running a Job.
type project struct {
	*testbed
	t      *testing.T
	random *rand.Rand
	files  projectFiles
	// good has the files of the last run that has succeeded.
	good projectFiles
	// foreign has the ConfigMaps that another user has created since then. A rollback keeps them, with their first value.
	foreign []string
	// advice has the arguments of the last advised rollback.
	advice []string
}

func newProject(t *testing.T, p plane, seed uint64) *project {
	t.Helper()
	m := &project{testbed: newTestbed(t, p, "project"), t: t, random: rand.New(rand.NewPCG(seed, 3))}
	m.files = projectFiles{map[string]setting{}, map[string]migration{}}
	for _, name := range listProjectManifests() {
		m.files.settings[name] = setting{name, "first"}
	}
	m.release()
	return m
}

func (m *project) step() {
	manifest := pick(m.random, listProjectManifests())
	choice := m.random.IntN(10)
	switch {
	case m.advice != nil && choice < 3:
		m.rollBack()
		return
	case m.files.isBroken() && choice == 3: // a pipeline repeats its job
		m.awaitRemovedJobs()
	case m.files.isBroken() && choice == 4:
		m.fixMigrations()
	default:
		m.files.migrations[manifest] = migration{version: m.runs, isBroken: m.random.IntN(4) > 0}
		for i := range 3 {
			m.changeSetting(fmt.Sprintf("s%d-%d", m.runs, i))
		}
	}
	m.release()
}

func (m *project) fixMigrations() {
	for name, job := range m.files.migrations {
		if job.isBroken {
			m.files.migrations[name] = migration{version: m.runs}
		}
	}
}

// changeSetting adds, adopts, removes, changes or moves a ConfigMap. unique is a new name and a new value.
func (m *project) changeSetting(unique string) {
	settings := m.files.settings
	name := pick(m.random, slices.Sorted(maps.Keys(settings)))
	manifest := pick(m.random, listProjectManifests())
	switch m.random.IntN(7) {
	case 0:
		settings[unique] = setting{manifest, unique}
	case 1:
		m.create(m.t, schema.GroupVersionResource{Version: "v1", Resource: "configmaps"}, m.formatSetting(unique, "foreign"))
		m.foreign = append(m.foreign, unique)
		settings[unique] = setting{manifest, unique}
	case 2:
		if len(settings) > 2 && !slices.Contains(m.foreign, name) {
			delete(settings, name)
		}
	case 3:
		settings[name] = setting{manifest, settings[name].value}
	case 4:
		settings[name] = setting{manifest, unique}
	default:
		settings[name] = setting{settings[name].manifest, unique}
	}
}

func (m *project) formatSetting(name, value string) string {
	return fmt.Sprintf(`{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":%q,"namespace":%q},"data":{"v":%q}}`,
		name, m.id, value)
}

// writeFiles returns the path of the tazuna.yaml.
func (m *project) writeFiles() string {
	for _, manifest := range listProjectManifests() {
		job := m.files.migrations[manifest]
		annotation := ""
		if job.isBroken {
			annotation = `standin.tazuna.dev/fail: "3"`
		}
		documents := []string{fmt.Sprintf(migrationJob, manifest, annotation, job.version)}
		for _, name := range slices.Sorted(maps.Keys(m.files.settings)) {
			if s := m.files.settings[name]; s.manifest == manifest {
				documents = append(documents, m.formatSetting(name, s.value))
			}
		}
		m.write(m.t, manifest+".yaml", strings.Join(documents, "\n---\n"))
	}
	return m.write(m.t, "tazuna.yaml", projectFile)
}

func (m *project) release() {
	o := m.prepare(m.t, "apply", "--yes", "-f", m.writeFiles(), "-n", m.id, "--summary", "--progress", "none",
		"--prune", "--adopt", "--force-conflicts", "--history-max", "5", "--fail-on=-undone-rollback").run(m.t)
	m.t.Logf("apply %v: %s", m.files, o.text)
	require.Equal(m.t, m.files.isBroken(), o.code != 0)
	if o.code == 0 {
		m.good = m.files.clone()
		m.foreign = nil
		m.advice = nil
		return
	}
	found := advisedRollback.FindStringSubmatch(o.text)
	require.NotNil(m.t, found, "the run advises no rollback")
	m.advice = strings.Fields(strings.ReplaceAll(found[1], "'", ""))
}

// rollBack runs the advised command. Then it reverts the files, as a team would.
func (m *project) rollBack() {
	o := m.must(m.t, append(m.advice, "--yes")...)
	m.t.Logf("%s: %s", m.advice, o.text)
	require.NotRegexp(m.t, `(create|replace) +Job`, o.text)

	want := map[string]string{}
	for name, s := range m.good.settings {
		want[name] = s.value
	}
	for _, name := range m.foreign {
		want[name] = "foreign"
	}
	require.Equal(m.t, want, m.readSettings())
	m.files = m.good.clone()
	m.checkRecords()

	for _, name := range m.foreign {
		m.files.settings[name] = setting{"db", "foreign"}
	}
	m.release()
}

// checkRecords checks that each object is back in its manifest, and that no migration would run again.
func (m *project) checkRecords() {
	var diff struct {
		Objects []struct{ Name, Op string }
	}
	run := m.prepare(m.t, "diff", "-f", m.writeFiles(), "-n", m.id, "-o", "json")
	run.command.Stderr = nil
	require.NoError(m.t, json.Unmarshal([]byte(run.run(m.t).text), &diff))
	for _, o := range diff.Objects {
		require.Contains(m.t, []string{"", "none"}, o.Op, o.Name)
	}
}

func (m *project) readSettings() map[string]string {
	values := map[string]string{}
	for _, u := range m.listLive(m.t, "", "configmaps") {
		if value := fields.TextAt(u.Object, "data", "v"); value != "" {
			values[u.GetName()] = value
		}
	}
	return values
}

func (m *project) awaitRemovedJobs() {
	require.Eventually(m.t, func() bool { return len(m.listLive(m.t, "batch", "jobs")) == 0 }, longestRun, 200*time.Millisecond)
}
