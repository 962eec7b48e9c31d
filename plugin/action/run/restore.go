package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/secrethistory"
)

// restorePlanner plans to return objects to an earlier state. The command rollback, --atomic and a failed exchange all
// use it, with different fields.
type restorePlanner struct {
	destination rollback.Destination
	// manifests have the name, the current record and the default namespace of each manifest.
	manifests []planner.Input
	// rules and hasher are those of the files that the restored objects are judged and masked by.
	rules  *rules.Config
	hasher mask.Hasher
	policy planner.Policy
	// restarts is at most plan.RestartsAll, since the way back changes nothing outside.
	restarts plan.RestartScope
	// spare, spared and finish are for the Inputs of the planner. They may be nil.
	spare  planner.Spare
	spared map[object.Ref]string
	finish []planner.Rule
	// keepers have the secret values that earlier runs have replaced.
	keepers []*secrethistory.Keeper
}

// restorePlan is the plan of a restorePlanner.
type restorePlan struct {
	compared    *objectPlan
	restoration *rollback.Restoration
	// live has objects that were read with the secret values. It may be nil.
	live map[object.Ref]*unstructured.Unstructured
	// readErr is set if a request has failed for an object that decides about secret values or a PVC.
	readErr error
}

// newRestorePlanner prepares a rollback to the start of a run, with the rules of its plan.
func (compared *objectPlan) newRestorePlanner() restorePlanner {
	restorer := restorePlanner{rules: compared.set.rules, hasher: compared.set.newHasherForUndo(), policy: compared.newRestoringPolicy()}
	restorer.policy.Prune = true
	restorer.restarts = min(compared.Plan.Restarts.Scope, plan.RestartsAll)
	return restorer
}

// newHasherForUndo needs no key that the run itself could do without.
func (set *manifestSet) newHasherForUndo() mask.Hasher {
	if len(set.hasher.Key) == 0 {
		return set.hasher
	}
	return set.newHasherForLive()
}

func (restorer *restorePlanner) addManifest(m plan.Manifest, current *state.Record) {
	restorer.manifests = append(restorer.manifests, planner.Input{Manifest: m.Name, Record: current, DefaultNamespace: m.DefaultNamespace})
}

// planToStart adds the changes that stay to start.
func (restorer restorePlanner) planToStart(ctx context.Context, conn *connection, start *rollback.Start) (*restorePlan, error) {
	var recorded []state.Entry
	for _, in := range restorer.manifests {
		recorded = append(recorded, in.Record.Entries...)
	}
	restorer.destination = start.NewDestination(recorded)
	restorer.finish = []planner.Rule{start.Confine}
	p, err := restorer.plan(ctx, conn)
	if err != nil {
		return nil, err
	}
	start.Review(p.restoration, p.compared.Plan)
	return p, nil
}

// plan compares the objects of the destination with the cluster.
func (restorer restorePlanner) plan(ctx context.Context, conn *connection) (*restorePlan, error) {
	set := conn.newPlanInput(restorer.rules)
	p, err := restorer.restoreObjects(ctx, set)
	if err != nil {
		return nil, err
	}
	set.hasher = newHasherForRestored(p.restoration, restorer.hasher)
	p.compared, err = restorer.compare(ctx, set, p)
	if err != nil {
		return nil, err
	}
	set.manifests = p.compared.result.Planner.Manifests // as the rules have revised them
	p.compared.addEarlierRemarks()
	return p, nil
}

// newHasherForRestored hides what the restored objects have hidden, and what the hasher of their files hides.
func newHasherForRestored(r *rollback.Restoration, ofFiles mask.Hasher) mask.Hasher {
	hasher := r.Hasher(ofFiles.Hide)
	hasher.IsKeyLost = ofFiles.IsKeyLost
	hasher.Secrets = ofFiles.Secrets.With(r.FindInSecrets())
	return hasher
}

// newReader returns the reader for the passwords outside a plan. It notes a failed request in readErr.
func (p *restorePlan) newReader(ctx context.Context, d *planner.Draft) rollback.Reader {
	return func(ref object.Ref) rollback.Live {
		body, err := d.Pods.Get(ctx, ref)
		if p.readErr == nil {
			p.readErr = findFailedRead(map[object.Ref]rollback.Live{ref: {Err: err}})
		}
		return rollback.Live{Body: body, Err: err}
	}
}

