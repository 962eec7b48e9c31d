package e2e

// failedRelease applies two good commits and a bad one.
const failedRelease = `git init -q .
printf '%s\n' 'spec:' '  manifests:' '  - {name: shop, type: yaml, path: web.yaml}' >tazuna.yaml
release() {
	printf '%s\n' 'apiVersion: apps/v1' 'kind: Deployment' 'metadata: {name: web}' 'spec:' '  replicas: 1' '  selector: {matchLabels: {app: web}}' \
		"  template: {metadata: {labels: {app: web}, annotations: {$2}}, spec: {containers: [{name: web, image: 'web:$1'}]}}" >web.yaml
	git add tazuna.yaml web.yaml
	git -c user.name=dev -c user.email=dev@example.com commit -qm "release $1"
	kubectl tazuna apply --yes --wait-timeout "$3"
}
release 1 "" 5m
release 2 "" 5m
! release 3 "standin.tazuna.dev/fail: '2'" 1s
`

// guideReaders returns the guides whose commands need a cluster.
func guideReaders() map[string]reader {
	return map[string]reader{
		"docs/guides/adopt-and-leave.md": {
			prepare: kappApp + oneObject + "old.yaml\nkubectl label --local -f old.yaml app=legacy -o yaml | sed s/settings/old/ | kubectl apply -f -\n",
			fill: []string{
				"web        # or: helm RELEASE, applyset ID", "web",
				"label KIND NAME", "label configmap settings",
				"delete namespace tazuna", "delete namespace tazuna; kubectl create namespace tazuna",
			},
		},
		"docs/guides/environments.md": {
			prepare: `current=$(kubectl config current-context)
for name in staging-1 prod-1; do
	kubectl config set-context $name --cluster "$(kubectl config view -o "jsonpath={.contexts[?(@.name=='$current')].context.cluster}")" \
		--user "$(kubectl config view -o "jsonpath={.contexts[?(@.name=='$current')].context.user}")"
done
kubectl create namespace shop-staging
kubectl create namespace shop-prod
`,
		},
		"docs/guides/incidents.md": {prepare: failedRelease, fill: []string{"git revert", "git -c user.name=dev -c user.email=dev@example.com revert"}},
	}
}
