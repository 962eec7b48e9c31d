package run

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// deployLogLines limits the printed log of one container.
const deployLogLines = 200

// podsWithLogs lists the Pods of the plan's objects that ask for kapp's deploy-logs.
func (r *Run) podsWithLogs(ctx context.Context) []readiness.Pod {
	var all []readiness.Pod
	live := pods.NewReader(r.planned.client)
	for _, o := range r.planned.Plan.Objects {
		if !r.options.Apply.CollectLogs || ctx.Err() != nil {
			continue
		}
		asksForLogs := object.Field(kinds.Template(o.Ref, o.Desired.Body), "metadata", "annotations", rules.KappDeployLogs) != nil
		if !asksForLogs {
			continue
		}
		gvk := o.Desired.GVK()
		body, err := r.planned.client.Lookup(ctx, gvk.GroupVersion().String(), gvk.Kind, o.Ref.Namespace, o.Ref.Name)
		found, readErr := live.Find(ctx, &unstructured.Unstructured{Object: body})
		err = cmp.Or(err, readErr)
		if err != nil && len(found) == 0 {
			r.result.AddWarning("the logs of %s aren't shown: %v", o.Ref, err)
		}
		all = append(all, found...)
	}
	return all
}

// readLogs reads the logs of these Pods after an apply. before are the Pods that existed.
func (r *Run) readLogs(ctx context.Context, before []readiness.Pod) (out []LogLine) {
	all := r.podsWithLogs(ctx)
	if len(all) == 0 {
		return nil
	}
	var bodies []map[string]any
	for _, o := range r.planned.Plan.Objects {
		bodies = append(bodies, o.Desired.Body)
	}
	live := pods.NewReader(r.planned.client)
	reader := podlog.NewReader(r.planned.client, r.planned.masker(r.options.ShowSecrets).With(bodies...))
	for _, pod := range all {
		modes := []string{"", "for-new", "for-new-or-existing"}
		if slices.ContainsFunc(before, func(old readiness.Pod) bool { return old.GetUID() == pod.GetUID() }) {
			modes = []string{"for-existing", "for-new-or-existing"}
		}
		when, asked := pod.GetAnnotations()[rules.KappDeployLogs]
		if !asked || !slices.Contains(modes, when) {
			continue
		}
		if err := reader.Unlock(ctx, live, pod.Unstructured); err != nil {
			out = append(out, LogLine{pod.GetName(), podlog.DescribeError(err)})
			continue
		}
		out = append(out, readPodLog(ctx, reader, pod)...)
	}
	return out
}

func readPodLog(ctx context.Context, reader *podlog.Reader, pod readiness.Pod) (out []LogLine) {
	only := strings.Fields(strings.ReplaceAll(pod.GetAnnotations()[rules.KappLogContainers], ",", " "))
	for _, name := range pod.ListStarted() {
		if len(only) > 0 && !slices.Contains(only, name) {
			continue
		}
		lines, err := reader.Tail(ctx, podlog.Source{
			Namespace: pod.GetNamespace(),
			Pod:       pod.GetName(),
			Container: name,
		}, false, deployLogLines)
		if err != nil {
			lines = []string{podlog.DescribeError(err)}
		}
		for _, line := range lines {
			out = append(out, LogLine{pod.GetName() + "/" + name, line})
		}
	}
	return out
}
