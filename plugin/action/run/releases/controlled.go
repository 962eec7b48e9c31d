package releases

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// FindStorageNamespaces searches other namespaces for the releases that live workloads name, and that aren't beside
// them. If it can't find one, it adds a remark to the plan.
func (s Set) FindStorageNamespaces(ctx context.Context, current *plan.Plan, adopts bool) (_ storage.Namespaces, findings plan.Findings, _ error) {
	helmNamespaces := storage.Namespaces{}
	for _, r := range s.listApplied() {
		key := newKey(r.Release)
		isNew := r.before == helm.PreInstall
		if s.Listed[key] > 0 || (!isNew && !adopts) {
			continue
		}
		workload := findMarkedWorkload(current, key)
		isRetry := isNew && isUnfinished(s.Records[r.manifest]) // a failed takeover may have removed the marks
		if workload == nil && !isRetry {
			continue
		}
		flux := helm.FindFlux(cmp.Or(workload, &plan.Object{}).Live)
		namespace, err := storage.FindNamespace(ctx, s.Client, key, flux.Namespace)
		switch {
		case namespace != "":
			helmNamespaces[key] = namespace
		case errors.As(err, new(*cluster.Error)) && cluster.IsFailedRead(err):
			return nil, nil, fmt.Errorf("find Helm's release %s: %w", key.Name, err)
		case workload != nil:
			findings.Add(describeUnfound(r, workload.Ref, err).In(r.manifest))
		}
	}
	return helmNamespaces, findings, nil
}

// findMarkedWorkload ignores other kinds, since a claim or a Secret often outlives its release.
func findMarkedWorkload(current *plan.Plan, key helm.Key) *plan.Object {
	for _, o := range slices.Concat(current.Objects, current.Omitted) {
		if kinds.IsWorkload(o.Ref) && helm.FindRelease(o.Live) == key {
			return o
		}
	}
	return nil
}

// describeUnfound returns a warning if the run would repeat the hooks of an installation. searchErr may be nil.
func describeUnfound(r Hooked, workload object.Ref, searchErr error) plan.Finding {
	reason := "no namespace stores that release"
	switch {
	case apierrors.IsForbidden(searchErr):
		reason = "you may not search all namespaces for that release"
	case searchErr != nil:
		reason = "a release of that name can't be read"
	}
	text := fmt.Sprintf("manifest %s: %s belongs to Helm's release %s, but %s", r.manifest, workload.Brief(), r.Name, reason)
	if r.before != helm.PreInstall || !r.hasHooks() {
		return plan.Note(plan.TypeHelmRelease, "%s", text)
	}
	hooks := wording.List(r.describeHooks("%s hook %s"), maxNamedHooks)
	return plan.Warning(failon.TypeInstallHook, "%s. So apply counts as an installation, and runs the %s again", text, hooks)
}
