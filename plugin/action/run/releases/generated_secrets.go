package releases

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxNamedKeys limits the keys of a Secret in one message.
const maxNamedKeys = 5

// SecretWrite is an object with secret values that a run writes, as an object or as a hook.
type SecretWrite struct {
	Manifest string
	Ref      object.Ref
	// Live may be nil. Desired has no stringData.
	Live, Desired map[string]any
	// TakesRules is set if a rebase rule can keep a live value. NeedsFileForRules is set if the command reads no rules.
	TakesRules, NeedsFileForRules bool
}

// Check finds the live values that the write replaces by generated ones. For the program helmfile it returns the
// reason to refuse the write, since the chart may well keep its values with Helm. Otherwise it returns warnings.
func (w SecretWrite) Check(
	ctx context.Context, generators []builder.SecretGenerator,
) (reason string, findings plan.Findings, _ error) {
	if len(generators) == 0 {
		return "", nil, nil
	}
	desired := builder.ListSecretValues(w.Desired)
	live := builder.ListSecretValues(w.Live)
	replaced := slice.Filter(fields.SortedKeys(live), func(key string) bool {
		return live[key] != "" && desired[key] != "" && desired[key] != live[key]
	})
	for _, g := range generators {
		keys, err := w.selectGenerated(ctx, g, replaced, &findings)
		switch {
		case err != nil:
			return "", nil, err
		case len(keys) == 0:
		case g.IsOfProgram && object.IsSecret(w.Desired):
			return fmt.Sprintf("release %s generates a new value for %s on every run, and lookup can't find the live one with the program helmfile: "+
				"use the type helm for this release, or set the value in its values", g.Release, wording.List(keys, maxNamedKeys)), nil, nil
		default:
			findings.Add(w.describeGenerated(g.Release, keys))
		}
	}
	return "", findings, nil
}

// selectGenerated returns the keys whose desired values a release generates. If a chart can't tell, it adds a finding.
func (w SecretWrite) selectGenerated(ctx context.Context, g builder.SecretGenerator, keys []string, findings *plan.Findings) ([]string, error) {
	desired := builder.ListSecretValues(w.Desired)
	generated, err := g.FindGenerated(ctx, sets.New(slice.Map(keys, func(key string) string { return desired[key] })...))
	if err != nil && g.IsOfProgram {
		return nil, fmt.Errorf("render release %s again, to check %s for generated values: %w", g.Release, w.Ref, err)
	}
	if err != nil {
		findings.Add(w.describeUnchecked(err))
	}
	return slice.Filter(keys, func(key string) bool { return generated.Has(desired[key]) }), nil
}

// takeBack gives the Secret that the write came from its live values in place of generated ones. why completes "because".
func (w SecretWrite) takeBack(ctx context.Context, o *object.Object, generators []builder.SecretGenerator, why string) (findings plan.Findings, _ error) {
	for _, g := range generators {
		body, keys, err := plan.TakeBack(o.Body, w.Live, func(keys []string) ([]string, error) { return w.selectGenerated(ctx, g, keys, &findings) })
		if err != nil {
			return nil, err
		}
		if len(keys) > 0 {
			o.Body = body
			findings.Add(plan.Note(plan.TypeSecret, "%s keeps its live values of %s, because %s. Helm would generate new ones",
				w.Ref.Brief(), wording.List(keys, maxNamedKeys), why).In(w.Manifest).About(w.Ref))
		}
	}
	return findings, nil
}

func (w SecretWrite) describeGenerated(release string, keys []string) plan.Finding {
	advice := "To keep the live value, set it in the chart's values"
	switch {
	case w.TakesRules && w.NeedsFileForRules:
		advice += ". A rebase rule needs the chart as a manifest of a tazuna.yaml, without --chart: " + manual.GeneratedValues
	case w.TakesRules:
		advice += ", or add a rebase rule: " + manual.GeneratedValues
	}
	content := "new random text"
	desired := builder.ListSecretValues(w.Desired)
	if !slices.ContainsFunc(keys, func(key string) bool { return !object.HasPrivateKey(desired[key]) }) {
		content = "a new private key"
	}
	return plan.Warning(failon.TypeGeneratedValue, "%s: release %s replaces %s by %s in every run. %s",
		w.Ref.Brief(), release, wording.List(keys, maxNamedKeys), content, advice).In(w.Manifest).About(w.Ref)
}

