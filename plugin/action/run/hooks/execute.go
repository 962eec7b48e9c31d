package hooks

import (
	"context"
	"errors"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// writeAndWait writes the object and waits until it is done.
func (h *hook) writeAndWait(ctx context.Context) error {
	p, err := h.planWrite(ctx, h.withMark(), nil)
	if err != nil {
		return err
	}
	if h.FollowLog == nil || !kinds.IsWorkload(h.ref()) || p.Objects[0].Strategy.NoWait {
		return h.runPlan(ctx, p)
	}
	h.FollowLog(ctx, p.Objects[0].Key, func() { err = h.runPlan(ctx, p) })
	return err
}

// planWrite plans one object. live is as for planner.Planner.
func (h *hook) planWrite(
	ctx context.Context, o object.Object, live map[object.Ref]*unstructured.Unstructured,
) (*plan.Plan, error) {
	labeled := rules.WithAdditionalLabels(&rules.Config{AdditionalLabels: h.Labels}, []object.Object{o})
	policy := planner.ManifestPolicy()
	policy.FieldManager = h.Policy.FieldManager
	policy.ForceConflicts = true
	in := planner.Input{Manifest: h.Manifest, Objects: labeled}
	list := planner.ManifestRules()
	list.ReadStrategy = readStrategy
	if h.holdsSettings() && h.mayDelete(helm.BeforeCreation) { // the update must also remove the keys that Helm has applied
		list.IsAdopted = func(a compare.Author) bool { return takeover.IsEarlierTool(a) || a.IsHelmApply() }
		in.Replaceable = sets.New(h.ref())
	}
	settings := planner.Planner{Cluster: h.Cluster, Policy: policy, Hasher: h.Hasher}
	planned, err := settings.Plan(ctx, planner.Inputs{Manifests: []planner.Input{in}, RuleList: list, Live: live})
	if err != nil {
		return nil, err
	}
	return planned.Plan, nil
}

// readStrategy adds to the user's annotations that Jobs and Pods must succeed. The run also waits for
// CustomResourceDefinitions, since the next hook may be of their kind, and they are ready quickly.
func readStrategy(body map[string]any) (rules.Strategy, error) {
	s, err := rules.StrategyOf(body)
	s.RunsOnce = true
	switch (object.Object{Body: body}).Ref().GroupKind() {
	case kinds.Job, kinds.Pod, kinds.CustomResourceDefinition:
	default:
		s.NoWait = true
	}
	return s, err
}

// runPlan applies a plan of one object.
func (h *hook) runPlan(ctx context.Context, p *plan.Plan) error {
	graph, err := order.ForPlan(p.Objects, nil)
	if err != nil {
		return err
	}
	policy := apply.Policy{
		FieldManager:    h.Policy.FieldManager,
		Validation:      h.Policy.Validation,
		WaitRules:       h.Policy.WaitRules,
		CollectLogs:     h.Policy.CollectLogs,
		OmitsLogTail:    h.Policy.OmitsLogTail,
		ObjectTimeout:   h.Policy.ObjectTimeout,
		WaitTimeout:     h.Policy.WaitTimeout,
		RequireAllReady: true,
		Stuck:           h.Policy.Stuck,
		Limits:          wait.Limits{Fault: h.Policy.Limits.Fault},
	}
	executor := apply.Executor{
		Client:   h.Cluster,
		Clock:    h.Clock,
		Logs:     h.Logs,
		Policy:   policy,
		Events:   h.report,
		Masker:   &h.Masker,
		Sessions: map[string]apply.Session{h.Manifest: unrecorded{h.Lock}},
	}
	if h.ref().GroupKind() == kinds.PersistentVolumeClaim { // a Pod may have started since the plan
		executor.FindUsers = deletion.Recheck(h.Cluster, p, deletion.Policy{}, h.Clock.Now)
	}
	result, err := executor.Run(ctx, p, graph)
	if err != nil {
		return err
	}
	return h.failure(ctx, result.Objects[0])
}

// report passes on an event. A replacement is shown as one step, as for any other object.
func (h *hook) report(e apply.Event) {
	if h.Report == nil || (h.replaces && e.Type == apply.EventDeleted) {
		return
	}
	if h.replaces && e.Op == plan.OpCreate {
		e.Op = plan.OpReplace
	}
	isRoutine := e.Type != apply.EventFailed && e.Type != apply.EventRefused && e.Type != apply.EventWarning && e.Type != apply.EventRetrying
	e.IsMinor = h.GrantsAccess() && isRoutine && e.Type != apply.EventProgress
	h.Report(e)
}

// failure returns the error of an object that isn't done, with its cause if known.
func (h *hook) failure(ctx context.Context, o apply.ObjectResult) error {
	switch {
	case ctx.Err() != nil:
		return errors.Join(context.Cause(ctx), errors.New(o.Reason))
	case o.Outcome == apply.OutcomeApplied, o.Outcome == apply.OutcomeUnchanged, o.Outcome == apply.OutcomeDeleted, o.Outcome == apply.OutcomeKept:
		return nil
	case errors.Is(o.Err, wait.ErrUnknown):
		return unknownError(o.Reason)
	default:
		return &host.RepeatError{
			Err:   errors.New(strings.Join(append([]string{o.Reason}, o.Details...), "\n  ")),
			Brief: "see above",
			Cause: o.Reason,
		}
	}
}

// unknownError is the masked reason why the result of a hook is unknown.
type unknownError string

func (e unknownError) Error() string { return string(e) }
func (unknownError) Unwrap() error   { return wait.ErrUnknown }

// unrecorded is a session that only watches the lock: records don't list hooks.
type unrecorded struct{ apply.Lock }

// The methods that would change the record do nothing.
func (unrecorded) Failed()                                          {}
func (unrecorded) NoteFailedChanges()                               {}
func (unrecorded) Pending(bool) bool                                { return false }
func (unrecorded) WriteAhead(context.Context, []state.Key) error    { return nil }
func (unrecorded) Applied(state.Entry)                              {}
func (unrecorded) Removed(state.Key)                                {}
func (unrecorded) SaveProgress(context.Context) error               { return nil }
func (unrecorded) Save(context.Context, bool, state.Metadata) error { return nil }
