package e2e

// These scripts go on where a guide ends. A team that has followed the guide must still be right some releases later.
const (
	// laterSteps defines the checks. They use the namespace $ns, or else that of the context.
	laterSteps = `set -x
ns=
same() { test "$1" = "$2" || { echo "wanted: $1, found: $2"; exit 1; }; }
# exits CODE COMMAND...
exits() { wanted=$1; shift; found=0; "$@" || found=$?; same "$wanted" "$found"; }
# live 'IMAGE...' 'KIND/NAME...' checks the images of all Deployments, and all objects of the kinds that the guides use.
live() {
	images=$(kubectl get deployments -n "$ns" -o 'jsonpath={.items[*].spec.template.spec.containers[*].image}')
	same "$1" "$(echo "$images" | sed 's|registry.example.com/shop/||g')"
	names=$(kubectl get configmaps,deployments,ingresses,jobs -n "$ns" -o name | sed '/kube-root-ca/d; s|\..*/|/|')
	same "$2" "$(echo $names)"
}
# edit FILE EXPRESSION
edit() { sed "$2" "$1" >edited; mv edited "$1"; }
configmap() { kubectl create configmap "$1" --dry-run=client -o yaml; }
export TAZUNA_DESTROY_EXECUTABLE=true
`

	afterProduction = `release() { kubectl tazuna apply -e prod --prune --atomic --yes "$@"; }
nightly() { kubectl tazuna diff -e prod --prune --keep-images --keep-set --fail-on added,hidden-tag; }
web=registry.example.com/shop/web
live web:1.4.2-fix deployment/web

configmap banner >chart/templates/banner.yaml
release --image $web:1.5
live web:1.5 'configmap/banner deployment/web'
rm chart/templates/banner.yaml
release --image $web:1.6
live web:1.6 deployment/web

# Drift doesn't stop a rollback, and stays. The next commit doesn't undo the rollback.
kubectl scale deployment/web --replicas 2
kubectl tazuna rollback web -e prod --yes
live web:1.5 'configmap/banner deployment/web'
kubectl scale deployment/web --current-replicas 2 --replicas 1
edit chart/values.yaml s/60s/70s/
exits 3 release --image $web:1.6
live web:1.5 'configmap/banner deployment/web'

# The team moves its tags into git.
edit chart/values.yaml s/1.0.0/1.7/
exits 3 release
exits 3 nightly
edit tazuna.yaml /keepImages:/d
nightly() { kubectl tazuna diff -e prod --prune --fail-on added,hidden-tag; }
release --fail-on=-dropped-override
live web:1.7 deployment/web

# It copies a hotfix into the files, and the next release replaces that.
kubectl set image deployment/web web=$web:1.7-fix
exits 3 release
edit chart/values.yaml s/1.7/1.7-fix/
release
live web:1.7-fix deployment/web
edit chart/values.yaml s/1.7-fix/1.8/
release
live web:1.8 deployment/web
nightly

kubectl tazuna destroy -e prod --yes
live '' ''
`

	afterImages = `release() {
	kubectl tazuna apply -e staging --image "registry.example.com/shop/web:$1" --prune --yes
	kubectl tazuna apply -e prod --images-from staging --prune --yes
}
live web:1.4.2 deployment/web

configmap banner >chart/templates/banner.yaml
release 1.5
live web:1.5 'configmap/banner deployment/web'
rm chart/templates/banner.yaml
release 1.6
live web:1.6 deployment/web

# A run keeps the restored image, while staging still has the bad one.
kubectl tazuna rollback -e prod --yes
live web:1.5 'configmap/banner deployment/web'
kubectl tazuna apply -e prod --keep-images --prune --fail-on warning,undone-rollback,hidden-tag --yes
live web:1.5 deployment/web
exits 3 kubectl tazuna apply -e prod --images-from staging --fail-on undone-rollback --yes
live web:1.5 deployment/web

kubectl tazuna destroy -e prod --yes
live '' ''
`

	afterIncident = `release() { kubectl tazuna apply --prune --fail-on warning,drift,undone-rollback --yes; }
live web:2 deployment/web

# Another commit brings the bad image back.
edit web.yaml 's/web:2/web:3/; s/replicas: 1/replicas: 2/'
exits 3 release
live web:2 deployment/web

edit web.yaml s/web:3/web:4/
cp web.yaml alone.yaml
{ echo ---; configmap banner; } >>web.yaml
release
live web:4 'configmap/banner deployment/web'
sed s/web:4/web:5/ alone.yaml >web.yaml
release
live web:5 deployment/web

kubectl tazuna rollback checkout --yes
live web:4 'configmap/banner deployment/web'
kubectl tazuna destroy --yes
live '' ''
`

	afterPreviews = `push() { kubectl tazuna apply -e pr-12 --prune --fail-on warning,host --yes "$@"; }
host() { same "$1" "$(kubectl get ingress web -n "$ns" -o 'jsonpath={..host}')"; }
mv with-chart.yaml tazuna.yaml
ns=preview-pr-12

exits 3 push --var host=www.example.com
live '' ''
configmap banner >chart/templates/banner.yaml
push --var tag=a1
live web:a1 'configmap/banner deployment/web ingress/web'
host pr-12.preview.example.com
rm chart/templates/banner.yaml
push --var tag=b2
live web:b2 'deployment/web ingress/web'

kubectl tazuna rollback -e pr-12 --yes
live web:a1 'configmap/banner deployment/web ingress/web'
kubectl tazuna destroy -e pr-12 --prune-protected --yes
live '' ''
ns=site
live '' ingress/web
host www.example.com
`

	// afterAdoption leaves Flux, since the page ends with a cluster that the plugin has left.
	afterAdoption = `release() { kubectl tazuna apply shop -f shop -n shop --prune --fail-on warning,drift --yes "$@"; }
ns=shop
kubectl create namespace shop
rm tazuna.yaml
mkdir shop
configmap banner >shop/banner.yaml
kubectl create deployment web --image web:1 --dry-run=client -o yaml >shop/web.yaml
for file in shop/*; do
	kubectl label --local -f "$file" kustomize.toolkit.fluxcd.io/name=shop kustomize.toolkit.fluxcd.io/namespace=flux -o yaml |
		kubectl apply -n shop --server-side --field-manager kustomize-controller -f -
done
release --adopt
live web:1 'configmap/banner deployment/web'

edit shop/web.yaml s/web:1/web:2/
release
live web:2 'configmap/banner deployment/web'
edit shop/web.yaml s/web:2/web:3/
rm shop/banner.yaml
release
live web:3 deployment/web

kubectl tazuna rollback shop -n shop --yes
live web:2 'configmap/banner deployment/web'
kubectl tazuna destroy shop -n shop --yes
live '' ''
`

	afterEnvironments = `kubectl get configmap alerts -n shop-prod
exits 1 kubectl get configmap alerts -n shop-staging
`

	afterSmokeTest = `job() { kubectl get job smoke-test -o 'jsonpath={.metadata.uid}'; }

# An unchanged run keeps the Job. A new image or setting runs it again.
last=$(job)
kubectl tazuna apply --prune --yes
same "$last" "$(job)"
for change in s/2.0.0/2.1.0/ s/fast/slow/; do
	edit api/kustomization.yaml $change
	kubectl tazuna apply --prune --yes
	exits 1 test "$last" = "$(job)"
	last=$(job)
done
same 'registry.example.com/shop/api:2.1.0 1' "$(kubectl get job smoke-test -o 'jsonpath={..image} {.status.succeeded}')"
`
)
