#!/bin/sh
# Puts the plugin, kubectl and a control plane for the demo into a directory:
#
#	LDFLAGS=... sh demo/build.sh DIR
#
# With ready-made servers, it only compiles the plugin and a small launcher. Without them, it
# compiles Kubernetes as `make test` does.
set -eu

[ $# -eq 1 ] || { echo "usage: build.sh DIR" >&2; exit 2; }
rm -f "$1/controlplane" # it may be a link into the cache
mkdir -p "$1"
out=$(cd "$1" && pwd)
cd "$(dirname "$0")/.."

# This downloads the modules while the servers are downloaded. The build reports its errors.
go list -deps ./cmd/kubectl-tazuna >/dev/null 2>&1 &
code=0
sh demo/servers.sh "$out" || code=$?
wait
case $code in
0) ;;
3)
	echo "build.sh: found no ready-made servers, so Kubernetes is compiled. CONTRIBUTING.md has a faster way"
	sh test/tools/build.sh "$out/kubectl-tazuna" ./cmd/kubectl-tazuna
	exec sh test/controlplane/build.sh "$out"
	;;
*) exit "$code" ;;
esac

# After `make build`, the compiler's cache has almost everything. Before it, code without
# optimisations compiles faster, and is fast enough for the demo. One compiler on each core
# needs less CPU time than compilers that share the cores.
if [ ! -e bin/kubectl-tazuna ]; then
	export GOMAXPROCS=1 GOFLAGS="${GOFLAGS:-} -p=$(getconf _NPROCESSORS_ONLN) '-gcflags=all=-dwarf=false -l -N'"
fi
sh test/tools/build.sh "$out/kubectl-tazuna" ./cmd/kubectl-tazuna
cd test/controlplane
sh ../tools/build.sh "$out/controlplane" ./cmd/launcher
