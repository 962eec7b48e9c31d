package release

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"helm.sh/helm/v4/pkg/release/common"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/drift"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// concludeTimeout limits the writes after the context has ended.
const concludeTimeout = 30 * time.Second

// Upgrade installs or upgrades an application if that is necessary (see Decide), and waits
// until its objects are ready. The Outcome is valid even with an error. The error is about
// the record or about objects, which it names. It can also be a *TimeoutError or the cause
// of the end of ctx.
func (s *Service) Upgrade(ctx context.Context, r Request) (Outcome, error) {
	if err := r.check(); err != nil {
		return Outcome{}, err
	}
	u := s.newUpgrade(r)
	u.deadline = s.clock().Now().Add(s.limit())
	err := u.run(ctx)
	last := u.last()
	if last != nil {
		u.outcome.Revision = last.Number
		u.outcome.Deployed = last.Deployed()
		u.outcome.KeptClaims = u.listKeptClaims(ctx, last)
	}
	if err != nil {
		var timeout *TimeoutError
		if errors.As(err, &timeout) {
			return u.outcome, err // its message names the release
		}
		return u.outcome, fmt.Errorf("install release '%s': %w", u.id.name, withCause(ctx, err))
	}
	return u.outcome, nil
}

// withCause replaces a plain context error by the cause of the context's end.
func withCause(ctx context.Context, err error) error {
	causeErr := context.Cause(ctx)
	if causeErr == nil || (errors.Is(err, causeErr) && !errors.Is(causeErr, ctx.Err())) {
		return err
	}
	if errors.Is(err, ctx.Err()) {
		return causeErr
	}
	return err
}

// upgrade is the state of one Upgrade call.
type upgrade struct {
	*Service
	Request
	id       identity
	deadline time.Time
	checksum string
	record   *record
	arranged arranged
	outcome  Outcome
	// kept and spared are the results of keepInstallOnly.
	kept   []keptObject
	spared []object.Object
	// keeper has the claims that the rules have kept. recordKept also adds to spared.
	keeper *claimKeeper
	// abandoned are the objects that the templates no longer have, and that are protected from deletion.
	abandoned []listedObject
	// secondSecrets has the Secrets of a second rendering. It is nil until selectGenerated needs them.
	secondSecrets map[string]map[string]any
	// isPreview means that nothing is applied.
	isPreview bool
}

func (s *Service) newUpgrade(r Request) *upgrade {
	id := identity{r.Namespace, r.Instance, r.Name()}
	return &upgrade{Service: s, Request: r, id: id, keeper: s.newClaimKeeper(id)}
}

func (u *upgrade) run(ctx context.Context) error {
	if err := u.read(ctx); err != nil {
		return err
	}
	last := u.last()
	if last != nil && last.Status == common.StatusUninstalling && last.trust == proven {
		if err := u.finishUninstall(ctx); err != nil {
			return err
		}
	}
	due, err := u.decide(ctx)
	if err == nil && !due {
		due, err = u.handleUnsigned(ctx)
	}
	if err == nil && !due {
		err = u.supersedeOlder(ctx, u.last()) // a killed process may have stopped before this step
	}
	if err != nil || !due {
		u.warn(u.arranged.warnings)
		return err
	}
	if err := u.load(ctx); err != nil {
		return err
	}
	if err := u.prepare(ctx, u.nextMode()); err != nil {
		return err
	}
	if err := u.checkAPIs(); err != nil {
		return err
	}
	u.outcome.Expected = u.arranged.listExpected()
	stages, err := u.plan(ctx)
	if err != nil {
		return err
	}
	return u.perform(ctx, stages)
}

// last returns the newest revision, or nil if the record has no revisions or wasn't read.
func (u *upgrade) last() *Revision {
	if u.record == nil {
		return nil
	}
	return latest(u.record.revisions)
}

// read reads the part of the record that the decision needs.
func (u *upgrade) read(ctx context.Context) (err error) {
	u.record, err = u.Service.record(ctx, u.id)
	if err == nil {
		u.ignore(u.record.warnings)
	}
	return err
}

