package obstacle

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// newObject returns an object of the files.
func newObject(name string, op plan.Op, change func(*plan.Object)) *plan.Object {
	o := &plan.Object{Manifest: "web", Ref: object.Ref{Kind: "ConfigMap", Name: name}, Op: op}
	o.Desired.Body = map[string]any{}
	change(o)
	return o
}

func newConflict(manager, operation string) *plan.Object {
	return newObject("conflict", plan.OpRefuse, func(o *plan.Object) {
		o.Remedy = plan.ForceConflicts
		o.Differences = []plan.Difference{{Path: ".data.a", Verdict: plan.VerdictConflict, Authors: []compare.Author{{Manager: manager, Operation: operation}}}}
	})
}

// example gives a plan and its facts one obstacle.
type example func(*plan.Plan, *Facts)

func withObject(op plan.Op, change func(*plan.Object)) example {
	return func(p *plan.Plan, _ *Facts) {
		p.Objects = append(p.Objects, newObject(fmt.Sprint(len(p.Objects)), op, change))
	}
}

func withFailure(err error) example {
	return withObject(plan.OpError, func(o *plan.Object) { o.Err = err })
}

func withKnown(name plan.ObstacleType, flags ...plan.Remedy) example {
	return func(_ *plan.Plan, f *Facts) { f.Known = append(f.Known, plan.Obstacle{Type: name, Flags: flags}) }
}

func withWarning(name string) example {
	return func(p *plan.Plan, _ *Facts) { p.Remarks.Add(plan.Warning(name, "%s", name)) }
}

func withLeftover(l plan.Leftover) example {
	return func(p *plan.Plan, _ *Facts) { p.Leftover = append(p.Leftover, l) }
}

type typeCase struct {
	name plan.ObstacleType
	add  example
	// want has the exit codes of a run, its dry run, plan --save and diff, and then of a run with --atomic and of a
	// rollback. 0 passes the obstacle, and - leaves its objects.
	want  string
	flags string
}

