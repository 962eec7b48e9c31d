package planner

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/outdated"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

const maxOutdatedKeys = 3

// restartCandidate is a workload of the run that may have outdated Pods.
type restartCandidate struct {
	*subject
	// due is the count that an unfinished run or rollout has noted, or 0.
	due int
	// changed has the settings in which the run changes a key that it reads, sorted.
	changed []object.Ref
	// hasUnknownPods is set if its Pods may not be listed.
	hasUnknownPods bool
	// whole is the live object with its content. outdatedBy has its outdated Pods, and chosenFor those that the run replaces.
	whole                 *unstructured.Unstructured
	outdatedBy, chosenFor []outdated.Reader
}

func mayRestart(s *subject) bool {
	return s.planner.RuleList.Restarts.Scope >= plan.RestartsHarmless && plan.SupportsRestarts(s.Ref)
}

// planRestarts plans the workloads with outdated Pods again, with another count of restarts. So a restart is an ordinary
// update for all later steps.
func planRestarts(ctx context.Context, d *Draft) error {
	if d.Plan.Restarts.Scope == plan.NoRestarts {
		return nil
	}
	search := newOutdatedSearch(d)
	search.markDeparting()
	candidates, readers, err := search.find(ctx)
	if err != nil {
		return err
	}
	if err := cluster.RunUntilError(ctx, d.planner.concurrency(), candidates, func(_ int, c *restartCandidate) error {
		return c.readWhole(ctx)
	}); err != nil {
		return err
	}
	chooseRestarts(d, candidates, readers)
	if err := cluster.RunUntilError(ctx, d.planner.concurrency(), candidates, func(_ int, c *restartCandidate) error {
		return c.planRestart(ctx, d)
	}); err != nil {
		return err
	}
	for _, c := range candidates {
		c.noteEarlierChanges(d)
	}
	return nil
}

// readWhole only sends a request for a workload that may need a restart, and whose metadata had been enough.
func (c *restartCandidate) readWhole(ctx context.Context) (err error) {
	c.whole = &unstructured.Unstructured{Object: c.Live}
	if !c.HasOnlyMetadata() || (len(c.outdatedBy) == 0 && !c.hasUnknownPods) {
		return nil
	}
	c.whole, err = c.readAgain(ctx, c.Mapping)
	if err != nil {
		return fmt.Errorf("read %s again: %w", c.Ref, err)
	}
	if c.whole == nil {
		return fmt.Errorf("read %s again: %w", c.Ref, errChangedMeanwhile)
	}
	return nil
}

func (c *restartCandidate) predict() map[string]any {
	if c.Op == plan.OpUpdate {
		return c.PredictResult()
	}
	return c.whole.Object
}

func (c *restartCandidate) isRollingOut() bool { return plan.IsRollingOut(c.Ref, c.whole.Object) }

// chooseRestarts sets chosenFor. readers also has the workloads outside the run.
func chooseRestarts(d *Draft, candidates []*restartCandidate, readers []outdated.Reader) {
	byRef := map[object.Ref][]*restartCandidate{}
	workloads := map[object.Ref]outdated.Workload{}
	for _, s := range d.subjects { // a new template may no longer read the key
		if s.Op == plan.OpUpdate && s.RestartsPods() {
			workloads[s.Ref] = outdated.Workload{After: s.PredictResult(), RestartsAnyway: !plan.IsRollingOut(s.Ref, s.Live)}
		}
	}
	for _, c := range candidates {
		byRef[c.Ref] = append(byRef[c.Ref], c)
		if !c.RestartsPods() {
			workloads[c.Ref] = outdated.Workload{After: c.predict()}
		}
	}
	if d.Plan.Restarts.Scope == plan.RestartsHarmless {
		readers = outdated.ChooseHarmless(readers, workloads)
	}
	for _, r := range readers {
		for _, c := range byRef[r.Workload] {
			c.chosenFor = append(c.chosenFor, r)
		}
	}
}