// load reads the rest of the record.
func (u *upgrade) load(ctx context.Context) error {
	reported := len(u.record.warnings)
	err := u.record.load(ctx)
	u.ignore(u.record.warnings[reported:])
	return err
}

func (u *upgrade) ignore(warnings []string) {
	u.warn(warnings)
	u.outcome.Ignored = append(u.outcome.Ignored, warnings...)
}

func (u *upgrade) warn(warnings []string) {
	u.outcome.Warnings = append(u.outcome.Warnings, warnings...)
}

// finishUninstall completes an uninstall that was started earlier. Installing on top of a
// partly deleted release isn't possible.
func (u *upgrade) finishUninstall(ctx context.Context) error {
	if _, err := u.Suspend(ctx, u.Namespace, u.Instance, nil); err != nil {
		return fmt.Errorf("complete the interrupted uninstall: %w", err)
	}
	return u.read(ctx)
}

// decide determines whether an upgrade is necessary.
func (u *upgrade) decide(ctx context.Context) (due bool, err error) {
	isUnchanged := false
	last := u.last()
	if last.Deployed() && last.Checksum != "" {
		isUnchanged, err = u.isUnchanged(ctx, last)
		if err != nil {
			return false, err
		}
	}
	decision := Decide(u.last(), isUnchanged, u.Maintenance)
	if decision.Look {
		u.arranged, err = u.arrange(ctx, u.id, u.Objects, u.Hooks)
		if err != nil {
			return false, err
		}
		u.outcome.Expected = append(u.arranged.listExpected(), u.last().listKept()...)
		missing, err := drift.Absent(ctx, u.Cluster, u.Instance, u.outcome.Expected)
		if err != nil {
			return false, fmt.Errorf("look for missing objects: %w", err)
		}
		decision = decision.Looked(missing)
	}
	u.outcome.Why = decision.Why
	return decision.Upgrade, nil
}

// prepare renders and arranges the objects to plan. The record must be loaded.
func (u *upgrade) prepare(ctx context.Context, m Mode) (err error) {
	if err := u.useMode(ctx, m); err != nil {
		return err
	}
	if err := u.takeBackSecrets(ctx); err != nil {
		return err
	}
	u.arranged, err = u.arrange(ctx, u.id, u.Objects, u.Hooks)
	if err != nil {
		return err
	}
	u.warn(u.arranged.warnings)
	return u.keepInstallOnly(ctx)
}

// action returns Install until a revision has been deployed, then Upgrade.
func (u *upgrade) action() nelm.Action {
	wasDeployed := func(r *Revision) bool {
		return r.Status == common.StatusDeployed ||
			r.Status == common.StatusSuperseded ||
			(r.Status == statusMissing && len(r.Objects) > 0)
	}
	if slices.ContainsFunc(u.record.revisions, wasDeployed) {
		return nelm.Upgrade
	}
	return nelm.Install
}

// endsMaintenance reports whether people were allowed to change the objects until now. A preview
// during maintenance shows what its end would change.
func (u *upgrade) endsMaintenance() bool {
	return (!u.Maintenance || u.isPreview) &&
		slices.ContainsFunc(possiblyLive(u.record.revisions), func(r *Revision) bool { return r.Maintenance })
}

// plan plans all stages. It finds all problems that can be known before anything is
// written.
func (u *upgrade) plan(ctx context.Context) ([]*stage, error) {
	stages, err := u.eachStage(ctx, (*stage).orderOrRefuse)
	if err != nil {
		return nil, err
	}
	return stages, findLateDependencies(stages)
}

