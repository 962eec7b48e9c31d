package planner

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestAgainst(t *testing.T) {
	base := fixture.Objects(t, `
apiVersion: v1
kind: ConfigMap
metadata: {name: same}
data: {b: "2", a: "1"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: changed}
data: {a: "1", old: x}
---
apiVersion: v1
kind: Secret
metadata: {name: gone}
stringData: {a: b}
---
apiVersion: demo.example/v1
kind: Thing
metadata: {name: status}
status: {a: 1}
`)
	desired := fixture.Objects(t, `
apiVersion: v1
kind: ConfigMap
metadata: {name: same}
data: {a: "1", b: "2"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: changed}
data: {a: "2"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: new}
---
apiVersion: demo.example/v1
kind: Thing
metadata: {name: status}
status: {a: 2}
`)
	p := Against(desired, base, nil, nil)
	ops := map[string]plan.Op{}
	for _, o := range p.Objects {
		ops[o.Ref.Name] = o.Op
	}
	require.Equal(t, map[string]plan.Op{"same": plan.OpNone, "changed": plan.OpUpdate, "new": plan.OpCreate, "gone": plan.OpDelete, "status": plan.OpUpdate}, ops)
	require.ElementsMatch(t, []string{"change .data.a", "remove .data.old"}, lines(p.Objects[1].Differences))
	require.NotContains(t, report.New(plan.NewReview(p), mask.New(nil)).Objects[4].Before["data"], "b", "secrets are masked here too")
}
