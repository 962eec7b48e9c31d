package effects

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// losesHook reports whether a ConfigMap or a Secret is a hook that its delete policy removes before the run ends.
func (cv *clusterView) losesHook(ref object.Ref) bool {
	isSettings := ref.GroupKind() == kinds.ConfigMap || ref.GroupKind() == kinds.Secret
	if !isSettings || cv.hooks[ref] == nil || cv.lastingHooks[ref] != nil {
		return false
	}
	o := cv.FindPlanned(ref)
	isWrittenAgain := o != nil && !o.IsRemovedFromFiles()
	return !isWrittenAgain && !slices.Contains(cv.plan.SparedHooks, ref)
}

func describeLostHook(ref object.Ref) string {
	return need{ref: ref}.String() + ", which its policy hook-succeeded deletes"
}

// checkLostHooks finds the unchanged workloads and the Pods of others that need such an object, and have it now.
func (cv *clusterView) checkLostHooks(ctx context.Context) (out []finding) {
	for _, ref := range sortRefs(cv.hooks) {
		if !cv.losesHook(ref) {
			continue
		}
		live, err := cv.Fork().FindLive(ctx, ref)
		if live == nil && err == nil {
			continue
		}
		// Without the list of Pods, the index still has the workloads of the files.
		pods, _ := cv.Fork().ListPods(ctx, ref.Namespace, view.Active)
		users := cv.indexNeeds(ref.Namespace, pods)[ref]
		for _, user := range sortRefs(users) {
			if cv.hooks[user] == nil {
				out = append(out, describeNeeds(user, []string{describeLostHook(ref)}))
			}
		}
	}
	return out
}