func (w SecretWrite) describeUnchecked(cause error) plan.Finding {
	return plan.NotChecked(failon.TypeGeneratedValue, "not checked: whether %s gets new random text in every run: %v",
		w.Ref.Brief(), cause).In(w.Manifest).About(w.Ref)
}

// DescribeRandomValues returns a note for each object whose random values the build has replaced by the live ones. It
// warns about the renamed values that it couldn't keep.
func (s Set) DescribeRandomValues() (findings plan.Findings) {
	for _, r := range s.listApplied() {
		for _, ref := range slices.SortedFunc(maps.Keys(r.KeptValues), object.CompareRefs) {
			findings.Add(plan.Note(plan.TypeSecret, "release %s keeps the live %s of %s %s, which its chart makes at random. To rotate a value, set it",
				r.Name, wording.List(r.KeptValues[ref], maxNamedKeys), ref.Kind, ref.Name).In(r.manifest))
		}
		for _, lost := range r.LostValues {
			findings.Add(plan.Warning(failon.TypeGeneratedValue,
				"%s: release %s generates a new %s in place of %s of %s. To keep the live value, set it in the chart's values",
				lost.Successor.Holder.Brief(), r.Name, lost.Successor.Key, lost.Earlier.Key, lost.Earlier.Holder.Brief(),
			).In(r.manifest).About(lost.Successor.Holder))
		}
	}
	return findings
}

// CheckGeneratedSecrets is SecretWrite.Check as a planner.Check.
func (s Set) CheckGeneratedSecrets(ctx context.Context, _ *planner.Draft, o *plan.Object) (string, plan.Findings, error) {
	if o.Live == nil || o.Request.Send == nil {
		return "", nil, nil
	}
	result, _ := s.findResult(o.Manifest)
	write := SecretWrite{Manifest: o.Manifest, Ref: o.Ref, Live: o.Live, Desired: o.Request.Send, TakesRules: true, NeedsFileForRules: !s.HasTazunaFile}
	return write.Check(ctx, result.SecretGenerators)
}

// CheckGeneratedHooks is CheckGeneratedSecrets for the hooks that the plan runs. They aren't objects of
// the plan, so a refusal ends the run.
func (s Set) CheckGeneratedHooks(ctx context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
	for _, r := range s.ToHook(d.Plan) {
		result, _ := s.findResult(r.manifest)
		generators := slice.Filter(result.SecretGenerators, func(g builder.SecretGenerator) bool { return g.Release == r.Name })
		for i, hook := range r.Hooks {
			isDue := slices.ContainsFunc([]helm.Event{r.before, r.after}, hook.On)
			if len(generators) == 0 || !isDue || kinds.IsWorkload(hook.Object.Ref()) || len(builder.ListSecretValues(hook.Object.Body)) == 0 {
				continue
			}
			write := SecretWrite{Manifest: r.manifest, Ref: hookRef(hook, r.RunNamespace), Desired: object.FoldStringData(hook.Object.Body)}
			reason, findings, err := checkGeneratedHook(ctx, d, write, &r.Hooks[i], generators)
			if err != nil {
				return nil, fmt.Errorf("hook %s: %w", write.Ref, err)
			}
			if reason != "" {
				return nil, host.Refuse("hook %s: %s", write.Ref, reason)
			}
			decided = append(decided, planner.Remark(findings...))
		}
	}
	return decided, nil
}

// checkGeneratedHook reads the live Secret or ConfigMap of a write, and checks the write. No rule can keep the values of a hook. So
// a hook that its author has marked to be kept gets the live ones, and so does one that has stayed with a PVC.
func checkGeneratedHook(
	ctx context.Context, d *planner.Draft, write SecretWrite, hook *helm.Hook, generators []builder.SecretGenerator,
) (string, plan.Findings, error) {
	live, err := d.Pods.Get(ctx, write.Ref)
	if err != nil && generators[0].IsOfProgram {
		return "", nil, err
	}
	if err != nil {
		unknown := write.describeUnchecked(err)
		unknown.HasFailed = cluster.IsFailedRead(err)
		return "", plan.Findings{unknown}, nil
	}
	write.Live = live
	why := "it is a hook with a keep mark"
	isKept := helm.HasKeepMark(write.Desired) && !generators[0].IsOfProgram
	if plan.IsKeptFor(live, write.Manifest) {
		why, isKept = whyTakenBack, true
	}
	if !isKept || !object.IsSecret(write.Desired) {
		return write.Check(ctx, generators)
	}
	findings, err := write.takeBack(ctx, &hook.Object, generators, why)
	return "", findings, err
}
