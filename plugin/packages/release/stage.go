package release

import (
	"context"
	"errors"
	"fmt"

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
	// isFinal is that of the claimKeeper that the stage will pass.
	isFinal bool
}

// newPolicy returns the policy for planning a release.
func newPolicy(id identity, st *stage) planner.Policy {
	p := planner.PackagePolicy()
	p.FindAdded = true
	p.RemoveAdded = new(st.removesAdded)
	p.FieldManager = fieldManager
	p.Selector = api.LabelInstance + "=" + id.instance
	p.Actor = plan.Controller
	p.Guards = append(id.ownerGuards(), prune.DefaultAnnotations())
	p.SparesClaim = func(claim map[string]any) bool { return mustStay(claim, st.isFinal) }
	p.Strategies = nelm.Strategies(st.rules)
	p.Foreign = func(o *plan.Object) string { return id.explainForeign(o, st.rules[o.Ref]) }
	return p
}

// planStage compares the objects of a stage with the cluster and orders them. If entries is
// nil, nothing is deleted. It writes nothing.
func (k *claimKeeper) planStage(ctx context.Context, name nelm.Stage, parts []part, entries []state.Entry) (*stage, error) {
	st, planErr, err := k.compareStage(ctx, k.id, stage{name: name, isFinal: k.isFinal}, parts, entries)
	if err != nil {
		return nil, err
	}
	if _, err := k.spare(ctx, st); err != nil {
		return nil, err
	}
	return st, st.orderOrRefuse(planErr)
}

// compareStage is planStage without the order, and keeps no claims. planErr names the objects that can't be
// created or changed as desired.
func (s *Service) compareStage(
	ctx context.Context, id identity, options stage, parts []part, entries []state.Entry,
) (st *stage, planErr, err error) {
	st = &options
	st.rules = map[object.Ref]nelm.Rules{}
	input := planner.Input{
		Manifest:         id.name,
		DefaultNamespace: id.namespace,
		Marks:            id.marks(),
		Record:           state.RecordOf(id.name, entries),
	}
	for _, p := range parts {
		st.rules[p.object.Ref()] = p.rules
		input.Objects = append(input.Objects, p.object)
	}
	result, err := planner.Planner{
		Cluster:     s.Cluster,
		Policy:      newPolicy(id, st),
		Concurrency: s.Concurrency,
	}.Plan(ctx, []planner.Input{input})
	if err != nil {
		return nil, nil, err
	}
	st.plan = result.Plan
	st.planner = result
	return st, applyPackageRules(st.plan, st.rules, id), nil
}

// orderOrRefuse orders a stage, or returns the reason why it can't be applied.
func (st *stage) orderOrRefuse(planErr error) (err error) {
	for _, l := range st.plan.Leftover { // the next revision wouldn't list it any more
		return fmt.Errorf("%s %s/%s can't be deleted: %s", l.Kind, l.Namespace, l.Name, l.Reason)
	}
	if planErr != nil {
		return planErr
	}
	st.order, err = orderStage(st.plan, st.rules, st.requireAllReady)
	return err
}

// applyPackageRules applies the rules for packages to a plan, such as recreating and skipping objects.
// The error names every object that can't be created or changed as desired.
func applyPackageRules(p *plan.Plan, rules map[object.Ref]nelm.Rules, id identity) error {
	var faults []error
	var out []*plan.Object
	for _, o := range p.Objects {
		r, desired := rules[o.Ref]
		if !desired {
			setPropagation(o)
		} else {
			adjustObject(o, r, id)
		}
		if o.Op == plan.OpCreate && r.Has(nelm.SkipCreate) {
			continue
		}
		if o.Handover.ReadErr != nil { // its traffic might move before the new Pods are ready
			faults = append(faults, o.Handover.ReadErr)
		}
		switch o.Op {
		case plan.OpError:
			faults = append(faults, o.Err)
		case plan.OpBlocked, plan.OpRefuse:
			faults = append(faults, fmt.Errorf("%s: %s", o.Ref, o.Reason))
		}
		out = append(out, o)
	}
	p.Objects = out
	return errors.Join(faults...)
}

// adjustObject changes the operation of an object according to its rules.
func adjustObject(o *plan.Object, r nelm.Rules, id identity) {
	if o.Live != nil && r.Deletes(nelm.BeforeCreation) && o.Op != plan.OpError && id.explainForeign(o, r) == "" {
		o.SetOp(plan.OpReplace, "")
		o.Request.Status = nil
	}
	if o.Op == plan.OpReplace && r.Has(nelm.SkipRecreate) {
		o.SetOp(plan.OpNone, "")
	}
}

// setPropagation sets the deletion propagation from the annotations of the live object.
func setPropagation(o *plan.Object) {
	if r, err := nelm.Read(object.Object{Body: o.Live}); err == nil {
		o.Strategy.Propagation = r.Propagation
	}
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
