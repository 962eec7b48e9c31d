package saved

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestOlderPlanMayLackTheDefaultsOfANewPort(t *testing.T) {
	written := map[string]any{"name": "http", "port": int64(90)}
	showing := func(port map[string]any) report.Object {
		at := fieldpath.MakePathOrDie("ports", fieldpath.KeyByFields("port", 90, "protocol", "TCP"))
		return report.Object{
			After:       map[string]any{"ports": []any{port}},
			Differences: []plan.Difference{{At: at, HasDesired: true, Desired: port}},
		}
	}
	current := showing(map[string]any{"name": "http", "port": int64(90), "protocol": "TCP", "targetPort": int64(90)})
	now := &File{desired: map[object.Ref]map[string]any{{}: showing(written).After}}
	assert.True(t, now.hasShownValues(object.Ref{}, current, current))
	assert.True(t, now.hasShownValues(object.Ref{}, showing(written), current))
	assert.False(t, now.hasShownValues(object.Ref{}, showing(map[string]any{"port": int64(90)}), current))
	assert.False(t, now.hasShownValues(object.Ref{}, showing(map[string]any{"name": "http", "port": int64(90), "targetPort": int64(80)}), current))
}

func TestSavedHookHasNoFieldThatOlderVersionsRefuse(t *testing.T) {
	hook := &plan.Object{Op: plan.OpUpdate, HookEvents: []string{"pre-upgrade"}}
	file, err := Make(&plan.Plan{Hooks: []*plan.Object{hook}}, Digester{}, About{})
	require.NoError(t, err)
	require.Len(t, file.Report.Hooks, 1)
	assert.Empty(t, file.Report.Hooks[0].HookEvents)
}

func TestValueThatOneVersionMasksIsNoChange(t *testing.T) {
	const mark = "<-- value not shown (#1)"
	showing := func(name, image string, desired any) report.Object {
		at := fieldpath.MakePathOrDie("containers", fieldpath.KeyByFields("name", "shop"), "image")
		return report.Object{
			After:       map[string]any{"containers": []any{map[string]any{"name": name, "image": image}}},
			Differences: []plan.Difference{{At: at, HasDesired: true, Desired: desired}},
		}
	}
	plain := showing("shop", "shop:2", "shop:2")
	assert.True(t, sameValues(showing("shop", mark, mark), plain, nil))
	assert.True(t, sameValues(plain, showing("shop", mark, mark), nil))
	assert.True(t, sameValues(showing(mark, mark, nil), plain, nil))
	assert.False(t, sameValues(showing("shop", "shop:2", nil), plain, nil))
	assert.False(t, sameValues(showing(mark, "shop:1", nil), plain, nil))
}
