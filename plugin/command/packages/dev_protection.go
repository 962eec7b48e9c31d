package packages

import (
	"context"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/admission"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
)

// checkUnprotected returns an error if the cluster lets only a controller write the objects of an instance.
func checkUnprotected(ctx context.Context, client *cluster.Client, instance hook.Instance) error {
	found, err := admission.FindProtection(ctx, client, instance.Namespace, instance.Name)
	if err != nil {
		return fmt.Errorf("check whether the cluster protects the objects of applications: %w", err)
	}
	if found == nil {
		return nil
	}
	return explainProtection(*found, instance)
}

// explainProtection replaces the policy's own advice, which is about an Application.
func explainProtection(p admission.Protection, instance hook.Instance) error {
	const cause = "dev needs to write the objects of %s as you, but the admission policy %s reserves them for a controller.\n" +
		"Use a cluster without that policy, such as a local one: select it with --context"
	if !p.IsOurs() {
		return fmt.Errorf(cause, instance, p.Name)
	}
	return fmt.Errorf(cause+".\nOr ask an administrator to add --trusted-operator=%s/dev to the flags of \"packages install\", "+
		"and to give that ServiceAccount your permissions in the namespace. Then use --as system:serviceaccount:%[3]s:dev",
		instance, p.Name, instance.Namespace)
}
