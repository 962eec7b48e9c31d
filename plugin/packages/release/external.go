package release

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
)

// lookAgain is the polling interval for objects that can't be watched.
const lookAgain = 5 * time.Second

// externalWaits returns a wait for each external object.
func (s *Service) externalWaits(id identity, o stageOrder) map[string]apply.Gate {
	out := map[string]apply.Gate{}
	for name, e := range o.external {
		out[name] = func(ctx context.Context, _ func(apply.Event)) error { return s.awaitExternal(ctx, id, e) }
	}
	return out
}

// awaitExternal waits until an external object exists, or ctx ends. The error
// describes its last state.
func (s *Service) awaitExternal(ctx context.Context, id identity, e nelm.External) error {
	last := "not checked yet"
	for {
		m, err := s.kindOf(ctx, e)
		if err == nil {
			err = s.followExternal(ctx, id, m, e, &last)
			if err == nil {
				return nil
			}
		}
		if ctx.Err() != nil {
			return fmt.Errorf("%w: %s", context.Cause(ctx), last)
		}
		last = err.Error()
		timer := s.clock().NewTimer(lookAgain)
		select {
		case <-timer.C():
		case <-ctx.Done():
			timer.Stop()
		}
	}
}

// kindOf finds the kind named in an annotation. The name may be the kind, the resource or a
// short name.
func (s *Service) kindOf(ctx context.Context, e nelm.External) (cluster.Mapping, error) {
	// Try the name as a kind first. If the kind is unknown, this also refreshes discovery.
	if m, err := s.Cluster.Mapping(ctx, schema.GroupKind{Group: e.Group, Kind: e.Kind}, e.Version); err == nil {
		return m, nil
	}
	kinds, _, err := s.Cluster.Kinds(ctx)
	if err != nil {
		return cluster.Mapping{}, err
	}
	for _, m := range kinds {
		called := strings.EqualFold(m.GVK.Kind, e.Kind) ||
			strings.EqualFold(m.GVR.Resource, e.Kind) ||
			slices.Contains(m.Names, strings.ToLower(e.Kind))
		if called && (e.Group == "" || e.Group == m.GVK.Group) && (e.Version == "" || e.Version == m.GVK.Version) {
			return m, nil
		}
	}
	s.Cluster.InvalidateDiscovery()
	return cluster.Mapping{}, fmt.Errorf("the cluster doesn't serve the kind %s", e.Kind)
}

// followExternal watches the object until it exists, or is ready. last describes its current state.
func (s *Service) followExternal(
	ctx context.Context, id identity, m cluster.Mapping, e nelm.External, last *string,
) error {
	namespace := ""
	if m.Namespaced {
		namespace = e.Namespace
		if namespace == "" {
			namespace = id.namespace
		}
	}
	for live, err := range cluster.FollowOne(ctx, s.Cluster, s.clock(), m, namespace, e.Name) {
		if err != nil {
			return err
		}
		if live == nil {
			*last = "not found"
			continue
		}
		verdict := rules.Judge{}.Decide(live)
		if !e.Ready || verdict.State == readiness.Ready {
			return nil
		}
		*last = "not ready"
	}
	return context.Cause(ctx)
}