// eachStage compares the objects of each stage with the cluster, and then calls conclude.
func (u *upgrade) eachStage(ctx context.Context, conclude func(*stage) error) ([]*stage, error) {
	all, err := u.listEntries(ctx)
	if err != nil {
		return nil, err
	}
	last := u.last()
	requireAllReady := last != nil && !last.Deployed()
	var stages []*stage
	for _, name := range nelm.Stages() {
		parts := u.arranged.partsAt(u.action(), name)
		desired := map[object.Ref]bool{}
		elsewhere := u.arranged.hooks()
		for _, o := range u.spared {
			elsewhere[object.Ref{Kind: o.Ref().Kind, Namespace: u.Namespace, Name: o.Name()}] = true
		}
		for _, other := range nelm.Stages() {
			for _, p := range u.arranged.partsAt(u.action(), other) {
				if other == name {
					desired[p.object.Ref()] = true
				} else {
					elsewhere[p.object.Ref()] = true
				}
			}
		}
		entries := entriesFor(all, desired, elsewhere)
		if name != nelm.Main { // only the main stage deletes objects that the release no longer has
			entries = slices.DeleteFunc(entries, func(e entry) bool { return !desired[e.Key.Ref()] })
		} else {
			u.abandoned = u.arranged.listAbandoned(all, elsewhere)
		}
		if len(parts) == 0 && len(entries) == 0 {
			continue
		}
		st := newStage(name, parts)
		st.requireAllReady = requireAllReady
		st.removesAdded = u.endsMaintenance()
		err := u.planObjects(ctx, st, parts, entries)
		if err == nil {
			err = conclude(st)
		}
		if err != nil {
			return nil, err
		}
		stages = append(stages, st)
	}
	u.warn(u.keeper.warnings)
	return stages, nil
}

// listEntries returns the objects that the release may have in the cluster.
func (u *upgrade) listEntries(ctx context.Context) ([]listedObject, error) {
	revisions := possiblyLive(u.record.revisions)
	listed, warnings, err := u.entries(ctx, u.id, revisions)
	if err != nil {
		return nil, err
	}
	u.warn(warnings)
	hasKeptClaims := func(r *Revision) bool { return len(r.rendering.KeptClaims) > 0 }
	if u.action() == nelm.Upgrade && !slices.ContainsFunc(revisions, hasKeptClaims) {
		return listed, nil // an installation may follow a suspension, which leaves no revision
	}
	unlisted, err := u.findUnlistedClaims(ctx, u.id, u.listKnownObjects())
	return append(listed, unlisted...), err
}

// listKnownObjects returns the objects of the revisions that may be live, and the desired objects.
func (u *upgrade) listKnownObjects() []object.Object {
	known := listObjects(possiblyLive(u.record.revisions))
	for _, p := range u.arranged.parts {
		known = append(known, p.object)
	}
	return known
}

// planObjects gives a stage its plan, with the rules that only an upgrade has.
func (u *upgrade) planObjects(ctx context.Context, st *stage, parts []part, entries []entry) error {
	inputs := u.keeper.newInputs(st)
	inputs.RuleList.Revise = []planner.Rule{planner.ClaimRetention{Select: u.selectRetained}.Decide}
	inputs.RuleList.Finish = append(inputs.RuleList.Finish, u.warnAboutPasswords, u.keepGuessed(st), u.keeper.keepClaims(st))
	if err := u.keeper.compareStage(ctx, st, inputs, parts, entries); err != nil {
		return err
	}
	u.warnAboutRecreate(st)
	u.recordKept(st, parts)
	return nil
}

// perform writes the pending revision, runs the stages and marks the revision as deployed
// or failed.
func (u *upgrade) perform(ctx context.Context, stages []*stage) error {
	if err := u.disownRetainedClaims(ctx, u.id, u.listKnownObjects()); err != nil {
		return err
	}
	planned := u.joinStages(ctx, stages)
	revision, err := u.begin(ctx)
	if err != nil {
		return err
	}
	u.outcome.Upgraded = true
	u.announceClaims(ctx)
	if u.Begun != nil {
		u.Begun(revision.Number, u.deadline, planned)
	}
	run := &runner{
		Service:         u.Service,
		id:              u.id,
		keeper:          u.keeper,
		deadline:        u.deadline,
		warnings:        u.outcome.Warnings,
		watchMissing:    u.watchMissing,
		restoreExchange: u.restoreExchange,
		tracking:        newTracking(u.Service, u.id, revision.Number, stages, u.Progress),
	}
	run.tracking.begin()
	runErr := run.runStages(ctx, stages)
	u.outcome.Warnings = run.warnings
	after, cancel := context.WithTimeout(context.WithoutCancel(ctx), concludeTimeout)
	defer cancel()
	if runErr != nil && run.isPastMain {
		revision.rendering.Applied = true
		err = revision.rendering.writeTo(revision.stored) // conclude stores it
	}
	err = errors.Join(runErr, err, u.conclude(after, revision, runErr))
	u.outcome.Tracking = run.tracking.end(err == nil)
	if run.tracking.panicked != nil {
		u.outcome.Warnings = append(u.outcome.Warnings, fmt.Sprintf("the progress listener panicked and got no further reports: %s",
			mask.PanicText(run.tracking.panicked)))
	}
	return err
}

