package e2e

import (
	"strings"
	"time"
)

// The guides share one cluster with the other documents, so each guide has its own namespaces.
const (
	// inProd names the context prod, and gives it the new namespace $1.
	inProd = `in_prod() {
	kubectl config rename-context "$(kubectl config current-context)" prod
	kubectl create namespace "$1"
	kubectl config set-context prod --namespace "$1"
}
in_prod `
	// gitUser creates a repository that can commit.
	gitUser = `git init -q
git config user.name dev
git config user.email dev@example.com
`
	// mainBranch commits the chart as origin/main.
	mainBranch = gitUser + `git add chart
git commit -qm first
git update-ref refs/remotes/origin/main HEAD
`
	// webChart writes a chart with one Deployment.
	webChart = `mkdir -p chart/templates
echo '{apiVersion: v2, name: web, version: 1.0.0}' >chart/Chart.yaml
echo '{replicas: 1, timeout: 30s, tag: 1.0.0}' >chart/values.yaml
cat >chart/templates/web.yaml <<EOF
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - {name: web, image: "registry.example.com/shop/web:{{ .Values.tag }}", env: [{name: TIMEOUT, value: {{ .Values.timeout }} }]}
EOF
`
	// migrationHook adds a hook to webChart.
	migrationHook = `cat >chart/templates/migrate.yaml <<EOF
apiVersion: batch/v1
kind: Job
metadata: {name: migrate, annotations: {helm.sh/hook: pre-upgrade}}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: migrate, image: migrate}]}}}
EOF
`
	// otherTools deploys with Helm and kubectl, and creates the same objects as `kapp deploy -a api`.
	otherTools = webChart + `helm install blog ./chart --set replicas=2
mkdir manifests
kubectl create configmap legacy --from-literal=mode=fast --dry-run=client -o yaml >manifests/legacy.yaml
kubectl apply -f manifests
kubectl create configmap api --from-literal='spec={"labelKey":"kapp.k14s.io/app","labelValue":"17"}'
kubectl label configmap api kapp.k14s.io/is-app=
kubectl create --field-manager=kapp configmap settings --from-literal=mode=fast
kubectl label --field-manager=kapp configmap settings kapp.k14s.io/app=17 kapp.k14s.io/association=v1.1
kubectl annotate --field-manager=kapp configmap settings 'kapp.k14s.io/identity=v1;blog//ConfigMap/settings;v1'
`
	// stagingContext adds a second context for the same cluster.
	stagingContext = `kubectl create namespace shop-staging
kubectl config set-context staging --cluster "$(kubectl config view --minify -o jsonpath={..context.cluster})" \
	--user "$(kubectl config view --minify -o jsonpath={..context.user})"
`
	// threeConfigMaps writes the directory web.
	threeConfigMaps = `mkdir web
for name in settings worker banner; do
	kubectl create configmap $name --dry-run=client -o yaml >web/$name.yaml
done
`
	// sharedHost adds an Ingress to webChart and to a base. Production already serves their host.
	sharedHost = `mkdir base
kubectl create ingress web --rule 'www.example.com/*=web:80' --dry-run=client -o yaml >base/ingress.yaml
sed 's/www.example.com/{{ .Values.host }}/' base/ingress.yaml >chart/templates/ingress.yaml
kubectl create -f base/ingress.yaml
`
	// alertFiles writes the directory alerts.
	alertFiles = `mkdir alerts
kubectl create configmap alerts --dry-run=client -o yaml >alerts/alerts.yaml
`
	// apiDeployment writes the file of the directory api that the page on waiting doesn't show.
	apiDeployment = `mkdir api
kubectl create deployment api --image registry.example.com/shop/api --dry-run=client -o yaml >api/deployment.yaml
`
	// sopsKey sets sops up with a new key.
	sopsKey = `age-keygen -o key.txt
echo "creation_rules: [{age: $(age-keygen -y key.txt)}]" >.sops.yaml
`
	// failedRelease applies two good commits and a bad one. The annotations that crash its Pod must not appear in the
	// diffs of the guide. So the Pod gets them while it waits for a node.
	failedRelease = gitUser + `eventually() {
	for _ in $(seq 600); do eval "$1" && return; sleep 0.2; done
	return 1
}
echo 'spec: {manifests: [{name: checkout, type: yaml, path: web.yaml}]}' >tazuna.yaml
release() {
	printf '%s\n' 'apiVersion: apps/v1' 'kind: Deployment' 'metadata: {name: web}' 'spec:' '  replicas: 1' \
		'  selector: {matchLabels: {app: web}}' \
		"  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'web:$1'}]}}" >web.yaml
	git add tazuna.yaml web.yaml
	git commit -qm "release $1"
	kubectl tazuna apply --yes --message "release $1" --wait-timeout "$2"
}
release 1 5m
release 2 5m
nodes=$(kubectl get nodes -o name)
kubectl cordon $nodes
trap 'kubectl uncordon $nodes' EXIT
release 3 1s && exit 1
eventually 'kubectl get pods | grep -q Pending'
kubectl annotate pods --field-selector status.phase=Pending \
	standin.tazuna.dev/restarts=3 'standin.tazuna.dev/log=panic: no route to database'
kubectl uncordon $nodes
eventually 'kubectl get pods | grep -q CrashLoopBackOff'
`
)

