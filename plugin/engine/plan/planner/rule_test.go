package planner

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

// ruleCase has the versions of one object, without its kind and name. An empty version is missing.
type ruleCase struct {
	rule                   objectRule
	kind                   string
	desired, applied, live string
	// owners maps MANAGER/OPERATION[/SUBRESOURCE] to its fields. others are further live objects.
	owners map[string]string
	others string
	// given sets further facts.
	given []change
	// want has the result of describeChanges.
	want string
}

const (
	configMapKind  = "apiVersion: v1, kind: ConfigMap"
	secretKind     = "apiVersion: v1, kind: Secret"
	serviceKind    = "apiVersion: v1, kind: Service"
	claimKind      = "apiVersion: v1, kind: PersistentVolumeClaim"
	deploymentKind = "apiVersion: apps/v1, kind: Deployment"
	jobKind        = "apiVersion: batch/v1, kind: Job"
	customKind     = "apiVersion: example.com/v1, kind: Pool"
)

func runRuleCases(t *testing.T, cases map[string]ruleCase) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			s := c.newSubject(t)
			before := describeSubject(s)
			decided, err := c.rule(t.Context(), s)
			require.NoError(t, err)
			require.Equal(t, before, describeSubject(s), "a rule changes nothing itself")
			for _, change := range decided {
				change(s)
			}
			assert.Equal(t, c.want, describeChanges(before, describeSubject(s)))
		})
	}
}

func (c ruleCase) newSubject(t *testing.T) *subject {
	t.Helper()
	read := func(text string) map[string]any {
		if text == "" {
			return nil
		}
		const name = "metadata: {name: a, namespace: shop, "
		if !strings.HasPrefix(text, "metadata: {") {
			text = "metadata: {}, " + text
		}
		return fixture.Body(t, "{"+c.kind+", "+name+strings.TrimPrefix(text, "metadata: {")+"}")
	}
	reader := &stub.Cluster{Objects: fixture.Objects(t, c.others)}
	p := &Planner{Cluster: reader, Policy: ManifestPolicy(), currentInputs: withRules()}
	p.Rules = defaultRules(t)
	in := Input{Manifest: "m", Record: state.RecordOf("m", nil)}
	s := newSubject(t.Context(), p, &planContext{pods: pods.NewReader(reader)}, in, object.Object{Body: read(c.desired)})
	require.NoError(t, s.Err)
	s.Live = read(c.live)
	s.Request.Send = s.Desired.Body
	s.comparison = &comparison{
		procedure: ownProcedure{},
		custom:    !kinds.IsBuiltIn(s.Ref.Group),
		files:     s.Desired.Body,
		desired:   s.Desired.Body,
		applied:   read(c.applied),
		last:      read(c.applied),
		live:      s.Live,
		ownership: managed(t, c.owners),
	}
	for _, set := range c.given {
		set(s)
	}
	s.comparison.policy = p.Policy
	return s
}

// describeSubject has one line for each fact that a decision can change.
func describeSubject(s *subject) sets.Set[string] {
	c := s.comparison
	facts := sets.New("op " + strings.TrimSpace(string(s.Op)+" "+string(s.Remedy)))
	for word, paths := range map[string][]fieldpath.Path{"leave": c.left, "ignore": c.ignored, "exempt": s.Diff.LeftToCluster, "edit": s.Diff.KeptEdits} {
		for _, p := range paths {
			facts.Insert(word + " " + p.String())
		}
	}
	for word, body := range map[string]map[string]any{"send": s.Request.Send, "applied": c.applied} {
		describeLeaves(facts, word+" ", body)
	}
	for word, holds := range map[string]bool{
		"note": len(s.Findings) > 0, "remark": len(s.planFindings) > 0, "reason": s.Reason != "", "again": s.lesson != nil,
		"overrule": c.autoscalerDeparted || c.derivesTypes, "patch": c.sendsRepeats, "repeats": s.Request.HasRepeats,
		"overwrites": s.Ownership.OverwritesForeign, "takes": len(s.Ownership.TakenFrom) > 0, "noop": s.Strategy.Noop,
		"adopts": slices.ContainsFunc(c.ownership.Entries, func(e compare.Owner) bool { return e.Author.IsTaken }),
	} {
		if holds {
			facts.Insert(word)
		}
	}
	return facts
}

func describeLeaves(facts sets.Set[string], path string, value any) {
	switch v := value.(type) {
	case map[string]any:
		for key, inner := range v {
			describeLeaves(facts, path+"."+key, inner)
		}
	case []any:
		for _, item := range v {
			describeLeaves(facts, path+"[]", item)
		}
	default:
		facts.Insert(fmt.Sprint(path, "=", v))
	}
}

// describeChanges lists the new facts, and then the removed fields with a minus.
func describeChanges(before, after sets.Set[string]) string {
	changes := sets.List(after.Difference(before))
	for _, fact := range sets.List(before.Difference(after)) {
		path, _, isField := strings.Cut(fact, "=")
		if isField && !slices.ContainsFunc(changes, func(next string) bool { return strings.HasPrefix(next, path+"=") }) {
			changes = append(changes, "-"+fact)
		}
	}
	return strings.Join(changes, "; ")
}
