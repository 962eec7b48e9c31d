package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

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

// wayBack asks for the plan that returns objects to an earlier state. The command rollback, --atomic and a failed
// exchange only differ in its values.
type wayBack struct {
	destination rollback.Destination
	// manifests have the name, the current record and the default namespace of each manifest.
	manifests []planner.Input
	// rules and hasher are those of the files that the restored objects are judged and masked by.
	rules  *rules.Config
	hasher mask.Hasher
	policy planner.Policy
	// keepers have the secret values that earlier runs have replaced.
	keepers []*secrethistory.Keeper
}

// restorePlan is the plan of a wayBack.
type restorePlan struct {
	compared    *comparison
	restoration *rollback.Restoration
	// readErr is set if secret values have changed, and an object that may depend on them couldn't be read.
	readErr error
}

// newWayBack begins the way back to the start of a run, with the rules of its plan.
func (c *comparison) newWayBack() wayBack {
	way := wayBack{rules: c.ws.rules, hasher: c.ws.newHasherForUndo(), policy: c.newRestoringPolicy()}
	way.policy.Prune = true
	return way
}

// newHasherForUndo needs no key that the run itself could do without.
func (ws *workspace) newHasherForUndo() mask.Hasher {
	if len(ws.hasher.Key) == 0 {
		return ws.hasher
	}
	return ws.newHasherForLive()
}

func (b *wayBack) addManifest(m plan.Manifest, current *state.Record) {
	b.manifests = append(b.manifests, planner.Input{Manifest: m.Name, Record: current, DefaultNamespace: m.DefaultNamespace})
}

// planToStart adds the changes that stay to start.
func (b wayBack) planToStart(ctx context.Context, conn *connection, start *rollback.Start) (*restorePlan, error) {
	var recorded []state.Entry
	for _, in := range b.manifests {
		recorded = append(recorded, in.Record.Entries...)
	}
	b.destination = start.NewDestination(recorded)
	p, err := b.plan(ctx, conn)
	if err != nil {
		return nil, err
	}
	start.Review(p.restoration, p.compared.Plan)
	return p, nil
}

// plan compares the objects of the destination with the cluster.
func (b wayBack) plan(ctx context.Context, conn *connection) (*restorePlan, error) {
	ws := conn.newWorkspace(b.rules)
	p, err := b.restoreObjects(ctx, ws)
	if err != nil {
		return nil, err
	}
	ws.hasher = p.restoration.Hasher(b.hasher.Hide)
	ws.hasher.IsKeyLost = b.hasher.IsKeyLost
	ws.hasher.Secrets = b.hasher.Secrets
	p.compared, err = b.compare(ctx, ws, p.restoration)
	if err != nil {
		return nil, err
	}
	hasLeftObjects := p.restoration.LeaveUnwritable(p.compared.Plan)
	if hasLeftObjects {
		p.compared, err = b.compare(ctx, ws, p.restoration)
		if err != nil {
			return nil, err
		}
	}
	p.compared.completePlan()
	return p, nil
}

// restoreObjects finds the desired objects. If secret values have changed since the destination, that takes further reads.
func (b wayBack) restoreObjects(ctx context.Context, ws *workspace) (*restorePlan, error) {
	destination := b.destination
	live, err := ws.conn.readLive(ctx, destination.ToRead())
	if err != nil {
		return nil, err
	}
	restoration := destination.Restore(live)
	namespaces := sets.New[string]()
	for _, ref := range restoration.ListOtherValues() {
		namespaces.Insert(ref.Namespace)
	}
	if len(namespaces) == 0 {
		return &restorePlan{restoration: restoration}, nil
	}
	followers, err := ws.conn.readLive(ctx, destination.ListFollowers())
	if err != nil {
		return nil, err
	}
	maps.Copy(live, followers)
	namespaces.Delete("")
	destination.Earlier = map[string]mask.Originals{}
	for _, keeper := range b.keepers {
		readEarlierValues(ctx, keeper, namespaces, destination.Earlier, &ws.remarks)
	}
	return &restorePlan{restoration: destination.Restore(live), readErr: findFailedRead(live)}, nil
}

// compare makes the objects of a restoration the inputs of a workspace, and plans them.
func (b wayBack) compare(ctx context.Context, ws *workspace, r *rollback.Restoration) (*comparison, error) {
	ws.inputs = nil
	hidden := r.MaskRules()
	for _, in := range b.manifests {
		in.Objects = r.ListObjects(in.Manifest)
		in.Kept = r.Kept
		in.Refused = maps.Clone(r.Refused)
		in.Hidden = hidden
		in.JobEnds = r.JobEnds
		ws.addInput(in, nil)
	}
	policy := b.policy
	policy.Refresh = true
	policy.Restores = true
	policy.Replaceable = b.destination.ListReplaceable()
	settings := ws.preparePlanner(policy)
	settings.CheckNeededSecrets = r.CheckNeededSecrets(func(ref object.Ref) rollback.Live {
		return ws.conn.readSecret(ctx, ref)
	})
	return ws.compare(ctx, settings, ws.inputs)
}

// findRemaining compares the objects of an applied plan with the cluster again. It returns those that still differ.
func (c *comparison) findRemaining(ctx context.Context, held locks) ([]rollback.Lost, error) {
	inputs := slices.Clone(c.ws.inputs)
	for i, in := range inputs {
		if session, isHeld := held[in.Manifest]; isHeld {
			inputs[i].Record = in.Record.WithEntries(session.Entries())
		}
	}
	again, err := c.newComparer().Plan(ctx, inputs)
	if err != nil {
		return nil, fmt.Errorf("compare the objects with the cluster again: %w", err)
	}
	return rollback.ListRemaining(c.Plan, again.Plan), nil
}

// findFailedRead returns an error if the request for a built-in object has failed. Without that object, a caBundle or
// a checksum might not match its Secret. Other kinds don't count, since the rollback may repair their API.
func findFailedRead(live map[object.Ref]rollback.Live) error {
	for _, ref := range slices.SortedFunc(maps.Keys(live), object.CompareRefs) {
		err := live[ref].Err
		if kinds.IsBuiltIn(ref.Group) && isFailedRequest(err) {
			return fmt.Errorf("read %s: %w\nnothing was written: run the command again", ref, err)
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
