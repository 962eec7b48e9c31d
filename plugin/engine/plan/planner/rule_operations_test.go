package planner

import (
	"cmp"
	"context"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

func changeValue(s *subject) {
	s.SetOp(plan.OpUpdate, "")
	s.Differences = []plan.Difference{{Path: ".data.a", Verdict: plan.VerdictChange}}
	s.ContentHash = "new"
}

func TestRulesThatReplace(t *testing.T) {
	const spec = "spec: {}"
	const failed = "status: {conditions: [{type: Failed, status: 'True'}]}"
	const marked = "metadata: {annotations: {" + plan.RecreateAnnotation + ": 'true'}}"
	block := setOp(plan.OpBlocked, "")
	allow := func(s *subject) { s.planner.Recreate = true }
	refuse := func(s *subject) { s.planner.Cluster = &stub.Cluster{Refusal: apierrors.NewBadRequest("no")} }
	left := func(s *subject) { s.entry.IsLeft = true }
	recreate := replacement{}.recreateBlocked
	obey := replacement{}.applyUpdateStrategy
	choose := func(u rules.UpdateStrategy) change { return func(s *subject) { s.Strategy.Update = u } }
	runRuleCases(t, map[string]ruleCase{
		"a blocked object":         {rule: recreate, kind: serviceKind, desired: spec, live: spec, given: []change{block}, want: "op blocked --recreate"},
		"--recreate":               {rule: recreate, kind: serviceKind, desired: spec, live: spec, given: []change{block, allow}, want: "op replace"},
		"a refused replacement":    {rule: recreate, kind: serviceKind, desired: spec, live: spec, given: []change{block, allow, refuse}, want: "reason"},
		"a marked PVC":             {rule: recreate, kind: claimKind, desired: marked, live: spec, given: []change{block}, want: "op replace"},
		"a marked PVC, a rollback": {rule: replacement{guardsClaims: true}.recreateBlocked, kind: claimKind, desired: marked, live: spec, given: []change{block}, want: "reason"},
		"the strategy skip":        {rule: obey, kind: serviceKind, desired: spec, live: spec, given: []change{changeValue, choose(rules.UpdateSkip)}, want: "note; op skip"},
		"always-replace":           {rule: obey, kind: serviceKind, desired: spec, live: spec, given: []change{changeValue, choose(rules.AlwaysReplace)}, want: "op replace"},
		"always-replace for a PVC, a rollback": {
			rule: replacement{guardsClaims: true}.applyUpdateStrategy, kind: claimKind, desired: spec, live: spec,
			given: []change{changeValue, choose(rules.AlwaysReplace)}, want: "note",
		},
		"a Service needs an address": {
			rule: blockHeadless, kind: serviceKind, desired: spec, applied: "spec: {clusterIP: None}", live: "spec: {clusterIP: None}", want: "op blocked; reason",
		},
		"a failed Job that a rollback has left": {rule: rerunLeftJob, kind: jobKind, desired: spec, live: failed, given: []change{left}, want: "op replace; reason"},
		"any other failed Job":                  {rule: rerunLeftJob, kind: jobKind, desired: spec, live: failed},
		"a Job that ran before the rollback": {
			rule: skipRestoredJob, kind: jobKind, desired: spec, given: []change{changeValue, func(s *subject) { s.entry.RanBefore = "ne" }}, want: "noop; note",
		},
		"another Job ran before it": {rule: skipRestoredJob, kind: jobKind, desired: spec, given: []change{changeValue, func(s *subject) { s.entry.RanBefore = "old" }}},
	})
}

func TestRulesAboutOtherOwners(t *testing.T) {
	const data = "data: {a: eA==}"
	other := Claim{Holder: state.Holder{Address: state.Address{Manifest: "other"}, ContentHash: "old"}}
	sibling := Claim{Holder: state.Holder{Address: state.Address{Manifest: "m", Qualifier: "prod"}, ContentHash: "old"}}
	labelled := "metadata: {labels: {" + state.PartOfLabel + ": " + other.ApplySetID() + "}}"
	claimedBy := func(c Claim) change {
		return func(s *subject) {
			s.claim = c
			s.planner.Claims = func(context.Context, object.Ref) ([]Claim, error) { return []Claim{c}, nil }
		}
	}
	inRecord := func(s *subject) {
		s.label = "ours"
		s.recorded = true
		s.entry.ContentHash = "old"
	}
	untracked := func(s *subject) {
		s.label = "ours"
		s.Ownership.Untracked = true
	}
	force := func(s *subject) { s.planner.ForceConflicts = true }
	const refused = "op refuse --force-conflicts; reason"
	cases := map[string]ruleCase{
		"an equal object of another record": {rule: refuseClaimed, given: []change{claimedBy(other)}, want: "note"},
		"a change of that object":           {rule: refuseClaimed, given: []change{claimedBy(other), changeValue}, want: refused},
		"a forced change":                   {rule: refuseClaimed, given: []change{claimedBy(other), changeValue, force}, want: "note; takes"},
		"another record has taken it over":  {rule: refuseTakenOver, live: labelled, given: []change{claimedBy(other), changeValue, inRecord}, want: refused},
		"it still has our label":            {rule: refuseTakenOver, given: []change{claimedBy(other), changeValue, inRecord}},
		"another environment has it":        {rule: respectEnvironments, given: []change{claimedBy(sibling), changeValue}, want: refused},
		"both environments had it equal":    {rule: respectEnvironments, given: []change{claimedBy(sibling), changeValue, inRecord}, want: "remark"},
		"the label of an unknown record":    {rule: checkUnknownRecord, live: labelled, given: []change{changeValue, untracked}, want: "remark"},
		"the same from a namespace": {
			rule: checkUnknownRecord, live: labelled, want: "op refuse --adopt; reason",
			given: []change{changeValue, untracked, func(s *subject) { s.record.RecordNamespace = "shop" }},
		},
		"an untracked Secret gets a value": {rule: markOverwritten, live: "data: {a: eQ==}", given: []change{changeValue, untracked}, want: "overwrites"},
		"it keeps its values":              {rule: markOverwritten, given: []change{changeValue, untracked}},
		"an application has it":            {rule: foreignOwner(func(*plan.Object) string { return "theirs" }).refuse, want: "op refuse; reason"},
		"no application has it":            {rule: foreignOwner(func(*plan.Object) string { return "" }).refuse},
		"a release that no longer exists": {
			rule: refuseOtherRelease, given: []change{changeValue, func(s *subject) { s.hasCharts = true }},
			live: "metadata: {annotations: {meta.helm.sh/release-name: gone, meta.helm.sh/release-namespace: shop}}",
		},
	}
	for name, c := range cases {
		c.kind = secretKind
		c.desired = data
		c.live = cmp.Or(c.live, data)
		cases[name] = c
	}
	runRuleCases(t, cases)
}

func TestOlderDefinitionIsSkipped(t *testing.T) {
	const kind = "apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition"
	define := func(version string) string {
		return "spec: {group: example.com, names: {kind: Pool}, versions: [{name: " + version + "}]}"
	}
	live := define("v2") + ", status: {storedVersions: [v2]}"
	const stored = "{apiVersion: example.com/v2, kind: Pool, metadata: {name: p}}"
	runRuleCases(t, map[string]ruleCase{
		"it drops a version in use":  {rule: skipOlderDefinition, kind: kind, desired: define("v1"), live: live, others: stored, given: []change{changeValue}, want: "note; op skip"},
		"it drops an unused version": {rule: skipOlderDefinition, kind: kind, desired: define("v1"), live: live, given: []change{changeValue}},
	})
}
