package release

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/release/common"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Uninstall deletes the objects and the kept claims of a deleted Application, waits until they no longer exist, and
// then deletes the record. It succeeds if the release isn't installed. After an error, the record
// stays with the status "uninstalling", and the next call continues. The error names each remaining
// object and what blocks its deletion. waits receives these objects every few seconds while nothing
// else happens. It may be nil.
func (s *Service) Uninstall(ctx context.Context, namespace, instance string, waits func([]Waiting)) error {
	keeper := s.newClaimKeeper(identity{namespace, instance, api.InstanceName(namespace, instance)})
	keeper.isFinal = true
	return s.uninstall(ctx, keeper, waits)
}

// Suspend is Uninstall for an Application that stays, so the bound claims stay too, with the Secrets.
// It returns a sentence for each claim.
func (s *Service) Suspend(ctx context.Context, namespace, instance string, waits func([]Waiting)) (kept []string, _ error) {
	keeper := s.newClaimKeeper(identity{namespace, instance, api.InstanceName(namespace, instance)})
	if err := s.uninstall(ctx, keeper, waits); err != nil {
		return nil, err
	}
	for _, claim := range sets.List(keeper.kept) {
		kept = append(kept, describeKept(namespace, claim))
	}
	return kept, nil
}

func (s *Service) uninstall(ctx context.Context, keeper *claimKeeper, waits func([]Waiting)) error {
	id := keeper.id
	r, err := s.record(ctx, id)
	if err == nil {
		run := &runner{Service: s, id: id, keeper: keeper, deadline: s.clock().Now().Add(s.limit()), waits: waits}
		err = run.uninstall(ctx, r)
		s.warn(id, slices.Concat(r.warnings, keeper.warnings))
	}
	if err != nil {
		return fmt.Errorf("uninstall release '%s': %w", id.name, withCause(ctx, asUninstall(err)))
	}
	return nil
}

func (r *runner) uninstall(ctx context.Context, rec *record) error {
	if len(rec.revisions)+len(rec.others) == 0 {
		return r.uninstallUnlisted(ctx, nil)
	}
	if err := rec.load(ctx); err != nil {
		return err
	}
	revisions := possiblyLive(rec.revisions) // startUninstall changes the status, which shows the deployed revision
	hooks, err := r.startUninstall(ctx, rec)
	if err != nil {
		return err
	}
	for _, name := range nelm.Stages() {
		if err := r.uninstallStage(ctx, name, hooks.partsAt(nelm.Uninstall, name), revisions); err != nil {
			return err
		}
	}
	if err := r.deleteSwept(ctx); err != nil {
		return err
	}
	if err := r.uninstallUnlisted(ctx, revisions); err != nil {
		return err
	}
	if err := r.disownRetainedClaims(ctx, r.id, listObjects(revisions)); err != nil {
		return err
	}
	return rec.deleteAll(ctx)
}

// uninstallUnlisted handles the claims and Secrets that this or an earlier action has kept. If a StatefulSet with
// "whenDeleted: Retain" has taken a claim back, that policy decides.
func (r *runner) uninstallUnlisted(ctx context.Context, revisions []*Revision) error {
	known := slice.Reject(listObjects(revisions), func(o object.Object) bool { return kinds.DeletesClaims(o.Body, "whenDeleted") })
	claims, err := r.findUnlistedClaims(ctx, r.id, known)
	if err != nil {
		return err
	}
	var secrets []listedObject
	if r.keeper.isFinal {
		secrets, err = r.findKeptSecrets(ctx, r.id)
		if err != nil {
			return err
		}
	}
	return r.planAndRun(ctx, nelm.Main, nil, entriesFor(slices.Concat(claims, secrets), nil, nil))
}

// startUninstall marks the release as being uninstalled, and returns the hooks that its last
// revision deploys during an uninstall. It returns none if that revision has no valid
// signature.
func (s *Service) startUninstall(ctx context.Context, r *record) (arranged, error) {
	last := latest(r.revisions)
	if last == nil {
		return arranged{}, nil
	}
	err := r.setStatus(ctx, last, common.StatusUninstalling, "Deletion in progress (or silently failed)")
	if err != nil {
		return arranged{}, err
	}
	hooks, err := s.arrange(ctx, r.id, dropInvalid(last.Objects), readableHooks(last.Hooks))
	if err != nil {
		return hooks, err
	}
	if last.trust == proven {
		return hooks, nil
	}
	var left []object.Ref
	for _, stage := range nelm.Stages() {
		for _, p := range hooks.partsAt(nelm.Uninstall, stage) {
			left = append(left, p.object.Ref())
		}
	}
	if len(left) > 0 {
		r.warnings = append(r.warnings, fmt.Sprintf("revision %d isn't signed, so its hooks don't run: %s",
			last.Number, joinRefs(left, maxIgnoredNames)))
	}
	return arranged{}, nil
}

// dropInvalid removes objects with invalid annotations. This controller never applies such
// objects, and an uninstall must not fail because another user has added them to the
// record.
func dropInvalid(objects []object.Object) []object.Object {
	return slice.Filter(objects, func(o object.Object) bool {
		_, err := nelm.Read(o)
		return err == nil
	})
}

func readableHooks(hooks []helm.Hook) []helm.Hook {
	return slice.Filter(hooks, func(h helm.Hook) bool {
		_, err := nelm.ReadHook(h)
		return err == nil
	})
}

// uninstallStage runs the hooks of a stage. The main stage also deletes the objects.
func (r *runner) uninstallStage(ctx context.Context, name nelm.Stage, parts []part, revisions []*Revision) error {
	desired := map[object.Ref]bool{}
	for _, p := range parts {
		desired[p.object.Ref()] = true
	}
	var entries []entry
	if name == nelm.Main {
		all, _, err := r.entries(ctx, r.id, revisions)
		if err != nil {
			return err
		}
		entries = entriesFor(all, desired, nil)
	}
	return r.planAndRun(ctx, name, parts, entries)
}

func (r *runner) planAndRun(ctx context.Context, name nelm.Stage, parts []part, entries []entry) error {
	if len(parts) == 0 && len(entries) == 0 {
		return nil
	}
	st, err := r.keeper.planStage(ctx, name, parts, entries)
	if err != nil {
		return err
	}
	for _, m := range st.plan.Manifests {
		if len(m.KeptSecrets.Secrets) > 0 {
			r.keeper.warnings = append(r.keeper.warnings, m.KeptSecrets.Note.Message)
		}
	}
	return r.runStage(ctx, 0, st)
}

// asUninstall rewrites a timeout error for an uninstall.
func asUninstall(err error) error {
	var timeout *TimeoutError
	if !errors.As(err, &timeout) {
		return err
	}
	return fmt.Errorf("not done after %s, waiting for %s", timeout.Limit, Names(timeout.Waiting))
}

// Names joins the objects that a run waits for, with their states.
func Names(waiting []Waiting) string {
	var names []string
	for i, w := range waiting {
		if i == maxNamedObjects {
			names = append(names, fmt.Sprintf("and %d more", len(waiting)-maxNamedObjects))
			break
		}
		name := w.Name
		if w.Reason != "" {
			name += " (" + w.Reason + ")"
		}
		names = append(names, name)
	}
	return strings.Join(names, ", ")
}

// toPending converts the objects that a run still waits for.
func toPending(objects []apply.PendingObject) []Waiting {
	var all []Waiting
	for _, o := range objects {
		all = append(all, Waiting{Ref: o.Ref, Name: o.Ref.Brief(), Reason: o.Reason})
	}
	return all
}