// asOnTerminal selects the view of status that the guides show.
func asOnTerminal() []string { return []string{"TAZUNA_VIEW=changes"} }

// guideReaders returns the guides whose commands need a cluster.
func guideReaders() map[string]reader {
	return map[string]reader{
		"docs/guides/migrate.md": {
			env: asOnTerminal(), prepare: inProd + "blog\n" + otherTools, later: afterAdoption,
			skip: map[string]string{
				"kubectl annotate applications": "make test-argo runs it",
				"kubectl patch applications":    "make test-argo runs it",
				"kubectl delete applications":   "make test-argo runs it",
			},
			fill: []string{"delete namespace tazuna", "delete namespace tazuna; kubectl create namespace tazuna"},
		},
		"docs/guides/charts.md": {
			env: asOnTerminal(), prepare: inProd + "charts\n" + webChart + migrationHook,
		},
		"docs/guides/environments.md": {
			env: asOnTerminal(), prepare: inProd + "shop-prod\n" + stagingContext + webChart + alertFiles, later: afterEnvironments,
		},
		"docs/guides/incidents.md": {
			env: asOnTerminal(), prepare: inProd + "checkout\n" + failedRelease, later: afterIncident,
			// A reader is slower than the rollout of the hand edit.
			fill: []string{"kubectl tazuna state drift", "kubectl rollout status deployment/web --timeout 2m >/dev/null; kubectl tazuna state drift"},
		},
		"docs/guides/production.md": {
			env:     append(asOnTerminal(), "IMAGE=registry.example.com/shop/web:1.4.2", "TAZUNA_PLAN_KEY=0123456789abcdef"),
			prepare: inProd + "market\n" + strings.ReplaceAll(stagingContext, "shop", "market") + webChart + mainBranch,
			fill: []string{
				"kubectl tazuna check", "KUBECONFIG=none kubectl tazuna check",
				"apply -e prod --yes", "apply -e prod --yes" + exitsWithThree,
				"added,hidden-tag", "added,hidden-tag || exit 9", // the nightly job must find no difference
				// After a hotfix, a release can change the same field, and drift doesn't stop a rollback.
				"kubectl set image", "kubectl tazuna apply -e prod --set timeout=5s --dry-run --yes; kubectl set image",
			},
			later: afterProduction,
		},
		"docs/guides/environments.md#Previews": {
			env: asOnTerminal(), prepare: inProd + "site\n" + webChart + sharedHost, later: afterPreviews,
			fill: []string{"kubectl tazuna status", "cp tazuna.yaml with-chart.yaml; kubectl tazuna status"},
		},
		"docs/guides/keep-helm.md": {
			env: asOnTerminal(),
			prepare: inProd + "bakery\n" + webChart + `helm install web ./chart
helm upgrade web ./chart --set replicas=2 --wait
kubectl set env deployment/web TIMEOUT=10s
kubectl rollout status deployment/web --timeout 2m
echo '{replicas: 2, timeout: 10s, tag: 1.1.0}' >prod.yaml`,
			patience: time.Minute, // until the old Pods have ended
		},
		"docs/guides/rename-and-remove.md": {
			env: asOnTerminal(), prepare: inProd + "wiki\n" + threeConfigMaps,
			// The guide has just renamed the manifest with apply.
			fill: []string{"state rename web frontend", "state rename frontend web --yes; kubectl tazuna state rename web frontend --yes"},
		},
		"docs/guides/secrets.md": {
			env: append(asOnTerminal(), "SOPS_AGE_KEY_FILE=key.txt"), prepare: inProd + "billing\n" + sopsKey,
			needs: "command -v sops && command -v age-keygen",
		},
	}
}
