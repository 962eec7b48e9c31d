//go:build unix

package runtime

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/lifecycle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release"
)

// modelTemplates has a claim that only an installation renders, and a migration with a random name.
const modelTemplates = `apiVersion: v1
kind: ConfigMap
metadata: {name: d8a-shop-config}
data: {state: "{{ .Application.Package.Version }} {{ .Values.replicas }} {{ .Values.internal.peers }}"}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: d8a-shop-migrate-{{ randAlphaNum 12 | lower }}
  labels: {migration: "{{ .Release.Revision }}"}
  annotations: {helm.sh/hook: pre-upgrade}
{{- if .Release.IsInstall }}
---
` + claimTemplate + `{{- end }}
`

// model changes an application at random, and knows what the cluster must have afterwards.
type model struct {
	*testbed
	random    *rand.Rand
	shop      Desired
	hasModule bool
	peers     int
	// edits counts the changes of the objects that the hook "check" watches.
	edits int
	// claim is the UID of the claim, or "" after a step that may uninstall the release.
	claim types.UID
	// interruptions counts the steps that may cancel an apply.
	interruptions int

	applies  sync.Mutex
	canceled int
	// upgrades counts the finished upgrades since the last check of the migrations.
	upgrades int
}

// observedReleases counts the applies of a model.
type observedReleases struct {
	Releases
	m *model
}

func (o observedReleases) Upgrade(ctx context.Context, r release.Request) (release.Outcome, error) {
	out, err := o.Releases.Upgrade(ctx, r)
	o.m.applies.Lock()
	defer o.m.applies.Unlock()
	switch {
	case err != nil && ctx.Err() != nil:
		o.m.canceled++
	case out.Upgraded && out.Mode.Upgrade:
		o.m.upgrades++
	}
	return out, err
}

func (m *model) setModule(enabled bool) {
	if m.hasModule = enabled; enabled {
		m.modules("ingress")
	} else {
		m.modules()
	}
}

func (m *model) changeSpec(change func()) {
	change()
	m.interruptions++
	m.copyStatus(&m.shop)
	m.update(m.shop)
}

func (m *model) restart() {
	m.interruptions++
	m.restartWith(&m.shop)
	m.setModule(m.hasModule)
}

