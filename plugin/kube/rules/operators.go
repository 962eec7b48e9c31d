package rules

import (
	_ "embed"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/expression"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

//go:embed operators.yaml
var operatorsText string

// operatorRow is a row in the table of operators. operators.yaml explains its fields.
type operatorRow struct {
	WaitRule
	answers, trustsGeneration bool
	lacksAddress              *expression.Condition
}

var readOperators = sync.OnceValues(func() (rows []operatorRow, err error) {
	loader := &Loader{}
	r := loader.newReader("table of operators")
	for _, d := range r.Documents([]byte(operatorsText)) {
		each(r, &rows, r.operatorRow)(d.Root, "")
	}
	_, err = loader.result(r)
	return rows, err
})

func (r *reader) operatorRow(n *yamlio.Node, at string) operatorRow {
	row := operatorRow{answers: true, trustsGeneration: true}
	known := append(r.waitFields(&row.WaitRule),
		yamlio.Field{Key: "answers", Read: func(v *yamlio.Node, at string) { row.answers = r.Bool(v, at) }},
		yamlio.Field{Key: "trustsGeneration", Read: func(v *yamlio.Node, at string) { row.trustsGeneration = r.Bool(v, at) }},
		yamlio.Field{Key: "lacksAddress", Read: func(v *yamlio.Node, at string) { row.lacksAddress = r.expression(v, at) }},
	)
	r.strict(n, at, known, func() []string { return absent("resourceMatchers", len(row.Matchers) == 0) })
	return row
}

// findOperatorRow returns nil for a kind that isn't in the table.
func findOperatorRow(live *unstructured.Unstructured) (*operatorRow, error) {
	group := live.GroupVersionKind().Group
	if kinds.IsBuiltIn(group) || !strings.Contains(operatorsText, group) { // most runs needn't compile the table
		return nil, nil
	}
	rows, err := readOperators()
	if err != nil {
		return nil, err
	}
	for i := range rows {
		if selectsAny(rows[i].Matchers, live.Object) {
			return &rows[i], nil
		}
	}
	return nil, nil
}

// ExpectsAnswer reports whether an operator writes the status of a custom resource. For a kind that isn't in the
// table of operators, it returns guess.
func ExpectsAnswer(live *unstructured.Unstructured, guess bool) bool {
	row, err := findOperatorRow(live)
	if err != nil || row == nil { // judgeByOperator reports the error
		return guess
	}
	return row.answers
}

// judgeByOperator is the rule for the kinds in the table of operators.
func judgeByOperator(live *unstructured.Unstructured) (readiness.Verdict, bool) {
	row, err := findOperatorRow(live)
	if err != nil {
		return readiness.Verdict{State: readiness.Failed, Reason: err.Error()}, true
	}
	if row == nil || (len(row.Conditions) == 0 && !row.hasExpression()) {
		return readiness.Verdict{}, false
	}
	verdict := row.judge(live.Object)
	if isTrue(row.lacksAddress, live.Object) {
		verdict = readiness.AwaitAddress()
	}
	return readiness.ByRow(live, verdict, row.trustsGeneration), true
}