func (c *restartCandidate) planRestart(ctx context.Context, d *Draft) error {
	after := c.predict()
	isStillRollingOut := c.due > 0 && c.isRollingOut() && len(c.outdatedBy) == 0
	isConcerned := len(c.chosenFor) > 0 || isStillRollingOut || c.hasUnknownPods
	if !isConcerned || !plan.CanRestart(c.Ref, after) || kinds.IsIdle(after) {
		return nil
	}
	live := readRestarts(kinds.Template(c.Ref, c.whole.Object))
	count, err := c.chooseCount(ctx, d, live)
	if err != nil {
		return err
	}
	if count == live && c.due == 0 && !c.RestartsPods() {
		return nil
	}
	start := *c.unplanned
	start.Past.Awaited = start.Past.Awaited || (c.due > 0 && c.isRollingOut()) // the earlier run may have ended during the restart
	start.Restart = plan.Restart{Sources: c.listSources(), Due: max(count, live+1)}
	switch {
	case count != live:
		start.Restart.Count = &count
	case c.RestartsPods():
		c.Restart = start.Restart
		return nil
	case !c.isRollingOut():
		return nil
	default:
		start.Restart.Due = c.due
	}
	return planAgain(ctx, c.subject, start, c.whole)
}

func (c *restartCandidate) listSources() []object.Ref {
	if len(c.chosenFor) == 0 {
		return c.changed
	}
	return slice.Map(c.chosenFor, func(r outdated.Reader) object.Ref { return r.Setting })
}

func (c *restartCandidate) chooseCount(ctx context.Context, d *Draft, live int) (int, error) {
	if c.hasUnknownPods {
		hasChange := d.Plan.Restarts.Scope >= plan.RestartsAll && len(c.changed) > 0
		if live < c.due || (hasChange && !c.RestartsPods()) {
			return live + 1, nil
		}
		return live, nil
	}
	names := sets.New[string]()
	rollout := outdated.Rollout{Count: live, ChangesTemplate: c.RestartsPods(), ChangesValues: len(c.changed) > 0}
	for _, r := range c.chosenFor {
		names.Insert(slice.Map(r.Pods, view.Pod.GetName)...)
	}
	if !c.isRollingOut() {
		rollout.Pods = []outdated.Pod{{Count: live, Age: readiness.New, IsOutdated: len(names) > 0}}
		return rollout.ChooseCount(), nil
	}
	all, err := d.Pods.Find(ctx, c.whole)
	if pods.IsListFailure(err) || cluster.IsFailedRead(err) {
		return 0, fmt.Errorf("find the Pods of %s: %w", c.Ref, err)
	}
	for _, pod := range all {
		if !kinds.HasEnded(pod.Object) {
			rollout.Pods = append(rollout.Pods, outdated.Pod{Count: readRestarts(pod.Object), Age: pod.Age, IsOutdated: names.Has(pod.GetName())})
		}
	}
	return rollout.ChooseCount(), nil
}

// noteEarlierChanges names the outdated values that stay, although the run doesn't change them. The effect stale-config
// names the others.
func (c *restartCandidate) noteEarlierChanges(d *Draft) {
	if c.Restart.Due > 0 || c.RestartsPods() || plan.AcceptsStale(c.Desired.Body) {
		return
	}
	for _, r := range c.outdatedBy {
		if !slices.Contains(c.changed, r.Setting) {
			d.Plan.Remarks.Add(plan.Note(failon.StaleConfigEffect, "%s started before a change of %s in %s %s%s",
				c.Ref, wording.List(sets.List(r.Keys), maxOutdatedKeys), r.Setting.Kind, r.Setting.Name,
				d.Plan.AdviseRestart(c.Ref, c.whole.Object, r.Pods[0].Ref, true)).About(c.Ref).In(c.Manifest))
		}
	}
}
