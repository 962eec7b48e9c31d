package helmcheck

import (
	"fmt"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// maxPendingTime is how long another job may still be at work on a pending release.
const maxPendingTime = time.Hour

// CheckPending reports a last revision that Helm hasn't finished.
func CheckPending(name string, last storage.Release, now time.Time) []Failure {
	if !storage.IsPending(last.Status) {
		return nil
	}
	f := Failure{Cause: fmt.Sprintf("release %s is %s", name, last.Status)}
	started := last.Time
	if last.UninstallTime.After(started) {
		started = last.UninstallTime
	}
	if started.IsZero() || now.Sub(started) < maxPendingTime {
		f.Unless = "unless another job finishes first"
		return []Failure{f}
	}
	f.Cause = fmt.Sprintf("release %s has been %s for more than an hour", name, last.Status)
	f.Remedy = `If Helm no longer runs, "status --from helm" shows the way back`
	return []Failure{f}
}

// CheckKubeVersion reports a chart that only refuses the suffix of the server's version, as in v1.34.1-eks-1.
func CheckKubeVersion(metadata chart.Metadata, version string) []Failure {
	if metadata.AcceptsExactly(version) {
		return nil
	}
	return []Failure{{
		Cause:  fmt.Sprintf("the chart's kubeVersion %s doesn't accept the suffix of Kubernetes %s", metadata.KubeVersion, version),
		Remedy: "Append -0 to each version in kubeVersion",
	}}
}

// DescribeMissingNamespace is the failure of an installation that can't store its release.
func DescribeMissingNamespace(namespace string) Failure {
	return Failure{
		Cause:      "namespace " + namespace + " doesn't exist",
		FlagRemedy: "If Helm gets --create-namespace, pass that flag here too",
	}
}