// begin writes the pending revision. It marks a pending revision of an interrupted run as
// failed.
func (u *upgrade) begin(ctx context.Context) (*Revision, error) {
	now := u.clock().Now()
	revision := &Revision{
		Namespace:   u.Namespace,
		Name:        u.id.name,
		Number:      1,
		Status:      common.StatusPendingInstall,
		Description: "Initial install underway",
		Package:     u.Package,
		Version:     u.Version,
		Checksum:    u.checksum,
		Maintenance: u.Maintenance,
		First:       now,
		Last:        now,
		Objects:     append(u.objectsToRecord(u.arranged, u.action()), u.spared...),
		Hooks:       u.Hooks,
		rendering:   rendering{Mode: u.outcome.Mode, Kept: u.kept, KeptClaims: sets.List(u.keeper.kept)},
		isDev:       u.IsDev,
	}
	if len(u.HookValues) <= maxHookValuesBytes {
		revision.hookValues = u.HookValues
	} else {
		u.warn([]string{"the values of hooks are larger than 128 KiB, so they won't survive a restart of the controller"})
	}
	last := u.last()
	if last != nil {
		revision.Number = last.Number + 1
		revision.First = last.First
		revision.Status = common.StatusPendingUpgrade
		revision.Description = "Preparing upgrade"
	}
	for _, old := range u.record.revisions {
		if old.Status.IsPending() {
			err := u.record.setStatus(ctx, old, common.StatusFailed, "interrupted: a later revision has started")
			if err != nil {
				return nil, err
			}
		}
	}
	return revision, u.record.add(ctx, revision)
}

// conclude marks the revision as deployed or failed, and older ones as superseded. It then
// deletes revisions beyond the limit.
func (u *upgrade) conclude(ctx context.Context, revision *Revision, runErr error) error {
	if runErr != nil {
		first, _, _ := strings.Cut(runErr.Error(), "\n")
		return errors.Join(
			u.record.setStatus(ctx, revision, common.StatusFailed, fmt.Sprintf("Release %q failed: %s",
				u.id.name, first)),
			u.forget(ctx),
		)
	}
	word := "Install"
	if revision.Number > 1 {
		word = "Upgrade"
	}
	if err := u.record.setStatus(ctx, revision, common.StatusDeployed, word+" complete"); err != nil {
		return err
	}
	if err := u.supersedeOlder(ctx, revision); err != nil {
		return err
	}
	return u.forget(ctx)
}

// supersedeOlder leaves only one revision marked as deployed.
func (u *upgrade) supersedeOlder(ctx context.Context, deployed *Revision) error {
	isOlder := func(r *Revision) bool { return r.Number != deployed.Number && r.Deployed() }
	for _, old := range slice.Filter(u.record.revisions, isOlder) {
		if err := u.record.setStatus(ctx, old, common.StatusSuperseded, old.Description); err != nil {
			return err
		}
	}
	return nil
}

// forget deletes the oldest revisions beyond the limit.
func (u *upgrade) forget(ctx context.Context) error {
	maxRevisions := u.History
	if maxRevisions <= 0 {
		maxRevisions = DefaultHistory
	}
	return u.record.deleteOldest(ctx, maxRevisions)
}
