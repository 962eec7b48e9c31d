#!/bin/sh
# Follows docs/guides/migrate.md away from the real Argo CD, and then deploys Applications. The PATH needs argocd 3,
# redis-server, git, ip and unshare. Argo CD listens on all addresses, so all runs in a network namespace with only loopback.
set -eu
if [ "${1:-}" != inside ]; then
	exec timeout 10m unshare --map-root-user --net sh "$0" inside
fi
ip link set lo up
here=$(cd "$(dirname "$0")" && pwd)
. "$here/servers.sh"

fail() {
	echo "FAIL: $*" >&2
	exit 1
}

# application NAME PATH REVISION prints an Application for the namespace NAME.
application() {
	cat <<END
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: $1, namespace: argocd, finalizers: [resources-finalizer.argocd.argoproj.io]}
spec:
  project: default
  source: {repoURL: "git://127.0.0.1/repo", path: $2, targetRevision: $3, directory: {recurse: false}}
  destination: {server: "https://kubernetes.default.svc", namespace: $1}
  syncPolicy: {automated: {prune: true, selfHeal: true}, retry: {limit: 0}, syncOptions: [CreateNamespace=true]}
END
}

echo "== a good Application"
application shop app good >shop.yaml
kubectl tazuna apply applications -f shop.yaml --yes --timeout 2m
kubectl rollout status deployment/web -n shop --timeout 1s
kubectl tazuna diff applications -f shop.yaml
kubectl tazuna state drift applications --exit-code

echo "== a takeover stops while Argo CD syncs"
kubectl tazuna state forget applications --keep-objects --yes
if kubectl tazuna apply shop -n shop -f good --adopt --yes 2>refusal; then fail "the takeover has passed"; fi
grep active-argo refusal

echo "== the guide"
volume=$(kubectl get pvc data -n shop -o 'jsonpath={.metadata.uid}')
sed -n '/^### Delete an Application of Argo CD/,/^## /p' "$here/../../docs/guides/migrate.md" | grep '^kubectl ' >guide.sh
[ "$(wc -l <guide.sh)" -eq 3 ] || fail "the guide has other steps"
sh -e guide.sh
kubectl tazuna apply shop -n shop -f good --adopt --yes
sleep 10 # for a hook that Argo CD might still start
[ -z "$(kubectl get jobs -n shop -o name)" ] || fail "a delete hook has run"
[ "$(kubectl get pvc data -n shop -o 'jsonpath={.metadata.uid}{.metadata.deletionTimestamp}')" = "$volume" ] || fail "the PVC is lost"
if kubectl get pvc data -n shop -o 'jsonpath={.metadata.annotations}' | grep tracking-id; then fail "the PVC is still tracked"; fi
kubectl tazuna diff shop -n shop -f good

echo "== a broken release"
application blog app good >blog.yaml
kubectl tazuna apply applications -f blog.yaml --yes --timeout 2m
application blog app broken >blog.yaml
if kubectl tazuna apply applications -f blog.yaml --yes --timeout 45s 2>failure; then fail "the broken release has passed"; fi
grep 'field is immutable' failure
application blog app good >blog.yaml
kubectl tazuna apply applications -f blog.yaml --yes --timeout 2m
echo PASS
