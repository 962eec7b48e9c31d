package saved

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
)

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
	assert.False(t, sameValues(showing("shop", "shop:2", nil), plain, nil))
	assert.False(t, sameValues(showing(mark, "shop:1", nil), plain, nil))
}
