package effects

import (
	"context"
	"errors"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	podsecurity "k8s.io/pod-security-admission/api"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const (
	refusedPods  = "refused Pods"
	enforceLabel = "pod-security.kubernetes.io/enforce"
)

// findRefusedPods reports existing workloads whose new Pods admission or a quota will refuse.
func findRefusedPods(ctx context.Context, cv *clusterView) []finding {
	if cv.cluster == nil {
		return nil
	}
	starting := slice.Filter(cv.ListChanges(), func(c *view.Change) bool {
		return c.IsEdit() && c.StartsPods() && !c.Is(kinds.Pod) && c.CountPodsAfter() > 0
	})
	results := cluster.Map(starting, func(c *view.Change) []finding {
		found := cv.checkNewPods(ctx, c)
		for i, f := range found {
			found[i] = f.dangerIf(c.RestartsPods() && stopsAllPodsFirst(c))
		}
		return found
	})
	return slices.Concat(results...)
}

// checkNewPods asks admission and reads the quotas at the same time. It reports one reason.
func (cv *clusterView) checkNewPods(ctx context.Context, c *view.Change) []finding {
	if !c.ChangesTemplate() {
		return cv.checkQuotas(ctx, c)
	}
	type check func(context.Context, *view.Change) []finding
	results := cluster.Map([]check{cv.checkAdmission, cv.checkQuotas}, func(run check) []finding { return run(ctx, c) })
	admission := results[0]
	quotas := results[1]
	switch {
	case slices.ContainsFunc(admission, isWarning):
	case len(admission) == 0, slices.ContainsFunc(quotas, isWarning): // one "not checked" is enough
		return append(admission, quotas...)
	}
	return admission
}

func isWarning(f finding) bool { return f.severity == plan.SeverityWarning }

// checkAdmission sends one Pod of the new template as a dry run.
func (cv *clusterView) checkAdmission(ctx context.Context, c *view.Change) []finding {
	err := cv.tryNewPod(ctx, c)
	text := ""
	if err != nil {
		text = apierror.Message(err)
	}
	judge, isStale := cv.findJudge(c, text)
	account := fields.TextAt(kinds.PodSpec(c.Ref, c.After), "serviceAccountName")
	switch {
	case isStale:
		return []finding{cannotJudge(c.Ref, refusedPods, errors.New("the plan also changes "+judge))}
	case judge != "", apierrors.IsInvalid(err):
		return []finding{cv.describeRefusal(ctx, c, apierror.Shorten(strings.Join(strings.Fields(text), " ")))}
	case err == nil, strings.Contains(text, "exceeded quota"): // quotas are the last step of admission, see checkQuotas
		return nil
	case lacksAccount(text) && cv.Creates(newRef(kinds.ServiceAccount, c.Ref.Namespace, account)):
		err = errors.New("its ServiceAccount doesn't exist yet")
	case lacksAccount(text) && cv.lastingHooks[newRef(kinds.ServiceAccount, c.Ref.Namespace, account)] == nil:
		return nil // a missing reference
	case !apierrors.IsBadRequest(err) && !apierrors.IsNotFound(err) && !apierrors.IsAlreadyExists(err):
		return []finding{notChecked(c.Ref, refusedPods, err)}
	}
	return []finding{cannotJudge(c.Ref, refusedPods, err)}
}

// describeRefusal only returns a note if admission may refuse every trial, and a stuck rollout would harm no Pod.
func (cv *clusterView) describeRefusal(ctx context.Context, c *view.Change, reason string) finding {
	_, unavailable := readRollout(c)
	keepsAllPods := c.RestartsPods() && unavailable == 0 && c.CountPodsBefore() > 0 && c.CountPodsAfter() >= c.CountPodsBefore()
	if !keepsAllPods {
		return cannotStart(c.Ref, reason)
	}
	liveErr := cv.tryPod(ctx, c, c.Before, cv.findPodOwner(ctx, c))
	if liveErr == nil {
		return cannotStart(c.Ref, reason)
	}
	if judge, _ := cv.findJudge(c, apierror.Message(liveErr)); judge == "" {
		return cannotStart(c.Ref, reason)
	}
	return inform(c.Ref, "keeps its old Pods if the new ones can't start. Admission refuses a trial of both: %s", reason)
}

// findJudge names the policy that has refused a Pod, or returns "". isStale is set if the plan changes
// a policy, so that the answer may be different afterwards.
func (cv *clusterView) findJudge(c *view.Change, answer string) (judge string, isStale bool) {
	namespace := c.Ref.Namespace
	has := func(words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(answer, word) })
	}
	changes := func(kind schema.GroupKind) bool {
		return len(cv.ListChangesOf(kind, namespace)) > 0
	}
	home := cv.FindChange(newRef(kinds.Namespace, "", namespace))
	mayRelax := home != nil &&
		podsecurity.CompareLevels(readLevel(home.After).Level, readLevel(home.Before).Level) <= 0 &&
		home.DiffersAt("metadata", "labels", enforceLabel)
	switch {
	case has("violates PodSecurity"):
		return "the Pod Security level of its namespace", mayRelax
	case has("denied the request", "denied request"):
		return "an admission policy", cv.changesPolicy || (home != nil && home.DiffersAt("metadata", "labels"))
	case has("no PriorityClass with name", "pod rejected: RuntimeClass"):
		return "the class of its Pods", slices.ContainsFunc(links.Find(c.Ref, c.After), func(l links.Link) bool {
			return l.Use == links.AsClass && (cv.Creates(l.Target) || cv.lastingHooks[l.Target] != nil)
		})
	case has(" per Container is ", " per Pod is ", "must specify"):
		return "a LimitRange or ResourceQuota", changes(kinds.LimitRange) || changes(kinds.ResourceQuota)
	}
	return "", false
}

func isPolicy(ref object.Ref) bool {
	return ref.Group == "admissionregistration.k8s.io" || strings.HasSuffix(ref.Group, "kyverno.io") ||
		strings.HasSuffix(ref.Group, "gatekeeper.sh") || strings.HasSuffix(ref.Group, "kubewarden.io")
}

func lacksAccount(refusal string) bool {
	return strings.Contains(refusal, "error looking up service account")
}