// listTypeCases is in the order of the exit codes.
func listTypeCases() []typeCase {
	return []typeCase{
		{plan.ObstacleFreeze, withKnown(plan.ObstacleFreeze), "3 0 0 0 3 3", ""},
		{plan.ObstaclePermission, withKnown(plan.ObstaclePermission), "1 0 0 0 1 1", ""},
		{plan.ObstacleSavedPlan, withKnown(plan.ObstacleSavedPlan), "3 3 3 0 3 3", ""},
		{plan.ObstacleNamespace, withKnown(plan.ObstacleNamespace, plan.ChangeNamespace), "3 3 3 0 3 3", "--change-namespace"},
		{plan.ObstacleContext, withKnown(plan.ObstacleContext), "3 3 3 3 3 3", ""},
		{plan.ObstacleRestoration, withKnown(plan.ObstacleRestoration), "3 3 3 0 3 3", ""},
		{plan.ObstacleFailOn, withWarning(failon.TypeLostObject), "3 3 3 3 3 3", "--fail-on=-lost-object"},
		{plan.ObstacleWarning, withWarning(failon.TypeHelmValues), "3 3 3 0 3 3", "--fail-on=-helm-values"},
		{plan.ObstacleFailedCheck, withObject(plan.OpUpdate, func(o *plan.Object) { o.Handover.ReadErr = errors.New("timeout") }), "1 1 1 0 1 1", ""},
		{plan.ObstacleInvalid, withFailure(&plan.InvalidError{Lines: []string{"invalid"}}), "1 1 1 0 3 -", ""},
		{plan.ObstacleUnreadable, withFailure(plan.ErrUnreadable), "1 1 0 0 3 -", ""},
		{plan.ObstacleFailed, withObject(plan.OpError, func(o *plan.Object) {
			o.Err = plan.LocatedError("denied")
			o.DryRun.Rejection = plan.Denied
		}), "1 1 1 0 3 -", ""},
		{plan.ObstacleOrder, func(p *plan.Plan, _ *Facts) { p.OrderErr = errors.New("a cycle") }, "1 1 1 0 1 1", ""},
		{plan.ObstacleConflict, func(p *plan.Plan, _ *Facts) {
			p.Objects = append(p.Objects, newConflict("kubectl-edit", "Update"))
		}, "3 3 3 0 3 -", "--force-conflicts"},
		{plan.ObstacleImmutable, withObject(plan.OpBlocked, func(o *plan.Object) {
			o.Remedy = plan.Recreate
			o.Differences = []plan.Difference{{Verdict: plan.VerdictImmutable}}
		}), "3 3 3 0 3 -", "--recreate"},
		{plan.ObstacleRival, withObject(plan.OpRefuse, func(o *plan.Object) {
			o.RefuseUnless(plan.Prune, "the old one stays")
			o.Ownership.HasRival = true
		}), "3 3 3 0 3 3", "--prune"},
		{plan.ObstacleRefused, withObject(plan.OpRefuse, func(o *plan.Object) { o.RefuseUnless(plan.Adopt, "Helm has it") }), "3 3 3 0 3 -", "--adopt"},
		{plan.ObstacleUnavailableAPI, func(p *plan.Plan, f *Facts) {
			withFailure(&cluster.ErrUnavailable{GroupVersion: schema.GroupVersion{Group: "example.com"}})(p, f)
			withObject(plan.OpUpdate, func(o *plan.Object) {
				o.Ref = object.Ref{Group: kinds.APIService.Group, Kind: kinds.APIService.Kind, Name: "v1.example.com"}
				o.Desired.Body["spec"] = map[string]any{"group": "example.com"}
			})(p, f)
		}, "- 1 1 0 3 -", ""},
		{plan.ObstacleRefusedDeletion, withObject(plan.OpRefuse, func(o *plan.Object) {
			o.RefuseUnless(plan.PruneProtected, "it has data")
			o.Desired.Body = nil
		}), "- 3 3 0 3 -", "--prune-protected"},
		{plan.ObstacleUncheckedDeletion, withLeftover(plan.Leftover{Unchecked: true}), "- 1 0 0 3 -", ""},
		{plan.ObstacleEmptyFile, withLeftover(plan.Leftover{HasEmptyFile: true}), "- 3 3 0 3 -", "--allow-empty-files"},
		{plan.ObstacleBusyLock, withKnown(plan.ObstacleBusyLock), "0 0 0 0 0 0", ""},
	}
}

func findIn(t *testing.T, facts Facts, examples ...example) plan.Obstacles {
	t.Helper()
	p := &plan.Plan{FailOn: failon.Default().Then(parseFailOn(t, failon.TypeLostObject))}
	facts.Flags = []plan.Remedy{
		plan.ChangeNamespace, plan.ForceConflicts, plan.Recreate, plan.Prune, plan.Adopt, plan.PruneProtected, plan.AllowEmptyFiles,
	}
	for _, add := range examples {
		add(p, &facts)
	}
	return Find(plan.NewReview(p), facts)
}

func TestEachTypeOfObstacleInEachCommand(t *testing.T) {
	cases := listTypeCases()
	require.Len(t, cases, len(listRows()))
	for _, c := range cases {
		var codes []string
		for _, facts := range []Facts{{}, {Command: DryRun}, {Command: Save}, {Command: Diff}, {IsAtomic: true}, {IsPartial: true}} {
			found := findIn(t, facts, c.add)
			require.Len(t, found, 1, c.name)
			assert.Equal(t, c.name, found[0].Type)
			assert.Equal(t, c.flags, found.FormatFlags(), c.name)
			switch {
			case found[0].FailsCommand:
				codes = append(codes, fmt.Sprint(found[0].ExitCode))
			case facts.Command == Write && found[0].Outcome == plan.OutcomeLeave:
				codes = append(codes, "-")
			default:
				codes = append(codes, "0")
			}
		}
		assert.Equal(t, c.want, strings.Join(codes, " "), c.name)
		assert.Empty(t, findIn(t, Facts{Command: OfflineDiff}, c.add).Failing(), c.name)
	}
}