// step makes one random change, and returns its name.
func (m *model) step() string {
	switch m.random.IntN(14) {
	case 0, 1:
		m.changeSpec(func() { m.shop.Settings = map[string]any{"replicas": m.random.Int64N(4)} })
		return "settings"
	case 2:
		m.changeSpec(func() { m.shop.Version = fmt.Sprintf("v1.%d.0", m.random.IntN(3)) })
		return m.shop.Version
	case 3:
		m.changeSpec(func() { m.shop.Maintenance = !m.shop.Maintenance })
		return "maintenance"
	case 4:
		m.setModule(!m.hasModule)
		m.claim = ""
		return "module"
	case 5:
		m.restart()
		return "restart"
	case 6:
		_ = m.client.Delete(m.t.Context(), m.mapping("v1", "ConfigMap"), m.ns, "d8a-shop-config", cluster.DeleteOptions{}) // it may be missing
		m.checkDrift()
		return "deletion"
	case 7, 8, 9, 10:
		return m.changeCheckedObject()
	}
	m.peers++
	m.create(fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, metadata: {name: peers}, data: {count: "%d"}}`, m.peers))
	return "values"
}

// settle waits until the cluster matches the model, and checks the claim.
func (m *model) settle() {
	if !m.hasModule {
		m.waitState(m.shop, lifecycle.Suspended)
		m.waitFor("the release is uninstalled", func() bool { return m.revision(m.shop) == nil && m.get("v1", "ConfigMap", "d8a-shop-config") == nil })
		m.setModule(true)
	}
	if m.shop.Maintenance {
		m.waitState(m.shop, lifecycle.Settled)
		m.changeSpec(func() { m.shop.Maintenance = false })
	}
	want := fmt.Sprint(m.shop.Version, " ", m.shop.Settings["replicas"], " ", m.peers)
	m.waitFor("the cluster has "+want, func() bool {
		m.checkDrift()
		isApplied := m.data("d8a-shop-config", "state") == want
		v, _ := m.find(m.shop.InstanceName())
		return isApplied && v.state == lifecycle.Settled
	})
	claim := m.get("v1", "PersistentVolumeClaim", "d8a-shop-data")
	require.NotNil(m.t, claim)
	require.Nil(m.t, claim.GetDeletionTimestamp())
	require.Equal(m.t, cmp.Or(m.claim, claim.GetUID()), claim.GetUID(), "the claim was lost without a suspension")
	m.claim = claim.GetUID()
}

// checkMigrations compares the migrations since the last call with the upgrades, and deletes them.
func (m *model) checkMigrations(wasUninstalled bool) {
	all, err := m.client.List(m.t.Context(), m.mapping("v1", "ConfigMap"), cluster.ListOptions{Namespace: m.ns, LabelSelector: "migration"})
	require.NoError(m.t, err)
	byRevision := map[string]*unstructured.Unstructured{}
	for _, u := range all {
		revision := u.GetLabels()["migration"]
		require.True(m.t, wasUninstalled || byRevision[revision] == nil, "revision %s has migrated twice", revision)
		byRevision[revision] = u
		require.NoError(m.t, m.client.Delete(m.t.Context(), m.mapping("v1", "ConfigMap"), m.ns, u.GetName(), cluster.DeleteOptions{}))
	}
	m.applies.Lock()
	defer m.applies.Unlock()
	require.LessOrEqual(m.t, m.canceled, m.interruptions, "only a change of the spec or a restart cancels an apply")
	require.GreaterOrEqual(m.t, len(all), m.upgrades, "every upgrade migrates")
	require.LessOrEqual(m.t, len(all), m.upgrades+m.canceled, "no upgrade migrates twice")
	m.canceled, m.interruptions, m.upgrades = 0, 0, 0
}

// TestRandomChangesSettle drives the rules of package lifecycle in a real cluster, with bursts of
// changes that overlap the runs. TAZUNA_TEST_SEED selects other sequences, and
// TAZUNA_TEST_SEQUENCES the number of bursts.
func TestRandomChangesSettle(t *testing.T) {
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("TAZUNA_TEST_SEED"), "1"), 10, 64)
	require.NoError(t, err)
	bursts, err := strconv.Atoi(cmp.Or(os.Getenv("TAZUNA_TEST_SEQUENCES"), "12"))
	require.NoError(t, err)
	m := newModel(t, seed)
	for range bursts {
		var steps []string
		for range 1 + m.random.IntN(5) {
			steps = append(steps, m.step())
			time.Sleep(time.Duration(m.random.IntN(150)) * time.Millisecond) // the next step meets another phase of the run
		}
		t.Log(steps)
		wasUninstalled := m.claim == ""
		m.settle()
		m.checkReadiness()
		m.stop() // no apply runs during the check
		m.checkMigrations(wasUninstalled)
		before := m.revision(m.shop)
		m.restart()
		m.settle()
		if before.Deployed() {
			assert.Equal(t, before.Number, m.revision(m.shop).Number, "a restart makes no revision")
		}
	}
	m.waitRemoved(m.shop)
	assert.Nil(t, m.get("v1", "PersistentVolumeClaim", "d8a-shop-data"))
}

func newModel(t *testing.T, seed uint64) *model {
	t.Helper()
	m := &model{testbed: newTestbed(t), random: rand.New(rand.NewPCG(seed, 0)), hasModule: true}
	m.signs, m.retry = true, queue.Retry{First: 50 * time.Millisecond, Max: time.Second}
	m.wrap = func(r Releases) Releases { return observedReleases{r, m} }
	files := map[string]string{
		"templates/all.yaml": modelTemplates, "hooks/start.sh": "", "hooks/before.sh": "", "hooks/after.sh": "", "hooks/down.sh": "", "hooks/gone.sh": "",
		"hooks/peers.sh": m.shell("peers", `kubernetes: [{name: peers, apiVersion: v1, kind: ConfigMap, nameSelector: {matchNames: [peers]}, jqFilter: .data.count, includeSnapshotsFrom: [peers]}]`,
			`n=$(grep -o '"filterResult":"[0-9]*"' $BINDING_CONTEXT_PATH | tr -dc '0-9\n' | sort -n | tail -n 1)
echo '{"op":"add","path":"/internal/peers","value":'${n:-0}'}' > $VALUES_JSON_PATCH_PATH`),
	}
	files["hooks/check.sh"] = m.shell("check", checkConfig, m.checkScript())
	for minor := range 3 {
		m.pack(fmt.Sprintf("v1.%d.0", minor), files)
	}
	m.shop = m.desired("shop", "v1.0.0")
	m.shop.Settings = map[string]any{"replicas": int64(1)}
	m.start(m.shop)
	m.settle()
	return m
}
