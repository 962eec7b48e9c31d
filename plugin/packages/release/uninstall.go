package release

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"helm.sh/helm/v4/pkg/release/common"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Uninstall deletes the objects of an application's release, waits until they no longer exist, and
// then deletes its record. It succeeds if the release isn't installed. After an error, the record
// stays with the status "uninstalling", and the next call continues. The error names each remaining
// object and what blocks its deletion. waits receives these objects every few seconds while nothing
// else happens. It may be nil.
func (s *Service) Uninstall(ctx context.Context, namespace, instance string, waits func([]Waiting)) error {
	id := identity{namespace, instance, api.InstanceName(namespace, instance)}
	r, err := s.record(ctx, id)
	if err == nil && (len(r.revisions) > 0 || len(r.others) > 0) {
		err = s.uninstall(ctx, r, waits)
	}
	if err != nil {
		return fmt.Errorf("uninstall release '%s': %w", id.name, withCause(ctx, err))
	}
	return nil
}

func (s *Service) uninstall(ctx context.Context, r *record, waits func([]Waiting)) error {
	defer func() { s.warn(r.id, r.warnings) }()
	if err := r.load(ctx); err != nil {
		return err
	}
	revisions := possiblyLive(r.revisions) // startUninstall changes the status, which shows the deployed revision
	hooks, err := s.startUninstall(ctx, r)
	if err != nil {
		return err
	}
	id := r.id
	run := &runner{Service: s, id: id, deadline: s.clock().Now().Add(s.limit()), waits: waits}
	for _, name := range nelm.Stages() {
		if err := s.uninstallStage(ctx, run, name, hooks.partsAt(nelm.Uninstall, name), revisions); err != nil {
			return asUninstall(err)
		}
	}
	if err := run.deleteSwept(ctx); err != nil {
		return err
	}
	return r.deleteAll(ctx)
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
func (s *Service) uninstallStage(
	ctx context.Context, run *runner, name nelm.Stage, parts []part, revisions []*Revision,
) error {
	desired := map[object.Ref]bool{}
	for _, p := range parts {
		desired[p.object.Ref()] = true
	}
	var entries []entry
	if name == nelm.Main {
		all, _, err := s.entries(ctx, run.id, revisions)
		if err != nil {
			return err
		}
		entries = entriesFor(all, desired, nil)
	}
	if len(parts) == 0 && len(entries) == 0 {
		return nil
	}
	st, err := s.planStage(ctx, run.id, name, parts, entries)
	if err != nil {
		return err
	}
	return run.runStage(ctx, 0, st)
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
