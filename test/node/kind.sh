#!/bin/sh
# Runs `make test-node` on a new kind cluster with its own registry. It needs Linux, docker, kind and kubectl.
set -eu
cd "$(dirname "$0")/../.."

name=tazuna-node-$$
dir=$(mktemp -d)
export KUBECONFIG="$dir/kubeconfig"
trap 'kind delete cluster --name "$name"; docker rm -f "$name-registry"; rm -rf "$dir"' EXIT
trap 'exit 130' HUP INT TERM

make build
kind create cluster --name "$name" --wait 5m
kubectl label namespace kube-system tazuna.dev/test-cluster=true

# This machine, the node and the Pods all reach the registry by its address in kind's network. Docker
# pushes without TLS only to loopback.
docker run -d --name "$name-registry" --network kind -p 127.0.0.1::5000 registry:2
loopback=$(docker port "$name-registry" 5000)
registry=$(docker inspect -f '{{.NetworkSettings.Networks.kind.IPAddress}}' "$name-registry"):5000
printf '[host."http://%s"]\n' "$registry" |
	docker exec -i "$name-control-plane" sh -c "mkdir -p /etc/containerd/certs.d/$registry && cat >/etc/containerd/certs.d/$registry/hosts.toml"

# push NAME LINE... builds an image from the lines of a Dockerfile.
push() {
	image=$loopback/$1
	shift
	printf '%s\n' "$@" | docker build -t "$image" -f - "$dir/context"
	docker push "$image"
}
mkdir "$dir/context"
cp bin/kubectl-tazuna "$dir/context"
push busybox:1 'FROM busybox:1' 'CMD ["httpd", "-f", "-p", "8080"]'
push traefik:3 'FROM traefik:v3'
push postgres:17 'FROM postgres:17-alpine'
set -- 'COPY kubectl-tazuna /usr/local/bin/' 'USER 65532:65532' 'ENTRYPOINT ["/usr/local/bin/kubectl-tazuna"]'
push tazuna:plain 'FROM scratch' "$@"
push tazuna:sh 'FROM busybox:1' "$@"

TAZUNA_NODE_BUSYBOX=$registry/busybox:1 TAZUNA_NODE_PLUGIN=$registry/tazuna:plain TAZUNA_NODE_PLUGIN_SH=$registry/tazuna:sh \
	TAZUNA_NODE_TRAEFIK=$registry/traefik:3 TAZUNA_NODE_POSTGRES=$registry/postgres:17 \
	TAZUNA_NODE_REGISTRY=http://$registry/packages make test-node
