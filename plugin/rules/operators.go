package rules

import (
	_ "embed"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

//go:embed operators.yaml
var operatorsText string

var readOperators = sync.OnceValues(func() (Config, error) {
	return Parse([]byte(operatorsText), "table of operators")
})

// judgeByOperator is the rule for the kinds in the table of operators.
func judgeByOperator(live *unstructured.Unstructured) (readiness.Verdict, bool) {
	group := live.GroupVersionKind().Group
	if kinds.IsBuiltIn(group) || !strings.Contains(operatorsText, group) { // most runs needn't compile the table
		return readiness.Verdict{}, false
	}
	table, err := readOperators()
	if err != nil {
		return readiness.Verdict{State: readiness.Failed, Reason: err.Error()}, true
	}
	verdict, hasRow := judgeWait(table.WaitRules, live.Object)
	if !hasRow {
		return readiness.Verdict{}, false
	}
	return readiness.ByRow(live, verdict), true
}
