package effects

import "testing"

func TestPlanNamesTheBrokenPodsOfAStatefulSet(t *testing.T) {
	const restarts = "info StatefulSet n/web restarts 2 Pods"
	const deletes = "info StatefulSet n/web doesn't replace broken Pods, so the run deletes them while it waits: web-1"
	update := func(state string, want ...string) scenario {
		pod := "Pod web-1 meta: {ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: web, controller: true}]}, " +
			"spec: {}, status: {phase: Running, containerStatuses: [{name: c, state: " + state + "}]}"
		return scenario{files: web("StatefulSet", "", ""), edits: texts("image: web-1", "image: web-2"), others: pod, want: want}
	}
	ofHelm := update("{waiting: {reason: ErrImagePull}}", restarts)
	ofHelm.isOfHelm = true
	unread := update("{running: {}}", restarts, "not-checked StatefulSet n/web is not checked for all effects of type restart: you may not list Pods")
	unread.forbidden = "Pod"
	checkScenarios(t, "restart", map[string]scenario{
		"a failed pull": update("{waiting: {reason: ErrImagePull}}", restarts, deletes),
		"only unready":  update("{running: {}}", restarts),
		"no permission": unread,
		"Helm":          ofHelm,
	})
}
