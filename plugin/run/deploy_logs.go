package run

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// deployLogLines limits the printed log of one container.
const deployLogLines = 200

// podsWithLogs lists the Pods of the plan's objects that ask for kapp's deploy-logs.
func (r *Run) podsWithLogs(ctx context.Context) []*unstructured.Unstructured {
	var all []*unstructured.Unstructured
	annotation := object.Path{"spec", "template", "metadata", "annotations", rules.KappDeployLogs}
	for _, o := range r.planned.Plan.Objects {
		if !r.options.Apply.CollectLogs || ctx.Err() != nil || annotation.In(o.Desired.Body) == nil && annotation[2:].In(o.Desired.Body) == nil {
			continue
		}
		gvk := o.Desired.GVK()
		body, err := r.planned.client.Lookup(ctx, gvk.GroupVersion().String(), gvk.Kind, o.Ref.Namespace, o.Ref.Name)
		pods := []*unstructured.Unstructured{{Object: body}}
		if selector := cause.PodSelector(pods[0]); selector != nil {
			pods, err = r.planned.client.List(ctx, cause.PodMapping(), cluster.ListOptions{Namespace: o.Ref.Namespace, LabelSelector: selector.String()})
		}
		if err != nil {
			r.host.Warn("the logs of %s aren't shown: %v", o.Ref, err)
		}
		all = append(all, pods...)
	}
	return all
}

// printLogs prints the logs of these Pods after an apply. before are the Pods that existed.
func (r *Run) printLogs(ctx context.Context, before []*unstructured.Unstructured) {
	finder := cause.Finder{Client: r.planned.client, Logs: r.planned.client.Logs, Masker: r.masker()}
	for _, pod := range r.podsWithLogs(ctx) {
		modes := []string{"", "for-new", "for-new-or-existing"}
		if slices.ContainsFunc(before, func(old *unstructured.Unstructured) bool { return old.GetUID() == pod.GetUID() }) {
			modes = []string{"for-existing", "for-new-or-existing"}
		}
		if when, asked := pod.GetAnnotations()[rules.KappDeployLogs]; !asked || !slices.Contains(modes, when) {
			continue
		}
		var bodies []map[string]any
		for _, o := range r.planned.Plan.Objects {
			bodies = append(bodies, o.Desired.Body)
		}
		scrub := finder.Masker.Scrubber(bodies...)
		only := strings.Fields(strings.ReplaceAll(pod.GetAnnotations()[rules.KappLogContainers], ",", " "))
		for _, line := range finder.Log(ctx, pod, only, deployLogLines) {
			r.host.Say("log %s", scrub(line))
		}
	}
}
