package planner

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestPredecessorNeedsAReferenceOrAHash(t *testing.T) {
	// A word is a ConfigMap. With a leading ">", it is a Pod that refers to that name.
	objects := func(words string) (all []object.Object) {
		for word := range strings.FieldsSeq(words) {
			text := fmt.Sprintf("{apiVersion: v1, kind: ConfigMap, metadata: {name: %s, namespace: shop}}", word)
			if name, isPod := strings.CutPrefix(word, ">"); isPod {
				text = fmt.Sprintf("{apiVersion: v1, kind: Pod, metadata: {name: p, namespace: shop}, spec: {volumes: [{name: v, configMap: {name: %s}}]}}", name)
			}
			all = append(all, object.Object{Body: fixture.Body(t, text)})
		}
		return all
	}
	for name, tt := range map[string]struct{ before, after, want string }{
		"hashes of kustomize":       {"a-5f8g2hk4mt", "a-bcd5f8g2hk", "a-5f8g2hk4mt"},
		"hashes of a chart":         {"a-0a1b2c3d", "a-ffe01234", "a-0a1b2c3d"},
		"any suffix with reference": {"a-v1 >a-v1", "a-v2 >a-v2", "a-v1"},
		"a hash is switched on":     {"a >a", "a-0a1b2c3d >a-0a1b2c3d", "a"},
		"the reference decides":     {"a-000000 a-111111 a-222222 >a-111111", "a-333333 >a-333333", "a-111111"},
		"back to an existing one":   {"a-000000 a-111111 >a-111111", "a-000000 >a-000000", "a-111111"},
		"words aren't hashes":       {"dashboard-nodes", "dashboard-volumes", ""},
		"another name":              {"a-000000 >a-000000", "b-111111 >b-111111", ""},
		"the old one stays":         {"a-000000 >a-000000", "a-000000 a-111111 >a-111111", ""},
		"two new ones":              {"a-000000", "a-111111 a-222222", ""},
	} {
		t.Run(name, func(t *testing.T) {
			got := ""
			for _, o := range Against(objects(tt.after), objects(tt.before), nil, nil).Objects {
				if o.Predecessor != nil {
					got += o.Predecessor.Ref.Name
				}
			}
			assert.Equal(t, tt.want, got)
		})
	}
}

func TestPredecessorKeepsItsSecretsMasked(t *testing.T) {
	const old = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a-000000, namespace: shop}, data: {token: horse, mode: slow}}"
	configMap := object.Ref{Kind: "ConfigMap"}
	for name, tt := range map[string]struct {
		masking plan.Masking
		applied string
	}{
		"the record masks the value": {plan.Masking{Recorded: mask.HidePaths(configMap, []object.Path{{"data", "token"}})}, old},
		"the record doesn't tell":    {plan.Masking{Unknown: true}, old},
		"the key was added by hand":  {applied: strings.Replace(old, "token: horse, ", "", 1)},
	} {
		t.Run(name, func(t *testing.T) {
			p := Against(fixture.Objects(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: a-111111, namespace: shop}, data: {mode: fast}}"), nil, nil, nil)
			setPredecessor(p.Objects[0], &plan.Object{Ref: configMap, Live: fixture.Body(t, old), Masking: tt.masking}, fixture.Body(t, tt.applied))
			text, err := json.Marshal(report.New(plan.NewReview(p), mask.New(nil)))
			require.NoError(t, err)
			assert.Contains(t, string(text), `"token"`)
			assert.NotContains(t, string(text), "horse")
		})
	}
}
