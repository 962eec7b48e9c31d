package effects

import (
	"strings"
	"testing"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/obstacle"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

func TestFailOnKnowsEveryType(t *testing.T) {
	var names []string
	for _, c := range allChecks() {
		names = append(names, c.name)
	}
	assert.Equal(t, names, failon.ListNames(failon.ClassEffect))
}

// isRefused reports whether a value of --fail-on stops a run with these effects.
func isRefused(t *testing.T, value string, found plan.Findings) bool {
	t.Helper()
	list, err := failon.Parse(value, failon.ListWords())
	require.NoError(t, err)
	return len(obstacle.FindInReport(&report.Plan{FailOn: list, Effects: found})) > 0
}

func TestHarmlessChangesSendNoRequest(t *testing.T) {
	files := web("Deployment", "envFrom: [{secretRef: {name: s}}]", "") + "Service web spec: {selector: {app: web}}\nConfigMap c data: {a: b}\n" + grant("a", "get, list", "pods")
	for _, edits := range [][]string{nil, {"web spec", "web meta: {labels: {a: b}}, spec", "c data", "c meta: {labels: {a: b}}, data", "get, list", "get"}} {
		found, requests := scenario{files: files, edits: edits}.find(t)
		assert.Empty(t, found)
		assert.Empty(t, requests)
	}
}

func TestMessagesAreMasked(t *testing.T) {
	const sensitive = "meta: {annotations: {werf.io/sensitive: 'true'}},"
	for _, c := range []struct{ value, meta, source string }{{"hunter22", "", "hunter22"}, {"x7", "", "x7"}, {"'71'", sensitive, ""}, {"hunter22", sensitive, ""}} {
		found, _ := scenario{files: "Service web " + c.meta + " spec: {selector: {app: web}}", edits: texts("app: web", "app: "+c.value), others: webPod("", "")}.find(t)
		p := &plan.Plan{Remarks: found, Masker: mask.New(nil).WithSecrets(mask.NewSecrets(c.source))}
		masked := report.New(plan.NewReview(p), mask.New(nil)).Effects
		require.Len(t, masked, 1)
		assert.Equal(t, "Service n/web loses its only ready Pod: no Pod has app="+mask.Hidden, masked[0].Message)
		assert.Contains(t, report.New(plan.NewReview(p), mask.Masker{Show: true}).Effects[0].Message, strings.Trim(c.value, "'"))
	}
}

func TestRestart(t *testing.T) {
	deployment, image := web("Deployment", "", ""), texts("web-1", "web-2")
	green := strings.NewReplacer("app: web", "app: green", "web-h", "green-h").Replace(webPod(httpPort, ""))
	with := func(spec string) []string { return append(texts("replicas: 2", "replicas: 2, "+spec), image...) }
	checkScenarios(t, "restart", map[string]scenario{
		"rolling":           {files: deployment, edits: image, want: texts("info Deployment n/web restarts 2 Pods")},
		"stuck":             {files: deployment, edits: image, isStuck: true, want: texts("info Deployment n/web restarts up to 2 Pods: its last rollout is unfinished")},
		"scaling":           {files: deployment, edits: texts("replicas: 2", "replicas: 1")},
		"paused":            {files: deployment, edits: with("paused: true")},
		"same Recreate":     {files: strings.Replace(deployment, "2", "2, strategy: {type: Recreate}", 1), edits: image, want: texts("info Deployment n/web stops all 2 Pods before a new one starts: its strategy is Recreate")},
		"single Pod":        {files: strings.Replace(web("StatefulSet", "", ""), "2", "1", 1), edits: image, want: texts("info StatefulSet n/web stops its only Pod before a new one starts")},
		"Service moves":     {files: deployment + "Service s spec: {selector: {app: web}}", edits: texts("replicas: 2", "replicas: 0", "selector: {app: web", "selector: {app: green"), others: webPod("", "") + green, want: texts("info Deployment n/web stops all 2 Pods: replicas is 0")},
		"Service has moved": {files: web("Deployment", httpPort, ""), edits: texts("replicas: 2", "replicas: 0"), others: green + "Service s spec: {selector: {app: green}}", want: texts("info Deployment n/web stops all 2 Pods: replicas is 0")},
		"worker stops":      {files: deployment, edits: texts("replicas: 2", "replicas: 0"), others: green + "Service s spec: {selector: {app: green}}", want: texts("warning Deployment n/web stops all 2 Pods: replicas is 0")},
		"no Pods":           {files: strings.Replace(deployment, "2", "0", 1), edits: image},
		"new":               {added: deployment},
		"Job":               {files: web("Job", "", ""), edits: image, replaces: true},
		"zero":              {files: deployment, edits: texts("replicas: 2", "replicas: 0"), want: texts("warning Deployment n/web stops all 2 Pods: replicas is 0")},
		"replaced":          {files: deployment, edits: image, replaces: true, want: texts("warning Deployment n/web stops all 2 Pods before a new one starts: it is replaced")},
		"all at once":       {files: web("DaemonSet", "", ""), edits: with("updateStrategy: {rollingUpdate: {maxUnavailable: 100%}}"), want: texts("warning DaemonSet n/web stops all 3 Pods at once: maxUnavailable allows that")},
		"set at once":       {files: web("StatefulSet", "", ""), edits: with("updateStrategy: {rollingUpdate: {maxUnavailable: 100%}}"), want: texts("warning StatefulSet n/web stops all 2 Pods at once: maxUnavailable allows that")},
		"recreated set":     {files: web("StatefulSet", "", ""), edits: with("updateStrategy: {type: Recreate}"), want: texts("warning StatefulSet n/web stops all 2 Pods before a new one starts: its strategy is Recreate")},
		"partition":         {files: web("StatefulSet", "", ""), edits: with("updateStrategy: {rollingUpdate: {partition: 1}}"), want: texts("info StatefulSet n/web restarts 1 Pod")},
	})
}

func TestEffectsOfFilesAlone(t *testing.T) {
	const service, claim = "Service s spec: {selector: {app: web}}\n", "PersistentVolumeClaim old spec: {resources: {requests: {storage: 1Gi}}}\n"
	deployment := web("Deployment", "", "volumes: [{name: d, persistentVolumeClaim: {claimName: old}}]")
	edit := func(added string, edits []string, want ...string) scenario {
		return scenario{comparesFiles: true, files: service + deployment + claim + "PersistentVolumeClaim spare", added: added, edits: edits, want: want}
	}
	const unmatched = "warning Service n/s no longer selects a workload of the files: no Pod template has "
	selects := func(selector string) []string { return texts("selector: {app: web", "selector: {"+selector) }
	checkScenarios(t, "endpoints", map[string]scenario{
		"typo":              edit("", selects("app: wbe"), unmatched+"app=wbe"),
		"other key":         edit("", selects("name: web"), unmatched+"name=web"),
		"only the labels":   edit("", texts("labels: {app: web", "labels: {app: v2"), unmatched+"app=web"),
		"with the labels":   edit("", texts("app: web", "app: v2")),
		"other workload":    edit(strings.ReplaceAll(deployment, "web", "v2"), selects("app: v2")),
		"label at run time": edit("", selects("app: web, role: leader")),
		"label by operator": edit("Database db spec: {}", selects("app: db")),
		"without selector":  edit("", texts("selector: {app: web}", "type: ClusterIP")),
		"workload leaves":   edit("", texts(deployment, "")),
	})
	checkScenarios(t, "data", map[string]scenario{
		"renamed claim":  edit("", texts("old", "new"), "warning Deployment n/web gets the new, empty PVC new instead of the PVC old (1Gi)"),
		"clone":          edit("PersistentVolumeClaim new spec: {dataSource: {name: old}}", texts("claimName: old", "claimName: new")),
		"existing claim": edit("", texts("claimName: old", "claimName: spare")),
		"unknown claim":  edit("", texts("claimName: old", "claimName: other")),
	})
	checkScenarios(t, "restart", map[string]scenario{
		"same replicas":  edit("", texts("web-1", "web-2"), "info Deployment n/web restarts 2 Pods"),
		"other replicas": edit("", texts("web-1", "web-2", "replicas: 2", "replicas: 3"), "info Deployment n/web restarts its Pods"),
	})
}

func TestStaleConfig(t *testing.T) {
	const config, all = "Secret s stringData: {A: old, B: b}\n", "envFrom: [{secretRef: {name: s}}]"
	const volume = "volumes: [{name: v, projected: {sources: [{secret: {name: s, items: [{key: A, path: dir/a}]}}]}}]"
	edit, stale := texts("old", "new"), texts("info Deployment n/web keeps the old A of Secret s until its Pod restarts")
	annotated := func(annotation string) string {
		return webPod(all, "") + "Deployment web meta: {annotations: {" + annotation + "}}"
	}
	checkScenarios(t, "stale-config", map[string]scenario{
		"envFrom":           {files: config, edits: edit, others: webPod(all, ""), want: stale},
		"new key":           {files: config, edits: texts("B: b", "B: b, C: c"), others: webPod(all, ""), want: texts("info Deployment n/web doesn't get the new C of Secret s until its Pod restarts")},
		"overridden by env": {files: config, edits: edit, others: webPod(all+", env: [{name: A, value: x}]", "")},
		"other key":         {files: config, edits: edit, others: webPod("env: [{name: A, valueFrom: {secretKeyRef: {name: s, key: B}}}]", "")},
		"mounted":           {files: config, edits: edit, others: webPod("volumeMounts: [{name: v}]", volume)},
		"subPath":           {files: config, edits: edit, others: webPod("volumeMounts: [{name: v, subPath: dir}]", volume), want: stale},
		"other subPath":     {files: config, edits: edit, others: webPod("volumeMounts: [{name: v, subPath: B}]", volume)},
		"restarted":         {files: config + web("Deployment", all, ""), edits: append(edit, "web-1", "web-2"), others: webPod(all, "")},
		"reloader":          {files: config, edits: edit, others: annotated("reloader.stakater.com/auto: 'true'"), want: stale},
	})
}

func TestReloadIsAnnounced(t *testing.T) {
	const config, reads = "Secret s stringData: {A: old}\n", "envFrom: [{secretRef: {name: s}}]"
	const restarts = "info Deployment n/web may restart its Pods: a reloader watches Secret s"
	annotated := func(annotation string) string { return "Deployment web meta: {annotations: {" + annotation + "}}" }
	auto := annotated("reloader.stakater.com/auto: 'true'")
	edit := func(files, others string, want ...string) scenario {
		return scenario{files: config + files, edits: texts("old", "new"), others: others, want: want}
	}
	checkScenarios(t, "restart", map[string]scenario{
		"outside the files": edit("", webPod(reads, "")+auto, restarts),
		"volume":            edit("", webPod("", "volumes: [{name: v, secret: {secretName: s}}]")+auto, restarts),
		"Wave":              edit("", webPod(reads, "")+annotated("wave.pusher.com/update-on-config-change: 'true'"), restarts),
		"only by name":      edit(annotated("secret.reloader.stakater.com/reload: 's.*'"), "", restarts),
		"unused":            edit(auto, ""),
		"no annotation":     edit("", webPod(reads, "")+annotated("")),
		"paused":            edit("", webPod(reads, "")+auto+", spec: {paused: true}"),
	})
}

func TestMissingReference(t *testing.T) {
	needs := func(name string) string { return web("Deployment", "envFrom: [{secretRef: {name: "+name+"}}]", "") }
	lacks := func(what string) []string {
		return texts("warning Deployment n/web can't start new Pods: neither the cluster nor the plan has " + what)
	}
	const key = "env: [{name: A, valueFrom: {configMapKeyRef: {name: c, key: A}}}]"
	job := "Job init spec: {template: {spec: {serviceAccountName: init, containers: [{name: c, args: [--secret=tls]}]}}}\n"
	checkScenarios(t, "missing-reference", map[string]scenario{
		"missing":             {added: needs("s"), want: lacks("Secret s")},
		"in the plan":         {added: needs("s") + "Secret s"},
		"in the cluster":      {added: needs("s"), others: "Secret s"},
		"deleted by hand":     {files: needs("s"), edits: texts("web-1", "web-2"), want: lacks("Secret s")},
		"optional":            {added: needs("s, optional: true")},
		"built in":            {added: web("Deployment", "", "serviceAccountName: default, imagePullSecrets: [{name: p}], volumes: [{name: v, configMap: {name: kube-root-ca.crt}}]")},
		"key":                 {added: web("Deployment", key, "") + "ConfigMap c data: {B: b}", want: lacks("the key A of ConfigMap c")},
		"placeholder":         {added: web("Deployment", key, "") + "ConfigMap c"},
		"removed key":         {files: "ConfigMap c data: {A: a}", edits: texts("A: a", ""), others: webPod(key, ""), want: lacks("the key A of ConfigMap c")},
		"renamed key":         {files: web("Deployment", key, "") + "ConfigMap c data: {A: a}", edits: texts("A: a", "B: a", "key: A", "key: B"), others: webPod(key, "")},
		"hook":                {added: needs("s"), hooks: "Secret s"},
		"reflected":           {added: needs("s") + "Secret s meta: {namespace: other, annotations: {kubed.appscode.com/sync: ''}}"},
		"CSI driver":          {added: web("Deployment", "envFrom: [{secretRef: {name: s}}]", "volumes: [{name: v, csi: {volumeAttributes: {secretProviderClass: vault}}}]")},
		"named by a Job":      {added: needs("tls"), hooks: job},
		"unrelated Job":       {added: needs("s"), hooks: job, want: lacks("Secret s")},
		"Job with the right":  {added: needs("s"), hooks: job + grant("init", "create", "secrets")},
		"can't create itself": {added: needs("s") + grant("default", "create", "secrets"), want: lacks("Secret s")},
		"Certificate":         {added: needs("tls") + "Certificate web spec: {secretName: tls}"},
		"other Certificate":   {added: needs("web") + "Certificate web spec: {secretName: tls}", want: lacks("Secret web")},
		"operator":            {added: needs("db-app") + "Database db spec: {size: 1}"},
		"no operator":         {added: needs("web-app") + "ServiceMonitor web spec: {}", want: lacks("Secret web-app")},
		"claim template":      {added: web("Deployment", "", "volumes: [{name: v, persistentVolumeClaim: {claimName: d-db-0}}]") + "StatefulSet db spec: {volumeClaimTemplates: [{metadata: {name: d}}]}"},
		"forbidden":           {added: needs("s"), forbidden: "Secret", want: texts("not-checked Deployment n/web is not checked for missing references: you may not list Secrets")},
	})
}

func TestEndpoints(t *testing.T) {
	const port = "ports: [{name: http}]"
	const service = "Service s spec: {selector: {app: web}, ports: [{port: 80, targetPort: http}]}\n"
	deployment, pods := web("Deployment", port, ""), webPod(port, "")
	files, typo := service+deployment, texts("selector: {app: web", "selector: {app: wbe")
	loses := func(text string) []string { return texts("warning Service n/s loses " + text) }
	checkScenarios(t, "endpoints", map[string]scenario{
		"typo":               {files: files, edits: typo, others: pods, want: loses("its only ready Pod: no Pod has app=wbe")},
		"no ready Pod":       {files: files, edits: typo, others: strings.Replace(pods, "True", "False", 1)},
		"with the labels":    {files: files, edits: texts("app: web", "app: v2"), others: pods, want: loses("its only ready Pod until the rollout has a ready Pod with app=v2")},
		"only the labels":    {files: deployment, edits: texts("app: web", "app: v2"), others: pods + service, want: loses("its only ready Pod: no Pod will have app=web")},
		"deleted workload":   {files: files, edits: texts(deployment, ""), others: pods, want: loses("its only ready Pod: no Pod will have app=web")},
		"scaled to zero":     {files: files, edits: texts("replicas: 2", "replicas: 0"), others: pods},
		"zero with a typo":   {files: files, edits: append(typo, "replicas: 2", "replicas: 0"), others: pods, want: loses("its only ready Pod: no Pod has app=wbe")},
		"renamed workload":   {files: files, edits: texts("Deployment web", "Deployment next"), others: pods},
		"deleted together":   {files: files, edits: texts(files, ""), others: pods},
		"ExternalName":       {files: files, edits: texts("selector: {app: web}", "type: ExternalName, selector: {app: x}"), others: pods},
		"without selector":   {files: files, edits: texts("selector: {app: web},", ""), others: pods},
		"label at run time":  {files: deployment, edits: texts("app: web", "app: v2"), others: pods + "Service s spec: {selector: {role: leader}}"},
		"label by operator":  {files: service + "Database db spec: {labels: {app: web}}", edits: texts("app: web", "app: v2"), others: pods},
		"labels itself":      {files: files + grant("default", "patch", "pods"), edits: texts("selector: {app: web", "selector: {active: a", "web-1", "web-2"), others: pods, want: texts("info Service n/s loses its only ready Pod until a new Pod labels itself with active=a")},
		"renamed port":       {files: files, edits: texts("http", "web"), others: pods, want: loses("port 80 until the rollout has a ready Pod with a port named web")},
		"port by number":     {files: files, edits: texts("targetPort: http", "targetPort: 81", "name: http", "name: web"), others: pods},
		"port never existed": {files: files, edits: texts("http}]}\n", "http}, {name: m, port: 90, targetPort: metrics}]}\n"), others: pods},
		"forbidden":          {files: files, edits: typo, forbidden: "Pod", want: texts("not-checked Service n/s is not checked for lost endpoints: you may not list Pods")},
	})
}

func TestData(t *testing.T) {
	const mount, source = "volumeMounts: [{name: d, mountPath: /d}]", "persistentVolumeClaim: {claimName: old}"
	claim := func(name string) string {
		return "PersistentVolumeClaim " + name + " spec: {volumeName: pv, resources: {requests: {storage: 1Gi}}}\n"
	}
	deployment, next := web("Deployment", mount, "volumes: [{name: d, "+source+"}]"), texts("claimName: old", "claimName: new")
	set := strings.Replace(web("StatefulSet", mount, ""), "replicas: 2", "replicas: 2, volumeClaimTemplates: [{metadata: {name: d}}]", 1)
	claims, volume := claim("d-web-0")+claim("d-web-1"), "PersistentVolume pv spec: {persistentVolumeReclaimPolicy: Delete}"
	const destroyed = " is deleted, and its volume (1Gi) is destroyed: the reclaim policy isn't Retain"
	checkScenarios(t, "data", map[string]scenario{
		"new claim":        {files: deployment, edits: next, added: "PersistentVolumeClaim new", others: claim("old"), want: texts("warning Deployment n/web gets the new, empty PVC new instead of the PVC old (1Gi)")},
		"emptyDir":         {files: deployment, edits: texts(source, "emptyDir: {}"), others: claim("old"), want: texts("warning Deployment n/web gets the empty, temporary volume d instead of the PVC old (1Gi)")},
		"clone":            {files: deployment, edits: next, added: "PersistentVolumeClaim new spec: {dataSource: {name: old}}", others: claim("old")},
		"existing claim":   {files: deployment, edits: next, others: claim("old") + claim("new")},
		"no mount":         {files: deployment, edits: texts(mount, ""), others: claim("old"), want: texts("warning Deployment n/web no longer mounts the PVC old")},
		"other subPath":    {files: deployment, edits: texts("/d}", "/d, subPath: v2}"), others: claim("old"), want: texts("warning Deployment n/web mounts the subPath v2 of the PVC old instead of the root")},
		"same files":       {files: deployment, edits: texts("/d}", "/d/v2, subPath: v2}"), others: claim("old")},
		"claim moves on":   {files: deployment, edits: texts(mount, ""), added: strings.ReplaceAll(deployment, "web", "db"), others: claim("old"), want: texts("info Deployment n/web no longer mounts the PVC old")},
		"unrelated claims": {files: deployment + claim("old"), edits: texts(claim("old"), "PersistentVolumeClaim new", "old", "new", "name: d", "name: e", "/d}", "/e}")},
		"never bound":      {files: deployment, edits: next, added: "PersistentVolumeClaim new", others: "PersistentVolumeClaim old"},
		"renamed volume":   {files: deployment, edits: texts("name: d", "name: e"), others: claim("old")},
		"renamed template": {files: set, edits: texts("name: d", "name: e"), replaces: true, others: claims, want: texts("warning StatefulSet n/web gets the new, empty PVCs e-web-0, e-web-1 instead of the PVCs d-web-0 (1Gi), d-web-1 (1Gi)")},
		"renamed workload": {files: set, edits: texts("Set web", "Set db"), others: claims, want: texts("warning StatefulSet n/db gets the new, empty PVCs d-db-0, d-db-1 instead of the PVCs d-web-0 (1Gi), d-web-1 (1Gi)")},
		"another program":  {files: set, edits: texts("Set web", "Set db", "web-1", "db", "app: web", "app: db"), others: claims},
		"scaled up":        {files: set, edits: texts("replicas: 2", "replicas: 3"), others: claims},
		"scaled to zero":   {files: set, edits: texts("replicas: 2", "replicas: 0"), others: claims + volume},
		"whenScaled":       {files: set, edits: texts("replicas: 2", "replicas: 1, persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}"), others: claims + volume, want: texts("warning PersistentVolumeClaim n/d-web-1" + destroyed)},
		"replaced claim":   {files: claim("old"), edits: texts("1Gi", "1Mi"), replaces: true, others: volume, want: texts("warning PersistentVolumeClaim n/old" + destroyed)},
		"retained":         {files: claim("old") + volume, edits: texts(claim("old"), "", "Delete", "Retain")},
		"forbidden":        {files: claim("old"), edits: texts(claim("old"), ""), forbidden: "PersistentVolume", want: texts("not-checked PersistentVolumeClaim n/old is not checked for a destroyed volume: you may not list PersistentVolumes")},
	})
}

func TestPodsRefused(t *testing.T) {
	const denial = `admission webhook "w" denied the request: no`
	deployment, image := web("Deployment", "resources: {limits: {cpu: 1}}", ""), texts("web-1", "web-2")
	quota := func(hard, more string) string {
		return "ResourceQuota q spec: {hard: {requests.cpu: '" + hard + "'}, " + more + "}, status: {used: {requests.cpu: '2'}}\n"
	}
	strategy := func(text string) []string {
		return append(texts("replicas: 2", "replicas: 2, strategy: "+text), image...)
	}
	unchecked := func(why string) []string {
		return texts("not-checked Deployment n/web is not checked for refused Pods: " + why)
	}
	level := func(name string) string { return "Namespace 'n' meta: {labels: {" + enforceLabel + ": " + name + "}}" }
	refused := func(why string) []string { return texts("warning Deployment n/web can't start new Pods: " + why) }
	stuck := texts("warning Deployment n/web can't finish its rollout: the surge needs requests.cpu=3, and ResourceQuota q allows 2")
	checkScenarios(t, "pods-refused", map[string]scenario{
		"policy":            {files: deployment, edits: image, refusal: denial, want: texts("warning Deployment n/web can't start new Pods: " + denial)},
		"new workload":      {added: deployment, refusal: denial},
		"every trial":       {files: deployment, edits: image, refusal: denial, liveRefusal: denial, want: texts("info Deployment n/web keeps its old Pods if the new ones can't start. Admission refuses a trial of both: " + denial)},
		"changed policy":    {files: deployment, edits: image, added: "ValidatingAdmissionPolicy p", refusal: denial, want: unchecked("the plan also changes an admission policy")},
		"relaxed level":     {files: deployment + level("restricted"), edits: append(image, "restricted", "baseline"), refusal: "violates PodSecurity", want: unchecked("the plan also changes the Pod Security level of its namespace")},
		"stricter level":    {files: web("Deployment", "", "hostNetwork: true") + level("privileged"), edits: texts("privileged", "baseline"), want: refused("they violate the new Pod Security level baseline (host namespaces)")},
		"Pods of others":    {files: level("privileged"), edits: texts("privileged", "baseline"), others: webPod("", "hostPID: true"), want: refused("they violate the new Pod Security level baseline (host namespaces)")},
		"level is met":      {files: deployment + level("privileged"), edits: texts("privileged", "baseline")},
		"unread Pods":       {files: deployment + level("privileged"), edits: texts("privileged", "baseline"), forbidden: "Pod", want: texts("not-checked Namespace n is not checked for refused Pods: you may not list Pods")},
		"unknown class":     {files: deployment, edits: image, refusal: "no PriorityClass with name x", want: refused("no PriorityClass with name x")},
		"first quota":       {files: web("Deployment", "", ""), added: quota("3", ""), want: refused("ResourceQuota q requires requests.cpu in each container")},
		"quota is met":      {files: deployment, added: quota("3", "")},
		"quota and default": {files: web("Deployment", "", ""), added: quota("3", "") + "LimitRange l spec: {limits: [{type: Container, default: {cpu: 1}}]}"},
		"lowered quota":     {files: quota("3", ""), edits: texts("'3'", "'1'"), others: webPod("resources: {limits: {cpu: 2}}", ""), want: texts("warning ResourceQuota n/q refuses new Pods: the namespace needs requests.cpu=2, and ResourceQuota q allows 1")},
		"webhook is down":   {files: deployment, edits: image, refusal: "failed calling webhook", want: unchecked("failed calling webhook")},
		"room for surge":    {files: deployment, edits: image, others: quota("3", "")},
		"no room":           {files: deployment, edits: image, others: quota("2", ""), refusal: "exceeded quota", want: stuck},
		"default requests":  {files: web("Deployment", "", ""), edits: image, others: quota("2", "") + "LimitRange l spec: {limits: [{type: Container, defaultRequest: {cpu: 1}}]}", want: stuck},
		"raised quota":      {files: deployment + quota("2", ""), edits: append(image, "hard: {requests.cpu: '2'", "hard: {requests.cpu: '3'"), refusal: "exceeded quota"},
		"other scope":       {files: deployment, edits: image, others: quota("2", "scopes: [Terminating]")},
		"Recreate":          {files: deployment, edits: strategy("{type: Recreate}"), others: quota("2", ""), refusal: "exceeded quota"},
		"StatefulSet":       {files: strings.Replace(deployment, "Deployment", "StatefulSet", 1), edits: image, others: quota("2", "")},
		"slower":            {files: deployment, edits: strategy("{rollingUpdate: {maxUnavailable: 1}}"), others: quota("2", ""), want: texts("info Deployment n/web rolls out more slowly: the full surge needs requests.cpu=3, and ResourceQuota q allows 2")},
		"scaled up":         {files: deployment, edits: texts("replicas: 2", "replicas: 4"), others: quota("3", ""), want: texts("warning Deployment n/web can't start all new Pods: the plan needs requests.cpu=4, and ResourceQuota q allows 3")},
		"scaled down":       {files: deployment, edits: texts("replicas: 2", "replicas: 1"), others: quota("1", "")},
	})
}

func TestStoredObjects(t *testing.T) {
	version := func(name, storage, spec string) string {
		return "{name: " + name + ", served: true, storage: " + storage + ", schema: {openAPIV3Schema: {type: object, properties: {status: {type: object, properties: {phase: {type: string}}}, spec: {type: object, " + spec + "}}}}}"
	}
	const size = "properties: {size: {type: integer}}"
	v1 := version("v1", "true", size)
	definition, two := "CustomResourceDefinition d spec: {group: example.com, names: {kind: Database}, versions: ["+v1+"]}\n", version("v1", "false", size)+", "+version("v2", "true", "properties: {}")
	const stored = "Database db spec: {size: 1}, status: {phase: a}\n"
	drops := texts("warning CustomResourceDefinition d drops the field spec.size, in use by 1 stored object: n/db")
	written := func(later string) string {
		return "Database db meta: {managedFields: [{manager: kubectl, apiVersion: example.com/v1, fieldsV1: {'f:spec': {}}}, {manager: " + later + ", apiVersion: example.com/v2}]}"
	}
	checkScenarios(t, "stored-objects", map[string]scenario{
		"used field":      {files: definition, edits: texts("size", "count"), others: stored, want: drops},
		"used version":    {files: definition, edits: texts("served: true", "served: false"), others: written("other"), want: texts("warning CustomResourceDefinition d drops the version v1, in use by 1 stored object: n/db")},
		"migrated":        {files: definition, edits: texts("served: true", "served: false"), others: written("kubectl")},
		"no objects":      {files: definition, edits: texts("size", "count")},
		"status":          {files: definition, edits: texts("phase", "state"), others: stored},
		"preserved":       {files: definition, edits: texts(size, "x-kubernetes-preserve-unknown-fields: true"), others: stored},
		"no longer open":  {files: strings.Replace(definition, size, "x-kubernetes-preserve-unknown-fields: true", 1), edits: texts("x-kubernetes-preserve-unknown-fields: true", "properties: {a: {type: string}}"), others: stored, want: drops},
		"moved together":  {files: definition + stored, edits: texts("size", "count")},
		"storage version": {files: definition, edits: texts(v1, strings.Replace(two, "properties: {}", "properties: {a: {type: string}}", 1)), others: stored, want: drops},
		"converted":       {files: definition, edits: texts(v1+"]", two+"], conversion: {strategy: Webhook}"), others: stored},
		"forbidden":       {files: definition, edits: texts("size", "count"), forbidden: "Database", want: texts("not-checked CustomResourceDefinition d is not checked for dropped fields and versions: you may not list Databases")},
	})
}

func TestRights(t *testing.T) {
	reader := grant("a", "get", "pods")
	operator := strings.Replace(grant("a", "'*'", "a"), "['']", "[apps]", 1)
	const all = "ClusterRole all rules: [{apiGroups: ['*'], resources: ['*'], verbs: ['*']}]\n"
	const admin = "ClusterRoleBinding admin roleRef: {kind: ClusterRole, name: all}, subjects: [{kind: ServiceAccount, namespace: 'n', name: a}]\n"
	const view = "ClusterRole view aggregationRule: {clusterRoleSelectors: [{matchLabels: {to: view}}]}\nRoleBinding v roleRef: {kind: ClusterRole, name: view}, subjects: [{kind: Group, name: dev}]"
	const part = "ClusterRole part meta: {labels: {to: view}}, rules: [{apiGroups: [apps], resources: [deployments/scale], verbs: [get]}]"
	team := func(name string) string {
		return "\nRoleBinding v meta: {namespace: " + name + "}, roleRef: {kind: ClusterRole, name: view}, subjects: [{kind: Group, name: " + name + "}]"
	}
	checkScenarios(t, "rights", map[string]scenario{
		"harmless":           {files: reader, edits: texts("[get]", "[get, list, watch]"), want: texts("info ServiceAccount n/a gains list, watch on pods in namespace n")},
		"sensitive first":    {files: reader, edits: texts("[pods]", "[pods, nodes, secrets]"), want: texts("warning ServiceAccount n/a gains get on secrets in namespace n; get on nodes in namespace n")},
		"impersonate":        {files: reader, edits: texts("[get]", "[impersonate]"), want: texts("warning ServiceAccount n/a gains impersonate on pods in namespace n")},
		"already granted":    {files: reader, edits: texts("[pods]", "[secrets]"), others: all + admin},
		"one Secret":         {files: reader, edits: texts("[pods]", "[secrets], resourceNames: [tls]"), want: texts("info ServiceAccount n/a gains get on secrets named tls in namespace n")},
		"custom kind":        {files: reader, edits: texts("['']", "[example.com]", "[get]", "['*']"), want: texts("info ServiceAccount n/a gains * on pods.example.com in namespace n")},
		"all verbs":          {files: reader, edits: texts("['']", "[apps]", "[get]", "['*']"), want: texts("warning ServiceAccount n/a gains * on pods.apps in namespace n")},
		"one more kind":      {files: operator, edits: texts("[a]", "[a, b]"), want: texts("info ServiceAccount n/a gains * on b.apps in namespace n")},
		"all kinds":          {files: operator, edits: texts("[a]", "['*']"), want: texts("warning ServiceAccount n/a gains * on *.apps in namespace n")},
		"one more core kind": {files: grant("a", "'*'", "a"), edits: texts("[a]", "[a, b]"), want: texts("warning ServiceAccount n/a gains * on b in namespace n")},
		"many namespaces":    {added: part, others: view + team("a") + team("b") + team("c"), want: texts("info Group a gains get on deployments.apps/scale in namespace a, like 3 other subjects; 4 namespaces bind the role")},
		"unbound role":       {added: all},
		"aggregated":         {added: part, others: view, want: texts("info Group dev gains get on deployments.apps/scale in namespace n")},
		"not aggregated":     {added: strings.Replace(part, "view", "edit", 1), others: view},
		"first installation": {added: "ServiceAccount a\n" + admin, others: all, want: texts("info ServiceAccount n/a is new and gets its permissions, also on *.*")},
		"account of upgrade": {files: "ConfigMap c", added: "ServiceAccount a\n" + admin, others: all, want: texts("warning ServiceAccount n/a gains * on *.* in the whole cluster")},
		"accepted":           {added: strings.Replace(admin, "roleRef", "meta: {annotations: {"+plan.AcceptAnnotation+": rights}}, roleRef", 1), others: all, want: texts("info ServiceAccount n/a gains * on *.* in the whole cluster")},
		"forbidden":          {added: admin, forbidden: "ClusterRole", want: texts("not-checked ClusterRoleBinding admin is not checked for gained permissions: you may not list ClusterRoles")},
	})
}

func TestNoNode(t *testing.T) {
	const nodes = "Node a meta: {labels: {pool: a}}, spec: {taints: [{key: gpu, effect: NoSchedule}]}\n" +
		"Node b meta: {labels: {pool: b}}, spec: {taints: [{key: node.kubernetes.io/unschedulable, effect: NoSchedule}]}\n"
	const affinity = "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: Exists}]}]}}}"
	const none = "warning DaemonSet n/web has no node for its Pods: "
	files, typo := web("DaemonSet", "", "nodeSelector: {pool: a}, tolerations: [{key: gpu, operator: Exists}]"), texts("pool: a", "pool: c")
	checkScenarios(t, "no-node", map[string]scenario{
		"selector":    {files: files, edits: typo, others: nodes, want: texts(none + "no node has pool=c")},
		"toleration":  {files: files, edits: texts("gpu", "cpu"), others: nodes, want: texts(none + "they don't tolerate the taint gpu")},
		"affinity":    {files: files, edits: texts("nodeSelector: {pool: a}", affinity), others: nodes, want: texts(none + "no node has the labels that they require")},
		"cordoned":    {files: files, edits: texts("pool: a", "pool: b"), others: nodes},
		"none before": {files: files, edits: typo, others: "Node a"},
		"autoscaler":  {files: files, edits: typo, others: nodes + "ConfigMap cluster-autoscaler-status meta: {namespace: kube-system}", want: texts("info DaemonSet n/web needs a new node from the autoscaler: no node has pool=c")},
		"forbidden":   {files: files, edits: typo, forbidden: "Node", want: texts("not-checked DaemonSet n/web is not checked for nodes that take its Pods: you may not list Nodes")},
	})
}

func TestAddress(t *testing.T) {
	const files = "Service s spec: {type: LoadBalancer, ports: [{port: 80}]}, status: {loadBalancer: {ingress: [{ip: 192.0.2.7}]}}"
	lost := texts("warning Service n/s gives back its address 192.0.2.7")
	checkScenarios(t, "address", map[string]scenario{
		"renamed":    {files: files, edits: texts("Service s", "Service edge"), want: lost},
		"other type": {files: files, edits: texts("LoadBalancer", "NodePort"), want: lost},
		"replaced":   {files: files, edits: texts("80", "81"), replaces: true, want: lost},
		"updated":    {files: files, edits: texts("80", "81")},
		"reserved":   {files: strings.Replace(files, "ports", "loadBalancerIP: 192.0.2.7, ports", 1), edits: texts("80", "81"), replaces: true, want: texts("info Service n/s gives back its address 192.0.2.7")},
	})
}

func TestNoEviction(t *testing.T) {
	const budget = "PodDisruptionBudget b spec: {selector: {matchLabels: {app: web}}, minAvailable: 1}\n"
	const blocks = "warning PodDisruptionBudget n/b allows no eviction, so nodes can't be drained: "
	deployment, pods := web("Deployment", "", ""), webPod("", "")+strings.Replace(webPod("", ""), "h-1", "h-2", 1)
	checkScenarios(t, "no-eviction", map[string]scenario{
		"scaled down":        {files: deployment, edits: texts("replicas: 2", "replicas: 1"), others: pods + budget, want: texts(blocks + "minAvailable needs its only Pod")},
		"percentage":         {files: budget, edits: texts(": 1", ": 60%"), others: pods, want: texts(blocks + "minAvailable needs all 2 Pods")},
		"zero":               {files: budget, edits: texts("minAvailable: 1", "maxUnavailable: 0"), others: pods, want: texts(blocks + "maxUnavailable is 0")},
		"scaled along":       {files: budget + deployment, edits: texts("Available: 1", "Available: 2", "replicas: 2", "replicas: 3"), others: pods},
		"blocked before":     {files: budget, edits: texts(": 1", ": 2"), others: webPod("", "")},
		"new budget":         {added: budget, others: pods},
		"first installation": {added: budget + strings.Replace(deployment, "2", "1", 1), others: "Pod other spec: {}"},
	})
}
