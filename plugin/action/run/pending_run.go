package run

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/obstacle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// pendingRun is the last stage before a run writes: the plan that the user confirms, its effects, and the reasons to
// refuse it. Each type of run embeds one.
type pendingRun struct {
	conn     *connection
	compared *objectPlan
	isDryRun bool
	// toLock has the names of the manifests whose records the run locks.
	toLock sets.Set[string]
	// hasWork is set if the run writes or waits.
	hasWork bool
	// question is empty if the run only waits.
	question    string
	findEffects effectSearch
	// readRights are needed to compare the objects that the plan couldn't read.
	readRights []cluster.Permission
	// facts are those for the obstacles of the plan.
	facts obstacle.Facts
	// foresee adds the obstacles that the advised flags cause. It may be nil.
	foresee func(context.Context, obstacle.Facts, plan.Obstacles) plan.Obstacles
	// isSaved is set for a saved plan, and restAdvice has the command for the manifests without obstacles.
	isSaved    bool
	restAdvice []string
	// isConfirmed is set if the user has agreed already, or if no answer is needed.
	isConfirmed bool
}

// newPendingRun returns a run that will write the changed objects and records of a plan.
func newPendingRun(compared *objectPlan, o Options, question string) pendingRun {
	p := pendingRun{
		conn:        compared.conn,
		compared:    compared,
		isDryRun:    o.DryRun,
		toLock:      compared.Plan.FindChangedManifests(),
		hasWork:     hasWork(compared.Plan) || (!o.Apply.NoWait && resumesWaiting(compared.Plan)),
		findEffects: findEffects(compared.newFinder()),
		readRights:  readRights(compared.Plan.Objects),
		facts:       obstacle.Facts{IsPartial: true},
		isConfirmed: o.Agreed || o.DryRun,
	}
	compared.review.Operation = o.Operation
	if o.DryRun {
		p.facts.Command = obstacle.DryRun
	}
	if hasWrites(compared.Plan) {
		p.question = question
	}
	if o.LockTimeout > 0 {
		p.queueBehindRuns()
	}
	return p
}

// Plan implements Run.
func (p *pendingRun) Plan() *plan.Plan { return p.compared.Plan }

// Review implements Run.
func (p *pendingRun) Review() *plan.Review { return p.compared.review }

// IsForbidden implements Run.
func (p *pendingRun) IsForbidden() bool {
	return p.Review().Obstacles.With(plan.OutcomeStop).Has(plan.ObstacleFreeze, plan.ObstaclePermission)
}

// Question implements Run.
func (p *pendingRun) Question() string {
	if !p.mayWrite() {
		return ""
	}
	return p.question
}

// ListWarnings implements Run.
func (p *pendingRun) ListWarnings() []string {
	return p.Review().Obstacles.With(plan.OutcomeAsk).ListNames()
}

func (p *pendingRun) isStopped() bool { return len(p.Review().Obstacles.With(plan.OutcomeStop)) > 0 }

func (p *pendingRun) mayWrite() bool { return !p.isStopped() && !p.isDryRun }

// addWork makes the run lock a record, even if the plan doesn't change it.
func (p *pendingRun) addWork(manifest string) {
	p.toLock.Insert(manifest)
	p.hasWork = true
}

// queueBehindRuns makes a run without changes take its turn. The run that is underway may change the objects that
// look unchanged now.
func (p *pendingRun) queueBehindRuns() {
	for _, m := range p.compared.Plan.Manifests {
		if m.Record != nil && m.Record.LastRun.Result == state.ResultRunning {
			p.toLock.Insert(m.Name)
		}
	}
}

// listToLock returns the manifests of toLock, sorted by name.
func (p *pendingRun) listToLock() []plan.Manifest { return listByName(p.Plan().Manifests, p.toLock) }

func listByName(all []plan.Manifest, names sets.Set[string]) []plan.Manifest {
	manifests := slice.Filter(all, func(m plan.Manifest) bool { return names.Has(m.Name) })
	slices.SortFunc(manifests, func(a, b plan.Manifest) int { return strings.Compare(a.Name, b.Name) })
	return manifests
}

// review gives the first plan of a run its effects and its obstacles.
func (p *pendingRun) review(ctx context.Context) error {
	if err := p.gatherFacts(ctx); err != nil {
		return err
	}
	return p.judge(ctx)
}

// gatherFacts checks the user's rights while it finds the effects.
func (p *pendingRun) gatherFacts(ctx context.Context) error {
	awaitRights := askForRights(ctx, p.compared, p.listToLock(), p.readRights)
	if _, err := p.compared.addEffects(ctx, p.findEffects, report.Selection{}); err != nil {
		return err
	}
	missing, err := findMissingRights(ctx, p.compared, awaitRights, p.isDryRun)
	p.facts.Known = append(p.facts.Known, missing...)
	if p.isDryRun {
		p.facts.Known = append(p.facts.Known, p.compared.findBusyLocks(ctx, p.listToLock())...)
	}
	p.facts.Consent.WillAsk = !p.isConfirmed && p.question != ""
	return err
}

// reviewAgain is review for a second plan, under the locks. The warnings that the user has accepted for the replaced run
// stay accepted.
func (p *pendingRun) reviewAgain(ctx context.Context, replaced pendingRun) error {
	p.facts.Consent.Checks = slices.Concat(replaced.ListWarnings(), replaced.facts.Consent.Checks)
	if _, err := p.compared.addEffects(ctx, p.findEffects, report.Selection{}); err != nil {
		return err
	}
	return p.judge(ctx)
}

func (p *pendingRun) judge(ctx context.Context) error {
	found := obstacle.Find(p.Review(), p.facts)
	if p.foresee != nil {
		found = p.foresee(ctx, p.facts, found)
	}
	p.Review().Obstacles = found
	return ctx.Err()
}

// hasWork reports whether a plan writes, or waits for objects that another user or a controller
// creates.
func hasWork(p *plan.Plan) bool {
	return hasWrites(p) || slices.ContainsFunc(p.Objects, func(o *plan.Object) bool { return o.Op == plan.OpExists })
}

// hasWrites reports whether a plan writes an object or a record.
func hasWrites(p *plan.Plan) bool {
	return slices.ContainsFunc(p.Objects, func(o *plan.Object) bool { return o.Op.Writes() }) ||
		slices.ContainsFunc(p.Manifests, func(m plan.Manifest) bool { return m.Repair.IsNeeded() })
}

// resumesWaiting reports whether an earlier run ended while it waited for an object that still
// isn't ready. Then this run waits for it too, although it writes nothing. Otherwise a repeated job
// would succeed just because it was repeated. If an object has failed, waiting is useless.
func resumesWaiting(p *plan.Plan) bool {
	unready := p.NotReady()
	hasFailed := slices.ContainsFunc(unready, func(u plan.Unready) bool { return u.Failed })
	isAwaited := slices.ContainsFunc(unready, func(u plan.Unready) bool { return u.Awaited })
	return (isAwaited || slices.ContainsFunc(p.Objects, needsConfirmation)) && !hasFailed
}

// needsConfirmation reports whether an awaited object may only seem ready, for example between two crashes.
func needsConfirmation(o *plan.Object) bool {
	return o.Past.Awaited && o.Op == plan.OpNone && kinds.MayOwnPods(o.Ref) && !kinds.FindWorkload(o.Ref.GroupKind()).Ends
}
