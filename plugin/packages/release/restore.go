package release

import (
	"context"
	"fmt"
	"slices"
	"time"

	"helm.sh/helm/v4/pkg/release/common"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/drift"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
)

// restoreTimeout limits Restore, because the next upgrade waits for it.
const restoreTimeout = time.Minute

// Restored is the result of Restore.
type Restored struct {
	// Expected are the objects that must exist. Created are those that were missing.
	Expected []drift.Object
	Created  []object.Ref
}

// Restore creates the missing objects of the installed revision from the record. It is meant for an
// application that can't be upgraded. It runs no hooks, writes no revision, changes no existing
// object and doesn't wait for readiness. Expected is valid even with an error.
func (s *Service) Restore(ctx context.Context, namespace, instance string) (Restored, error) {
	id := identity{namespace, instance, api.InstanceName(namespace, instance)}
	restored, err := s.restore(ctx, id)
	if err != nil {
		return restored, fmt.Errorf("restore the objects of release '%s': %w", id.name, withCause(ctx, err))
	}
	return restored, nil
}

func (s *Service) restore(ctx context.Context, id identity) (out Restored, err error) {
	r, err := s.record(ctx, id)
	if err == nil {
		err = r.load(ctx)
	}
	if err != nil {
		return out, err
	}
	installed := findInstalled(r.revisions)
	if installed == nil {
		return out, nil
	}
	all, err := s.arrange(ctx, id, readable(installed.Objects), nil)
	if err != nil {
		return out, err
	}
	out.Expected = all.expected()
	missing, err := drift.Absent(ctx, s.Cluster, id.instance, out.Expected)
	if err != nil || len(missing) == 0 {
		return out, err
	}
	parts := slices.DeleteFunc(all.parts, func(p part) bool { return !slices.Contains(missing, p.object.Ref()) })
	for i, p := range parts {
		parts[i].rules = nelm.Rules{
			Ownership: p.rules.Ownership, ReplicasOnCreation: p.rules.ReplicasOnCreation, Propagation: p.rules.Propagation,
			ResourcePolicies: []nelm.ResourcePolicy{nelm.SkipUpdate}, NonBlocking: true, FailMode: nelm.FailAtEnd,
		}
	}
	st, err := s.planStage(ctx, id, nelm.Main, parts, nil)
	if err == nil {
		err = (&runner{Service: s, id: id, deadline: s.clock().Now().Add(restoreTimeout)}).stage(ctx, 0, st)
	}
	if err == nil {
		out.Created = missing
	}
	return out, err
}

// findInstalled returns the newest revision that has completed its main stage, or nil. The objects
// of older ones may have been pruned. A release that is being uninstalled has no such revision.
func findInstalled(history []*Revision) *Revision {
	for _, r := range slices.Backward(since(history)) {
		switch {
		case r.Status == common.StatusUninstalling:
			return nil
		case r.Deployed(), r.Status == common.StatusFailed && r.rendering.Applied:
			return r
		}
	}
	return nil
}
