package effects

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
)

func TestFailOnKnowsEveryType(t *testing.T) {
	assert.ElementsMatch(t, append(Types(), plan.FailOnAdded, plan.FailOnWarning), config.FailOnValues())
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
		p := &plan.Plan{Effects: found, Secrets: mask.NewSecrets(c.source)}
		masked := report.New(p, mask.Default()).Effects
		require.Len(t, masked, 1)
		assert.Equal(t, "Service n/web loses its only ready Pod: no Pod has app="+mask.Hidden, masked[0].Message)
		assert.Contains(t, report.New(p, mask.Masker{Show: true}).Effects[0].Message, strings.Trim(c.value, "'"))
	}
}

func TestRestart(t *testing.T) {
	deployment, image := web("Deployment", "", ""), texts("web-1", "web-2")
	with := func(spec string) []string { return append(texts("replicas: 2", "replicas: 2, "+spec), image...) }
	checkScenarios(t, "restart", map[string]scenario{
		"rolling":     {files: deployment, edits: image, want: texts("info Deployment n/web restarts 2 Pods")},
		"stuck":       {files: deployment, edits: image, isStuck: true, want: texts("info Deployment n/web restarts up to 2 Pods: its last rollout is unfinished")},
		"scaling":     {files: deployment, edits: texts("replicas: 2", "replicas: 1")},
		"paused":      {files: deployment, edits: with("paused: true")},
		"no Pods":     {files: strings.Replace(deployment, "2", "0", 1), edits: image},
		"new":         {added: deployment},
		"Job":         {files: web("Job", "", ""), edits: image, replaces: true},
		"zero":        {files: deployment, edits: texts("replicas: 2", "replicas: 0"), want: texts("warning Deployment n/web stops all 2 Pods: replicas is 0")},
		"replaced":    {files: deployment, edits: image, replaces: true, want: texts("warning Deployment n/web stops all 2 Pods before a new one starts: it is replaced")},
		"all at once": {files: web("DaemonSet", "", ""), edits: with("updateStrategy: {rollingUpdate: {maxUnavailable: 100%}}"), want: texts("warning DaemonSet n/web stops all 3 Pods at once: maxUnavailable allows that")},
		"partition":   {files: web("StatefulSet", "", ""), edits: with("updateStrategy: {rollingUpdate: {partition: 1}}"), want: texts("info StatefulSet n/web restarts 1 Pod")},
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
		"renamed claim":  edit("", texts("old", "new"), "warning Deployment n/web gets the new, empty claim new instead of the claim old (1Gi)"),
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
		"reloader":          {files: config, edits: edit, others: annotated("reloader.stakater.com/auto: 'true'")},
		"reloader by name":  {files: config, edits: edit, others: annotated("secret.reloader.stakater.com/reload: 'x,s'")},
		"other reloader":    {files: config, edits: edit, others: annotated("configmap.reloader.stakater.com/reload: s"), want: stale},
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
		"new claim":        {files: deployment, edits: next, added: "PersistentVolumeClaim new", others: claim("old"), want: texts("warning Deployment n/web gets the new, empty claim new instead of the claim old (1Gi)")},
		"emptyDir":         {files: deployment, edits: texts(source, "emptyDir: {}"), others: claim("old"), want: texts("warning Deployment n/web gets the empty, temporary volume d instead of the claim old (1Gi)")},
		"clone":            {files: deployment, edits: next, added: "PersistentVolumeClaim new spec: {dataSource: {name: old}}", others: claim("old")},
		"existing claim":   {files: deployment, edits: next, others: claim("old") + claim("new")},
		"never bound":      {files: deployment, edits: next, added: "PersistentVolumeClaim new", others: "PersistentVolumeClaim old"},
		"renamed volume":   {files: deployment, edits: texts("name: d", "name: e"), others: claim("old")},
		"renamed template": {files: set, edits: texts("name: d", "name: e"), replaces: true, others: claims, want: texts("warning StatefulSet n/web gets the new, empty claims e-web-0, e-web-1 instead of the claims d-web-0 (1Gi), d-web-1 (1Gi)")},
		"renamed workload": {files: set, edits: texts("Set web", "Set db"), others: claims, want: texts("warning StatefulSet n/db gets the new, empty claims d-db-0, d-db-1 instead of the claims d-web-0 (1Gi), d-web-1 (1Gi)")},
		"another program":  {files: set, edits: texts("Set web", "Set db", "web-1", "db"), others: claims},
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
	stuck := texts("warning Deployment n/web can't finish its rollout: the surge needs requests.cpu=3, and ResourceQuota q allows 2")
	checkScenarios(t, "pods-refused", map[string]scenario{
		"policy":           {files: deployment, edits: image, refusal: denial, want: texts("warning Deployment n/web can't start new Pods: " + denial)},
		"new workload":     {added: deployment, refusal: denial},
		"changed policy":   {files: deployment, edits: image, added: "ValidatingAdmissionPolicy p", refusal: denial, want: unchecked("the plan also changes an admission policy")},
		"changed level":    {files: deployment + "Namespace 'n' meta: {labels: {" + enforceLabel + ": baseline}}", edits: append(image, "baseline", "restricted"), want: unchecked("the plan also changes the Pod Security level of its namespace")},
		"webhook is down":  {files: deployment, edits: image, refusal: "failed calling webhook", want: unchecked("failed calling webhook")},
		"room for surge":   {files: deployment, edits: image, others: quota("3", "")},
		"no room":          {files: deployment, edits: image, others: quota("2", ""), refusal: "exceeded quota", want: stuck},
		"default requests": {files: web("Deployment", "", ""), edits: image, others: quota("2", "") + "LimitRange l spec: {limits: [{type: Container, defaultRequest: {cpu: 1}}]}", want: stuck},
		"raised quota":     {files: deployment + quota("2", ""), edits: append(image, "hard: {requests.cpu: '2'", "hard: {requests.cpu: '3'"), refusal: "exceeded quota"},
		"other scope":      {files: deployment, edits: image, others: quota("2", "scopes: [Terminating]")},
		"Recreate":         {files: deployment, edits: strategy("{type: Recreate}"), others: quota("2", ""), refusal: "exceeded quota"},
		"StatefulSet":      {files: strings.Replace(deployment, "Deployment", "StatefulSet", 1), edits: image, others: quota("2", "")},
		"slower":           {files: deployment, edits: strategy("{rollingUpdate: {maxUnavailable: 1}}"), others: quota("2", ""), want: texts("info Deployment n/web rolls out more slowly: the full surge needs requests.cpu=3, and ResourceQuota q allows 2")},
		"scaled up":        {files: deployment, edits: texts("replicas: 2", "replicas: 4"), others: quota("3", ""), want: texts("warning Deployment n/web can't start all new Pods: the plan needs requests.cpu=4, and ResourceQuota q allows 3")},
		"scaled down":      {files: deployment, edits: texts("replicas: 2", "replicas: 1"), others: quota("1", "")},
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
	checkScenarios(t, "stored-objects", map[string]scenario{
		"used field":      {files: definition, edits: texts("size", "count"), others: stored, want: drops},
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
	const all = "ClusterRole all rules: [{apiGroups: ['*'], resources: ['*'], verbs: ['*']}]\n"
	const admin = "ClusterRoleBinding admin roleRef: {kind: ClusterRole, name: all}, subjects: [{kind: ServiceAccount, namespace: 'n', name: a}]\n"
	const view = "ClusterRole view aggregationRule: {clusterRoleSelectors: [{matchLabels: {to: view}}]}\nRoleBinding v roleRef: {kind: ClusterRole, name: view}, subjects: [{kind: Group, name: dev}]"
	const part = "ClusterRole part meta: {labels: {to: view}}, rules: [{apiGroups: [apps], resources: [deployments/scale], verbs: [get]}]"
	checkScenarios(t, "rights", map[string]scenario{
		"harmless":           {files: reader, edits: texts("[get]", "[get, list, watch]"), want: texts("info ServiceAccount n/a gains list, watch on pods in namespace n")},
		"sensitive first":    {files: reader, edits: texts("[pods]", "[pods, nodes, secrets]"), want: texts("warning ServiceAccount n/a gains get on secrets in namespace n; get on nodes in namespace n")},
		"impersonate":        {files: reader, edits: texts("[get]", "[impersonate]"), want: texts("warning ServiceAccount n/a gains impersonate on pods in namespace n")},
		"already granted":    {files: reader, edits: texts("[pods]", "[secrets]"), others: all + admin},
		"unbound role":       {added: all},
		"aggregated":         {added: part, others: view, want: texts("info Group dev gains get on deployments.apps/scale in namespace n")},
		"not aggregated":     {added: strings.Replace(part, "view", "edit", 1), others: view},
		"first installation": {added: "ServiceAccount a\n" + admin, others: all, want: texts("info ServiceAccount n/a is new and gets its rights, also on *.*")},
		"account of upgrade": {files: "ConfigMap c", added: "ServiceAccount a\n" + admin, others: all, want: texts("warning ServiceAccount n/a gains * on *.* in the whole cluster")},
		"accepted":           {added: strings.Replace(admin, "roleRef", "meta: {annotations: {"+plan.AcceptAnnotation+": rights}}, roleRef", 1), others: all, want: texts("info ServiceAccount n/a gains * on *.* in the whole cluster")},
		"forbidden":          {added: admin, forbidden: "ClusterRole", want: texts("not-checked ClusterRoleBinding admin is not checked for gained rights: you may not list ClusterRoles")},
	})
}
