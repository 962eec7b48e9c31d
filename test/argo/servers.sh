# Starts a control plane, Redis, a git server and Argo CD in a temporary directory, and enters it. run.sh includes it.
work=$(mktemp -d)
servers=
stop() {
	code=$?
	[ $code = 0 ] || tail -n 15 "$work"/*.log
	# shellcheck disable=SC2086 # a list of numbers
	kill $servers 2>/dev/null || true
	controlplane stop --kill --dir "$work/cluster" >/dev/null
	rm -rf "$work"
	exit $code
}
trap stop EXIT
trap 'exit 1' INT TERM
cd "$work"
export HOME="$work" TMPDIR="$work"

# serve NAME COMMAND... runs a server in the background.
serve() {
	log=$1.log
	shift
	"$@" >"$log" 2>&1 &
	servers="$servers $!"
}

# The tag good has a Deployment, a PVC and a delete hook. The tag broken changes an immutable field.
git init -q repo
mkdir repo/app
cp "$here/application.yaml" repo/app
cp -R repo/app good
for tag in good broken; do
	[ $tag = good ] || sed 's/app: web/app: other/' "$here/application.yaml" >repo/app/application.yaml
	git -C repo add .
	git -C repo -c user.name=test -c user.email=test@example.com commit -qm $tag
	git -C repo tag $tag
done
serve git git daemon --listen=127.0.0.1 --export-all --base-path="$work"

KUBECONFIG=$(controlplane start --dir "$work/cluster" --max-age 15m | tail -n 1)
export KUBECONFIG
for names in Application:applications AppProject:appprojects ApplicationSet:applicationsets; do
	kubectl create -f - <<END
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ${names#*:}.argoproj.io}
spec:
  group: argoproj.io
  scope: Namespaced
  names: {kind: ${names%:*}, plural: ${names#*:}}
  versions: [{name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
END
done
kubectl wait --for condition=Established crd --all
kubectl create namespace argocd
kubectl create -n argocd -f - <<END
apiVersion: v1
kind: List
items:
  - {apiVersion: v1, kind: ConfigMap, metadata: {name: argocd-cm, labels: {app.kubernetes.io/part-of: argocd}}}
  - {apiVersion: v1, kind: Secret, metadata: {name: argocd-secret, labels: {app.kubernetes.io/part-of: argocd}}, stringData: {server.secretkey: test}}
  - apiVersion: argoproj.io/v1alpha1
    kind: AppProject
    metadata: {name: default}
    spec: {sourceRepos: ["*"], destinations: [{server: "*", namespace: "*"}], clusterResourceWhitelist: [{group: "*", kind: "*"}]}
END

export ARGOCD_FAKE_IN_CLUSTER=true ARGOCD_GPG_ENABLED=false ARGOCD_TLS_DATA_PATH="$work" ARGOCD_SSH_DATA_PATH="$work"
serve redis redis-server --bind 127.0.0.1 --save ''
serve repo-server env ARGOCD_BINARY_NAME=argocd-repo-server argocd --redis 127.0.0.1:6379 --disable-tls
serve controller env ARGOCD_BINARY_NAME=argocd-application-controller argocd --namespace argocd --redis 127.0.0.1:6379 \
	--repo-server 127.0.0.1:8081 --repo-server-plaintext
for _ in $(seq 120); do
	grep -q 'listening on' repo-server.log && grep -qi 'processing all cluster shards' controller.log && break
	sleep 0.5
done
