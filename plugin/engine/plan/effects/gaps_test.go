package effects

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

const (
	webService = "Service web spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}\n"
	webIngress = "Ingress site spec: {ingressClassName: public, tls: [{hosts: [a.example]}], rules: [{host: a.example, http: {paths: [{backend: {service: {name: web}}}]}}]}\n"
	listens    = "ports: [{containerPort: 8080}]"
	dataClaim  = "PersistentVolumeClaim data spec: {accessModes: [ReadWriteOnce], volumeName: v, resources: {requests: {storage: 1Gi}}}\n"
)

func newWriter(strategy string) string {
	workload := web("Deployment", "volumeMounts: [{name: v, mountPath: /v}]", "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]")
	return strings.Replace(workload, "replicas: 2", "replicas: 1, strategy: {"+strategy+"}", 1)
}

func TestGapsInTraffic(t *testing.T) {
	app, serving := web("Deployment", listens, "")+webService, webPod(listens, "")
	renamed, all := texts("Deployment web", "Deployment api", "app: web", "app: api"), texts(" web", " api")
	const gap = "warning Service n/web loses its only ready Pod until the rollout has a ready Pod with app=api"
	const movedPort = "warning Service n/web loses requests to port 80 (8080 → 9090) until the old Pods are gone: they don't listen on the new number. A named port avoids that"
	checkScenarios(t, "endpoints", map[string]scenario{
		"the Service waits": {files: app, edits: renamed, others: serving, handsOver: true},
		"the Ingress waits": {files: app + webIngress, edits: all, others: serving, handsOver: true},
		"the Service doesn't wait": {
			files: app, edits: renamed, others: serving, handsOver: true, noWait: true,
			want: texts(gap + ". It changes first, because the run doesn't wait for Deployment n/api"),
		},
		"the Ingress doesn't wait": {
			files: app + webIngress, edits: all, others: webPod(listens, "readinessGates: [{conditionType: lb}]"), handsOver: true,
			want: texts("warning Ingress n/site moves its traffic to Service api, which has no ready Pod yet. It changes first, because the Pods have readiness gates"),
		},
		"no Pods will come": {
			files: app + webIngress, edits: texts("name: web", "name: api"), added: "Service api spec: {selector: {app: typo}}", others: serving, handsOver: true,
			want: texts("warning Ingress n/site moves its traffic to Service api, which has no ready Pod yet"),
		},
		"the old Pods stop at once": {
			files: app, edits: texts("replicas: 2", "replicas: 0", "selector: {app: web}", "selector: {app: api}"), others: serving, handsOver: true,
			added: strings.ReplaceAll(web("Deployment", listens, ""), " web", " api"), want: texts(gap),
		},
		"port number":         {files: app, edits: texts("8080", "9090"), others: serving, want: texts(movedPort)},
		"undeclared port":     {files: web("Deployment", "args: [-p=8080]", "") + webService, edits: texts("8080", "9090"), others: webPod("args: [-p=8080]", ""), want: texts(movedPort)},
		"both ports":          {files: app, edits: texts("8080", "9090"), others: webPod("ports: [{containerPort: 8080}, {containerPort: 9090}]", "")},
		"corrected port":      {files: app, edits: texts("targetPort: 8080", "targetPort: 9090", "web-1", "web-2"), others: webPod("ports: [{containerPort: 9090}]", "")},
		"port with a rename":  {files: app, edits: append(renamed, "8080", "9090"), others: serving, handsOver: true},
		"only the outer port": {files: app, edits: texts("port: 80,", "port: 81,", "web-1", "web-2"), others: serving},
	})
}

func TestGapsInRollouts(t *testing.T) {
	const (
		onlyPod  = " Deployment n/web stops its only Pod before a new one is ready: maxUnavailable allows that"
		ownClaim = " Deployment n/web may wait for its own PVC data, which is ReadWriteOncePod: the old Pod stays until a new one is ready. Use the strategy Recreate"
		restarts = "info Deployment n/web restarts 1 Pod"
		stops    = "rollingUpdate: {maxUnavailable: 1}"
	)
	image := texts("web-1", "web-2")
	claimOfOnePod := strings.Replace(dataClaim, "Once", "OncePod", 1)
	checkScenarios(t, "restart", map[string]scenario{
		"a second writer has its own type": {files: newWriter("") + dataClaim, edits: image, want: texts(restarts)},
		"only Pod":                         {files: newWriter(stops), edits: image, others: dataClaim, want: texts("info" + onlyPod)},
		"new maxUnavailable":               {files: newWriter("type: RollingUpdate"), edits: append(image, "type: RollingUpdate", stops), want: texts("warning" + onlyPod)},
		"own claim":                        {files: newWriter("") + claimOfOnePod, edits: image, want: texts(restarts, "info"+ownClaim)},
		"no longer Recreate":               {files: newWriter("type: Recreate"), edits: append(image, "Recreate", "RollingUpdate"), others: claimOfOnePod, want: texts("warning"+ownClaim, restarts)},
		"shared claim":                     {files: newWriter(""), edits: image, others: strings.Replace(dataClaim, "Once", "Many", 1), want: texts(restarts)},
		"renamed": {
			files: newWriter("") + dataClaim, edits: texts("Deployment web", "Deployment db"), handsOver: true,
			want: texts("warning Deployment n/web stops before Deployment n/db starts: both write to PVC data"),
		},
	})
}

