package admission

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// CheckPolicies returns an error that names the way out if the cluster can't store Policies.
func CheckPolicies(ctx context.Context, client *cluster.Client) error {
	_, err := client.Mapping(ctx, kinds.ValidatingAdmissionPolicy, "v1")
	if _, missing := errors.AsType[*cluster.ErrNoKind](err); missing {
		return errors.New("the cluster has no ValidatingAdmissionPolicy v1, which needs Kubernetes 1.30: use --protect=false. " +
			"Other users can then change the objects of applications")
	}
	if err != nil {
		return fmt.Errorf("check whether the cluster has admission policies: %w", err)
	}
	return nil
}
