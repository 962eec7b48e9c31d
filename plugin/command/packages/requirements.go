package packages

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
)

// warnUnmetRequirements prints a warning if a cluster with the selected Kubernetes version
// would refuse the package. It ignores requirements on the platform and its modules,
// which are unknown without a cluster.
func (o *platformOptions) warnUnmetRequirements(env *cli.Env, r bundle.Requirements) {
	onVersion := bundle.Requirements{Kubernetes: r.Kubernetes}
	for _, u := range onVersion.Unmet(bundle.ClusterInfo{Kubernetes: o.kubeVersion}) {
		env.Warn("a cluster would refuse this package: requirement " + u.String())
	}
}