func TestStopListsAllObstaclesInTheOrderOfTheirExitCodes(t *testing.T) {
	var examples []example
	var want, got []plan.ObstacleType
	for _, c := range listTypeCases() {
		examples = append(examples, c.add)
		want = append(want, c.name)
	}
	slices.Reverse(examples)

	found := findIn(t, Facts{}, examples...)

	for _, o := range found {
		got = append(got, o.Type)
	}
	assert.Equal(t, want, got)
	assert.Equal(t, "--change-namespace --force-conflicts --recreate --prune --adopt --prune-protected --allow-empty-files "+
		"--fail-on=-lost-object,-helm-values", found.FormatFlags())
}

func TestConsentOnlyCoversDefaultWarnings(t *testing.T) {
	for name, c := range map[string]struct {
		consent Consent
		warning string
		want    plan.Outcome
	}{
		"no question":      {Consent{}, failon.TypeHelmValues, plan.OutcomeStop},
		"a question":       {Consent{WillAsk: true}, failon.TypeHelmValues, plan.OutcomeAsk},
		"a named check":    {Consent{WillAsk: true}, failon.TypeLostObject, plan.OutcomeStop},
		"its answer":       {Consent{Checks: []string{failon.TypeHelmValues}}, failon.TypeHelmValues, plan.OutcomeAsk},
		"a further reason": {Consent{Checks: []string{"data"}}, failon.TypeHelmValues, plan.OutcomeStop},
	} {
		assert.Equal(t, c.want, findIn(t, Facts{Consent: c.consent}, withWarning(c.warning))[0].Outcome, name)
	}
}

func TestAdviceHasOnlyFlagsThatTheUserCanAdd(t *testing.T) {
	p := &plan.Plan{Objects: []*plan.Object{newConflict("helm", "Apply")}}
	for want, flags := range map[string][]plan.Remedy{
		"--adopt":           {plan.ForceConflicts, plan.Adopt},
		"--force-conflicts": {plan.ForceConflicts},
		"":                  {plan.Recreate},
	} {
		assert.Equal(t, want, Find(plan.NewReview(p), Facts{Flags: flags}).FormatFlags())
	}
}

func TestFailedReadOnlyLeavesADeletionThatTheNextRunFinds(t *testing.T) {
	key := state.Key{Manifest: "web", Version: "v1", Kind: "ConfigMap", Name: "old"}
	held := plan.NewLeftover("web", key)
	held.Unchecked = true
	held.IsHeld = true
	recorded := []plan.Manifest{{Name: "web", Record: state.RecordOf("web", []state.Entry{{Key: key}})}}
	for name, c := range map[string]struct {
		plan  plan.Plan
		facts Facts
		want  plan.ObstacleType
	}{
		"a recorded object":    {plan.Plan{Manifests: recorded}, Facts{}, plan.ObstacleUncheckedDeletion},
		"an object of Helm":    {plan.Plan{}, Facts{}, plan.ObstacleFailedCheck},
		"a check of its data":  {plan.Plan{Manifests: recorded, FailOn: parseFailOn(t, "data")}, Facts{}, plan.ObstacleFailedCheck},
		"a run that is atomic": {plan.Plan{Manifests: recorded}, Facts{IsAtomic: true}, plan.ObstacleFailedCheck},
	} {
		c.plan.Leftover = []plan.Leftover{held}
		assert.Equal(t, c.want, Find(plan.NewReview(&c.plan), c.facts)[0].Type, name)
	}
}

func TestExtendAddsWhatTheFlagsCause(t *testing.T) {
	blocked := withObject(plan.OpBlocked, func(o *plan.Object) { o.Remedy = plan.Recreate })
	follower := withObject(plan.OpRefuse, func(o *plan.Object) { o.Reason = "held back" })
	first := findIn(t, Facts{Command: Diff}, blocked, follower, withWarning(failon.TypeHelmValues))
	assert.NotContains(t, first.AdviseOnFlags(), "If you intend this")
	next := findIn(t, Facts{Command: Diff}, withWarning(failon.TypeHelmValues), withWarning(failon.TypeLostObject))

	all := Extend(first, next, []plan.Remedy{plan.Recreate})

	assert.Equal(t, "If you intend this, add --recreate --fail-on=-helm-values,-lost-object for this run", all.AdviseOnFlags())
	assert.Equal(t, "with --recreate: lost-object (lost-object)", all.ListReasons(nil)[3])
	assert.Empty(t, all.Failing())
}