func TestLostHosts(t *testing.T) {
	files := webService + webIngress
	const lost, lastRule = "warning Ingress n/site no longer ", "serves a.example: it had the last rule for that host"
	route := "HTTPRoute r spec: {parentRefs: [{name: public}], hostnames: [a.example], rules: [{backendRefs: [{name: web}]}]}\n"
	checkScenarios(t, "host", map[string]scenario{
		"another host":     {files: files, edits: texts("host: a", "host: b"), want: texts(lost + lastRule)},
		"deleted":          {files: files, edits: texts(webIngress, ""), want: texts(lost + lastRule)},
		"everything goes":  {files: files, edits: texts(files, ""), want: texts("info Ingress n/site no longer " + lastRule)},
		"no class":         {files: files, edits: texts("ingressClassName: public, ", ""), want: texts(lost + "serves a.example through the class public")},
		"no certificate":   {files: files, edits: texts("[a.example]", "[b.example]"), want: texts(lost + "has a certificate for a.example")},
		"another parent":   {files: webService + route, edits: texts("public", "inner"), want: texts("warning HTTPRoute n/r no longer serves a.example through the parent public")},
		"renamed":          {files: files, edits: texts("site", "shop")},
		"wildcard":         {files: files, edits: texts("a.example", "'*.example'")},
		"another Ingress":  {files: files, edits: texts(webIngress, ""), others: strings.Replace(webIngress, "site", "other", 1)},
		"moved to a route": {files: files, edits: texts(webIngress, route)},
		"no Service":       {files: webIngress, edits: texts(webIngress, "")},
		"class in a field": {files: strings.Replace(files, "spec: {ingressClassName: public, ", "meta: {annotations: {kubernetes.io/ingress.class: public}}, spec: {", 1), edits: texts("meta: {annotations: {kubernetes.io/ingress.class: public}}, spec: {", "spec: {ingressClassName: public, ")},
	})
}

func TestReplacementGetsAnEmptyVolume(t *testing.T) {
	files, fresh := newWriter("")+webService, "PersistentVolumeClaim fresh spec: {}"
	other := texts("Deployment web", "Deployment db", "web-1", "db-1", "claimName: data", "claimName: fresh")
	want := texts("warning Deployment n/db gets the new, empty PVC fresh instead of the PVC data (1Gi)")
	checkScenarios(t, "data", map[string]scenario{
		"same labels":  {files: newWriter(""), edits: other, added: fresh, others: dataClaim, want: want},
		"same Service": {files: files, edits: slices.Concat(other, texts("app: web", "app: db", "Path: /v", "Path: /db")), added: fresh, others: dataClaim, want: want},
		"unrelated":    {files: files, edits: slices.Concat(other, texts("labels: {app: web", "labels: {app: db")), added: fresh, others: dataClaim},
		"temporary volume": {
			files: files, edits: texts("Deployment web", "Deployment db", "persistentVolumeClaim: {claimName: data}", "emptyDir: {}"), others: dataClaim,
			want: texts("warning Deployment n/db gets the empty, temporary volume v instead of the PVC data (1Gi)"),
		},
	})
}

func TestNewObjectsThatWontWork(t *testing.T) {
	app, claim := web("Deployment", "", ""), "PersistentVolumeClaim data spec: {storageClassName: fast}\n"
	quota := func(used string) string {
		return "ResourceQuota q spec: {hard: {pods: '3'}}, status: {used: {pods: '" + used + "'}}\n"
	}
	const tooMany = " can't start all its Pods: the run needs pods=4, and ResourceQuota q allows 3"
	checkScenarios(t, "new-object", map[string]scenario{
		"room":              {added: app, others: quota("1")},
		"full quota":        {added: app, others: quota("2"), want: texts("info Deployment n/web" + tooMany)},
		"new quota":         {added: strings.Replace(app, "replicas: 2", "replicas: 4", 1) + "ResourceQuota q spec: {hard: {pods: '3'}}", want: texts("info Deployment n/web" + tooMany)},
		"no limits":         {added: app, others: "ResourceQuota q spec: {hard: {limits.cpu: '9'}}", want: texts("info Deployment n/web can't start Pods: ResourceQuota q requires limits.cpu in each container")},
		"missing class":     {added: claim, want: texts("info PersistentVolumeClaim n/data gets no volume: neither the cluster nor the plan has StorageClass fast")},
		"class":             {added: claim, others: "StorageClass fast"},
		"class in plan":     {added: claim + "StorageClass fast"},
		"static volume":     {added: claim, others: "PersistentVolume v spec: {storageClassName: fast}"},
		"forbidden":         {added: claim, forbidden: "StorageClass", want: texts("not-checked PersistentVolumeClaim n/data is not checked for what it needs: you may not list StorageClasses")},
		"missing backend":   {added: webIngress, want: texts("info Ingress n/site has no backend: neither the cluster nor the plan has Service web")},
		"backend in plan":   {added: webIngress + webService},
		"backend is live":   {added: webIngress, others: webService},
		"backend is a hook": {added: webIngress, hooks: webService},
	})
}

func TestPolicyThatFollowsAPortGetsNoWarning(t *testing.T) {
	policy := "NetworkPolicy p spec: {podSelector: {matchLabels: {app: web}}, ingress: [{ports: [{port: 8080}]}]}\n"
	named := "ports: [{name: http, containerPort: 8080}]"
	files := web("Deployment", named, "") + strings.Replace(webService, "8080", "http", 1) + policy
	found, _ := scenario{files: files, edits: texts("8080", "9090"), others: webPod(named, ""), handsOver: true}.find(t)
	assert.Empty(t, slices.DeleteFunc(found, func(e plan.Finding) bool { return e.Severity != plan.SeverityWarning }))
}