// restoreObjects finds the desired objects. If secret values have changed since the destination, that takes further reads.
func (restorer restorePlanner) restoreObjects(ctx context.Context, set *manifestSet) (*restorePlan, error) {
	destination := restorer.destination
	live, forPlan, err := restorer.readDestination(ctx, set.conn)
	if err != nil {
		return nil, err
	}
	destination.Jobs.Unstarted = findUnstarted(ctx, set.conn.client, destination.ListPendingJobs(live)...)
	restoration := destination.Restore(live)
	namespaces := sets.New[string]()
	for _, ref := range restoration.ListOtherValues() {
		namespaces.Insert(ref.Namespace)
	}
	if len(namespaces) == 0 {
		return &restorePlan{restoration: restoration, live: forPlan}, nil
	}
	followers, err := set.conn.readLive(ctx, destination.ListFollowers())
	if err != nil {
		return nil, err
	}
	maps.Copy(live, followers)
	namespaces.Delete("")
	destination.Earlier = map[string]mask.Originals{}
	for _, keeper := range restorer.keepers {
		readEarlierValues(ctx, keeper, namespaces, destination.Earlier, &set.remarks)
	}
	return &restorePlan{restoration: destination.Restore(live), live: forPlan, readErr: findFailedRead(live)}, nil
}

// compare makes the objects of a restoration the input of a plan, and plans them.
func (restorer restorePlanner) compare(ctx context.Context, set *manifestSet, p *restorePlan) (*objectPlan, error) {
	r := p.restoration
	hidden := r.MaskRules()
	returned := sets.New(restorer.destination.Returned...)
	for _, in := range restorer.manifests {
		in.Objects = r.ListObjects(in.Manifest)
		in.Kept = r.Kept
		in.Refused = maps.Clone(r.Refused)
		in.Hidden = hidden
		in.RestoredHooks = r.Hooks
		in.Returned = returned
		in.Unrecorded = sets.New(restorer.destination.Unrecorded...)
		in.EarlierCounts = restorer.destination.EarlierCounts
		in.Replaceable = restorer.destination.ListReplaceable()
		in.KeepsEdits = !restorer.destination.IsCurrent
		set.addInput(in, nil)
	}
	policy := restorer.policy
	policy.Refresh = true
	policy.Prune = policy.Prune || r.DeletesJobs()
	settings := set.preparePlanner(policy)
	inputs := planner.Inputs{Manifests: set.manifests, RuleList: p.listRules(restorer, set), Live: p.live, Spared: restorer.spared}
	return set.compare(ctx, settings, inputs)
}

// findRemaining compares the objects of an applied plan with the cluster again. It returns those that still differ.
func (compared *objectPlan) findRemaining(ctx context.Context, held locks) ([]rollback.IrreversibleChange, error) {
	inputs := slices.Clone(compared.set.manifests)
	keepsEdits := false
	for i, in := range inputs {
		keepsEdits = in.KeepsEdits
		inputs[i].KeepsEdits = false
		if session, isHeld := held[in.Manifest]; isHeld {
			inputs[i].Record = in.Record.WithEntries(session.Entries())
		}
	}
	again, err := compared.compareAgain(ctx, inputs...)
	if err != nil {
		return nil, fmt.Errorf("compare the objects with the cluster again: %w", err)
	}
	return rollback.ListRemaining(compared.Plan, again.Plan, keepsEdits), nil
}

// findFailedRead returns an error if the request for a built-in object has failed. Without that object, a caBundle or
// a checksum might not match its Secret. Other kinds don't count, since the rollback may repair their API.
func findFailedRead(live map[object.Ref]rollback.Live) error {
	for _, ref := range slices.SortedFunc(maps.Keys(live), object.CompareRefs) {
		err := live[ref].Err
		if kinds.IsBuiltIn(ref.Group) && isFailedRequest(err) {
			return host.Unwritten(fmt.Errorf("read %s: %w\nrun the command again", ref, err))
		}
	}
	return nil
}

// isFailedRequest reports whether an error is that of a request which may succeed the next time.
func isFailedRequest(err error) bool {
	return errors.As(err, new(*cluster.Error)) && cluster.IsFailedRead(err)
}

func (conn *connection) readSecret(ctx context.Context, ref object.Ref) rollback.Live {
	body, err := conn.client.Lookup(ctx, "v1", ref.Kind, ref.Namespace, ref.Name)
	if len(body) == 0 {
		body = nil
	}
	return rollback.Live{Body: body, Err: err}
}
