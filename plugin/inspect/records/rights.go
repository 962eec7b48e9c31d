package records

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Place returns a new record in the objects of the manifest's first environment if the user may not use
// names of its own. RBAC would let that user create them, but never update them.
func (k *Lookup) Place(ctx context.Context, rec *state.Record) (*state.Record, error) {
	if rec.Exists || rec.Address().Name() == rec.Manifest {
		return rec, nil
	}
	err := k.checkNames(ctx, rec.Address())
	if shared := rec.AtPlainName(); host.IsRefused(ctx, err) && shared != nil {
		return shared, nil
	}
	return rec, err
}

// checkNames refuses an address whose objects the user may not read and update.
func (k *Lookup) checkNames(ctx context.Context, at state.Address) error {
	missing, err := k.FindMissingRights(ctx, at.ListRights())
	if err != nil {
		return fmt.Errorf("check the rights for the record of %s: %w", at, err)
	}
	if len(missing) > 0 {
		return host.Refuse("for the record of %s, the user's Role in namespace %s needs these rules:\n%s", at, k.Store.Home, at.FormatRoleRules())
	}
	return nil
}

// FindMissingRights describes the rights that the user lacks, one for each verb, resource and
// namespace. It asks for wide rights first, so an administrator needs one request.
func (k *Lookup) FindMissingRights(ctx context.Context, needed []cluster.Right) ([]string, error) {
	var out []string
	answers, reported := k.rights, map[cluster.Right]bool{}
	everything := cluster.Right{Verb: "*", Resource: schema.GroupResource{Group: "*", Resource: "*"}}
	for _, right := range needed {
		inNamespace := cluster.Right{Verb: right.Verb, Resource: right.Resource, Namespace: right.Namespace}
		settled := reported[inNamespace]
		for _, question := range []cluster.Right{everything, inNamespace, right} {
			if _, known := answers[question]; !known && !settled {
				isAllowed, err := k.Client.IsAllowed(ctx, question)
				if err != nil {
					return nil, err
				}
				answers[question] = isAllowed
			}
			settled = settled || answers[question]
		}
		if !settled {
			reported[inNamespace], out = true, append(out, right.String())
		}
	}
	return out, nil
}
