package run

import (
	"cmp"
	"context"
	"errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// releaseInputs has all that diff and apply know before they plan.
type releaseInputs struct {
	files *builtFiles
	// options has the source and the policy, as the user has given them.
	options  Options
	settings planner.Planner
	// Inputs gets its Manifests from addFormerObjects, and its RuleList from listRules.
	planner.Inputs
	takeovers []releases.Takeover
	// staying has the dropped objects of Helm's releases that can't be deleted.
	staying sets.Set[object.Ref]
}

func (f *builtFiles) gatherInputs(ctx context.Context, o Options) (_ *releaseInputs, err error) {
	if f.recorded != nil {
		return f.gatherRecordedInputs(o)
	}
	in := &releaseInputs{files: f, options: o, staying: sets.New[object.Ref]()}
	policy := f.completePolicy(o.Plan)
	if policy.Prune {
		in.Unpruned = f.explainNoPruning(policy.ChangeNamespace)
		policy.Prune = in.Unpruned.Reason == ""
	}
	in.settings = f.set.preparePlanner(policy)
	if err := confineToTargets(ctx, f, policy); err != nil {
		return nil, err
	}
	in.Unpruned.Reason = cmp.Or(in.Unpruned.Reason, f.markDropped(ctx, o.Plan))
	in.Preview = f.preview
	in.HelmNamespaces = f.helmNamespaces
	in.Stages = toOrder(arrangeStages(f.conn.loaded, stageOptions{}))
	in.NeedsExactHashes = o.NeedsExactHashes
	in.CanDropUndeclared = !f.conn.loaded.File.IsBuiltIn
	in.takeovers, err = f.releases().PlanTakeovers(ctx, f.set.manifests, in.settings.Policy, in.settings.Claims)
	if err != nil {
		return nil, err
	}
	f.set.helmOnlySecrets = f.set.findHelmOnlySecrets()
	return in, in.addFormerObjects(ctx)
}

// addFormerObjects adds the objects that only Helm's releases have, and the Secrets that have stayed with PVCs.
func (in *releaseInputs) addFormerObjects(ctx context.Context) error {
	f := in.files
	manifests, err := f.releases().AddFormerObjects(ctx, f.set.manifests, in.takeovers, in.settings.Policy, in.staying)
	if err != nil {
		return err
	}
	in.Manifests, err = f.conn.addKeptSecrets(ctx, in.settings.Policy, manifests)
	return err
}

// errOtherInputs ends a plan whose rule has corrected the inputs.
var errOtherInputs = errors.New("the plan needs other inputs")

// plan repeats itself only if an object of Helm's release stays, so that the record gets that object.
func (in *releaseInputs) plan(ctx context.Context) (*objectPlan, error) {
	for {
		in.RuleList = in.listRules()
		compared, err := in.files.compareWithCache(ctx, in.settings, in.Inputs)
		if !errors.Is(err, errOtherInputs) {
			return compared, err
		}
		if err := in.addFormerObjects(ctx); err != nil {
			return nil, err
		}
	}
}

func (in *releaseInputs) checkDroppedObjects(_ context.Context, d *planner.Draft) (planner.Decision, error) {
	more := releases.ListStaying(d.Plan, in.Manifests)
	if len(more) == 0 {
		return nil, nil
	}
	in.staying.Insert(more...)
	return nil, errOtherInputs
}

// completePolicy takes the values of flags that aren't given from the tazuna.yaml.
func (f *builtFiles) completePolicy(policy planner.Policy) planner.Policy {
	file := f.conn.loaded.File
	policy.FailOn = f.conn.loaded.FailOn(policy.FailOn)
	policy.RemoveAdded = cmp.Or(policy.RemoveAdded, new(file.Tazuna.Spec.RemoveAdded))
	policy.RecreateRuns = policy.RecreateRuns || file.RecreatesRuns
	if !file.IsBuiltIn { // packages install lacks the flag
		policy.FailOn = failon.Default().Then(policy.FailOn)
	}
	return policy
}

// chooseRestarts takes the value of --restart-stale, which wins over the tazuna.yaml.
func (f *builtFiles) chooseRestarts(flag *bool) plan.Restarts {
	file := f.conn.loaded.File
	if file.IsBuiltIn {
		return plan.Restarts{}
	}
	restarts := plan.Restarts{HasFlag: true}
	switch chosen := cmp.Or(flag, file.Tazuna.Spec.RestartStale); {
	case chosen == nil:
		restarts.Scope = plan.RestartsHarmless
	case !*chosen:
		restarts.Scope = plan.RestartsOff
	case flag == nil:
		restarts.Scope = plan.RestartsAll
	default:
		restarts.Scope = plan.RestartsForOutside
	}
	return restarts
}

// explainNoPruning returns why a run with --prune must delete nothing. It is zero if the run may delete.
func (f *builtFiles) explainNoPruning(changesNamespace bool) planner.Unpruned {
	hasEmptyFile := f.hasEmptyFile()
	lacksRelease := len(f.releases().FindOtherContexts()) > 0
	if hasEmptyFile {
		return planner.Unpruned{Reason: "not pruned, because a file is empty", HasEmptyFile: true}
	}
	if lacksRelease || len(f.failed) > 0 {
		return planner.Unpruned{Reason: "not pruned, because a manifest failed or a release is left out"}
	}
	unnamed := f.conn.targets.listAssumed(f.conn.loaded.Selected)
	if len(unnamed) > 0 && !changesNamespace {
		return planner.Unpruned{Reason: "not pruned, because the files of environment " + unnamed[0].Qualifier + " may have it: use -e"}
	}
	return planner.Unpruned{}
}

// hasEmptyFile reports whether the files may lack objects because one has no content. It warns about empty values files.
func (f *builtFiles) hasEmptyFile() bool {
	emptyValues := f.conn.loader.WarnEmptyFiles(f.releases().FindNewlyEmpty(), f.conn.loaded.Source.AllowEmptyFiles)
	return len(f.emptyFiles)+len(emptyValues) > 0
}
