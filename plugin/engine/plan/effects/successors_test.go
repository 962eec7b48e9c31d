package effects

import (
	"strings"
	"testing"
)

func TestNetworkPolicyLeavesServingPods(t *testing.T) {
	const (
		denyAll = "NetworkPolicy deny spec: {podSelector: {}}\n"
		allow   = "NetworkPolicy p spec: {podSelector: {matchLabels: {app: web}}, ingress: [{ports: [{port: 80}]}]}\n"
		peer    = "NetworkPolicy p spec: {podSelector: {matchLabels: {app: db}}, ingress: [{from: [{podSelector: {matchLabels: {app: web}}}]}]}\n"
	)
	app := web("Deployment", "", "")
	renamed := texts("Deployment web", "Deployment store", "app: web", "app: store")
	want := texts("warning NetworkPolicy n/p stops allowing the traffic of Deployment n/web while its old Pods still serve. " +
		"Select the old and the new Pods for this release")
	checkScenarios(t, "endpoints", map[string]scenario{
		"renamed":            {files: app + allow, readyPods: 1, others: denyAll, edits: renamed, want: want},
		"new labels":         {files: app + allow, readyPods: 1, others: denyAll, edits: renamed[2:], want: want},
		"as a client":        {files: app + peer, readyPods: 1, edits: renamed, want: want},
		"not isolated":       {files: app + allow, readyPods: 1, edits: renamed},
		"allowed by another": {files: app + allow, readyPods: 1, others: denyAll + strings.Replace(allow, " p ", " q ", 1), edits: renamed},
		"same labels":        {files: app + allow, readyPods: 1, others: denyAll, edits: texts("Deployment web", "Deployment store", "80", "81")},
	})
}

func TestSuccessorStartsFarBelowTheAutoscaledCount(t *testing.T) {
	const autoscaler = "HorizontalPodAutoscaler h spec: {minReplicas: 1, scaleTargetRef: {kind: Deployment, name: web}}\n"
	app := strings.Replace(web("Deployment", "", ""), "replicas: 2", "replicas: 8", 1)
	rename := func(more ...string) []string {
		return append(more, "web spec: {replicas: 8,", "store spec: {", "name: web", "name: store")
	}
	checkScenarios(t, "endpoints", map[string]scenario{
		"renamed": {files: app + autoscaler, edits: rename(), want: texts(
			"warning Deployment n/store starts with 1 Pod, but an autoscaler has scaled Deployment n/web to 8. Raise its minimum for this release")},
		"raised minimum":  {files: app + autoscaler, edits: rename("minReplicas: 1", "minReplicas: 6")},
		"another program": {files: app + autoscaler, edits: rename("web-1", "other")},
		"no autoscaler":   {files: app, edits: rename()[:2]},
	})
}

func TestSelectorFollowsASinglePod(t *testing.T) {
	two := web("Deployment", "", "") + "Service s spec: {selector: {app: web}}\n"
	one := strings.Replace(two, "replicas: 2", "replicas: 1", 1)
	edits := texts("app: web", "app: store")
	checkScenarios(t, "endpoints", map[string]scenario{
		"two Pods": {files: two, edits: edits, others: webPod("", ""), handsOver: true},
		"one Pod": {files: one, edits: edits, others: webPod("", ""), handsOver: true, want: texts(
			"warning Service n/s has no ready Pod for a moment: its selector follows the new labels of the only Pod of Deployment n/web. " +
				"Use two replicas, or select only labels that stay")},
	})
}

func TestOldPodsHoldTheRoom(t *testing.T) {
	const (
		start  = "warning Deployment n/store has no room until Deployment n/web stops: "
		advice = ". To stop the old Pods first, run: kubectl scale deployment/web --replicas 0 -n n"
		quota  = "ResourceQuota q spec: {hard: {pods: '3'}}, status: {used: {pods: '2'}}"
	)
	app := web("Deployment", "", "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "+
		"[{labelSelector: {matchLabels: {app: web}}, topologyKey: host}]}}")
	twoNodes := webPod("", "nodeName: a") + "Node a meta: {labels: {host: a}}\nNode b meta: {labels: {host: b}}\n"
	renamed := texts("Deployment web", "Deployment store")
	checkScenarios(t, "no-node", map[string]scenario{
		"too few nodes": {files: app, edits: renamed, others: twoNodes, want: texts(start + "a required anti-affinity keeps their Pods apart" + advice)},
		"enough nodes":  {files: app, edits: renamed, others: twoNodes + "Node c meta: {labels: {host: c}}"},
		"other labels":  {files: app, edits: append(texts("app: web", "app: store"), renamed...), others: twoNodes},
	})
	checkScenarios(t, "pods-refused", map[string]scenario{
		"full quota":  {files: app, edits: renamed, others: quota, want: texts(start + "the run needs pods=4, and ResourceQuota q allows 3" + advice)},
		"large quota": {files: app, edits: renamed, others: strings.Replace(quota, "3", "4", 1)},
	})
}
