package records

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Place returns a new record in the objects of the manifest's first environment if the user may not use
// names of its own. RBAC would let that user create them, but never update them.
func (k *Lookup) Place(ctx context.Context, rec *state.Record) (*state.Record, error) {
	if rec.Exists || rec.Address().Name() == rec.Manifest {
		return rec, nil
	}
	err := k.CheckNames(ctx, rec.Address())
	shared := rec.AtPlainName()
	if host.IsRefused(ctx, err) && shared != nil {
		return shared, nil
	}
	return rec, err
}

// CheckNames refuses an address whose objects the user may not read and update.
func (k *Lookup) CheckNames(ctx context.Context, at state.Address) error {
	missing, err := k.FindMissingRights(ctx, at.ListRights())
	if err != nil {
		return fmt.Errorf("check the permissions for the record of %s: %w", at, err)
	}
	if len(missing) > 0 {
		return host.Refuse("for the record of %s, the user's Role in namespace %s needs these rules:\n%s",
			at, k.Store.RecordNamespace, at.FormatRoleRules())
	}
	return nil
}

// FindMissingRights returns the rights that the user lacks, one for each verb, resource and
// namespace. It asks for wide rights first, so an administrator needs one request.
func (k *Lookup) FindMissingRights(ctx context.Context, needed []cluster.Permission) ([]cluster.Permission, error) {
	var groups []cluster.Permission
	byGroup := map[cluster.Permission][]cluster.Permission{}
	for _, right := range needed {
		group := cluster.Permission{Verb: right.Verb, Resource: right.Resource, Namespace: right.Namespace}
		if byGroup[group] == nil {
			groups = append(groups, group)
		}
		byGroup[group] = append(byGroup[group], right)
	}
	missing := make([]cluster.Permission, len(groups))
	err := cluster.ForEach(groups, func(i int, group cluster.Permission) (err error) {
		missing[i], err = k.findMissingRight(ctx, group, byGroup[group])
		return err
	})
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(missing, func(r cluster.Permission) bool { return r == cluster.Permission{} }), nil
}

// findMissingRight returns the first right that the user lacks, or a zero one. group includes all of them.
func (k *Lookup) findMissingRight(
	ctx context.Context, group cluster.Permission, needed []cluster.Permission,
) (cluster.Permission, error) {
	everything := cluster.Permission{Verb: "*", Resource: schema.GroupResource{Group: "*", Resource: "*"}}
	for _, right := range needed {
		isAllowed, err := k.hasAnyRight(ctx, everything, group, right)
		if err != nil {
			return cluster.Permission{}, err
		}
		if !isAllowed {
			return right, nil
		}
	}
	return cluster.Permission{}, nil
}

func (k *Lookup) hasAnyRight(ctx context.Context, rights ...cluster.Permission) (bool, error) {
	for _, right := range rights {
		isAllowed, err := k.rights.Get(right, func() (bool, error) { return k.Client.IsAllowed(ctx, right) })
		if err != nil {
			return false, err
		}
		if isAllowed {
			return true, nil
		}
	}
	return false, nil
}
