package release

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// stage is a planned stage of an action.
type stage struct {
	name    nelm.Stage
	plan    *plan.Plan
	planner apply.Planner
	rules   map[object.Ref]nelm.Rules
	order   stageOrder
	// requireAllReady means that the last revision isn't deployed. Then unchanged objects have
	// to become ready too.
	requireAllReady bool
	// removesAdded removes the fields that people added, as --remove-added does.
	removesAdded bool
	// detached are the StatefulSets that give up their claims before the stage runs.
	detached []*plan.Object
	// spared are the operations that rules have taken out of the plan, because they would lose data.
	spared []*plan.Object
}

// newPlanner returns the planner for a release. An upgrade overwrites changes by other managers, and prunes removed
// objects of any kind.
func (s *Service) newPlanner(st *stage) planner.Planner {
	policy := planner.Policy{
		FieldManager:    fieldManager,
		ForceConflicts:  true,
		RecreateRuns:    true,
		Prune:           true,
		PruneProtected:  true,
		PruneDependents: true,
		RemoveAdded:     new(st.removesAdded),
	}
	return planner.Planner{Cluster: s.Cluster, Actor: plan.Controller, Policy: policy, Concurrency: s.Concurrency}
}

// newInputs returns the inputs of a stage without its objects. They have the list of rules for packages.
func (k *claimKeeper) newInputs(st *stage) planner.Inputs {
	l := planner.PackageRules(func(o *plan.Object) string { return k.id.explainForeign(o, st.rules[o.Ref]) })
	l.ReadStrategy = nelm.Strategies(st.rules)
	l.Guards = k.id.listGuards()
	l.SparesClaim = func(claim map[string]any) bool { return mustStay(claim, k.isFinal) }
	isRecreated := func(o *plan.Object) bool {
		return o.Op == plan.OpReplace && st.rules[o.Ref].Deletes(nelm.BeforeCreation)
	}
	l.Finish = append(l.Finish, nelmAnnotations{k.id, st.rules}.decide, findDependents(isRecreated))
	return planner.Inputs{RuleList: l, Selector: api.LabelInstance + "=" + k.id.instance}
}

func (id identity) listGuards() []prune.Filter {
	return append(id.ownerGuards(), prune.DefaultAnnotations())
}

// planStage compares the objects of a stage with the cluster and orders them. If entries is
// nil, nothing is deleted. It writes nothing.
func (k *claimKeeper) planStage(ctx context.Context, name nelm.Stage, parts []part, entries []state.Entry) (*stage, error) {
	st := newStage(name, parts)
	inputs := k.newInputs(st)
	inputs.RuleList.Finish = append(inputs.RuleList.Finish, k.keepClaims(st))
	if err := k.compareStage(ctx, st, inputs, parts, entries); err != nil {
		return nil, err
	}
	return st, st.orderOrRefuse()
}

func newStage(name nelm.Stage, parts []part) *stage {
	st := &stage{name: name, rules: map[object.Ref]nelm.Rules{}}
	for _, p := range parts {
		st.rules[p.object.Ref()] = p.rules
	}
	return st
}

// compareStage gives a stage its plan.
func (k *claimKeeper) compareStage(ctx context.Context, st *stage, inputs planner.Inputs, parts []part, entries []state.Entry) error {
	inputs.Manifests = []planner.Input{{
		Manifest:         k.id.name,
		Objects:          slice.Map(parts, func(p part) object.Object { return p.object }),
		DefaultNamespace: k.id.namespace,
		Marks:            k.id.marks(),
		Record:           state.RecordOf(k.id.name, entries),
	}}
	result, err := k.newPlanner(st).Plan(ctx, inputs)
	if err != nil {
		return err
	}
	st.plan = result.Plan
	st.planner = result
	return nil
}

// orderOrRefuse orders a stage, or returns the reason why it can't be applied.
func (st *stage) orderOrRefuse() (err error) {
	for _, l := range st.plan.Leftover { // the next revision wouldn't list it any more
		return fmt.Errorf("%s %s/%s can't be deleted: %s", l.Kind, l.Namespace, l.Name, l.Reason)
	}
	if err := st.findFaults(); err != nil {
		return err
	}
	st.order, err = orderStage(st.plan, st.rules, st.requireAllReady)
	return err
}

// findFaults names every object that can't be created or changed as desired.
func (st *stage) findFaults() error {
	var faults []error
	for _, o := range slices.Concat(st.plan.Objects, st.spared) {
		if o.Handover.ReadErr != nil { // its traffic might move before the new Pods are ready
			faults = append(faults, o.Handover.ReadErr)
		}
		switch o.Op {
		case plan.OpError:
			faults = append(faults, o.Err)
		case plan.OpBlocked, plan.OpRefuse:
			faults = append(faults, fmt.Errorf("%s: %s", o.Ref, o.Reason))
		}
	}
	return errors.Join(faults...)
}

// findLateDependencies finds objects whose Pods need an object that only a later stage creates. Such Pods
// could never start.
func findLateDependencies(stages []*stage) error {
	created := map[object.Ref]nelm.Stage{}
	var faults []error
	for i := len(stages) - 1; i >= 0; i-- {
		for _, o := range stages[i].plan.Objects {
			for _, need := range order.PodNeeds(o.Ref, o.Desired.Body) {
				later, ok := created[need]
				if ok && o.Op.Writes() {
					faults = append(faults, fmt.Errorf(
						"%s is deployed in stage %s and its Pods need %s, which is created only in stage %s: deploy that object earlier (helm.sh/hook or %s)",
						o.Ref, stages[i].name, need, later, nelm.DeployOnAnnotation))
				}
			}
		}
		for _, o := range stages[i].plan.Objects {
			if o.Op == plan.OpCreate {
				created[o.Ref] = stages[i].name
			}
		}
	}
	return errors.Join(faults...)
}

// gvkOf returns the kind of a planned object. If discovery doesn't know the kind, it uses
// the version in the manifest.
func gvkOf(o *plan.Object) schema.GroupVersionKind {
	if o.MappingKnown {
		return o.Mapping.GVK
	}
	return o.Ref.GroupKind().WithVersion(o.Key.Version)
}
