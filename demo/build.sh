#!/bin/sh
# Puts the plugin, kubectl and a control plane for the demo into a directory:
#
#	LDFLAGS=... sh demo/build.sh DIR VERSION
#
# With ready-made servers of that version, it only compiles the plugin and a small launcher. For 1.38,
# and for "any" without ready-made servers, it compiles Kubernetes.
set -eu

[ $# -eq 2 ] || { echo "usage: build.sh DIR VERSION" >&2; exit 2; }
version=$2
rm -f "$1/controlplane" # it may be a link into the cache
mkdir -p "$1"
out=$(cd "$1" && pwd)
cd "$(dirname "$0")/.."

# The shell doesn't pass an interrupt on to a job in the background.
job=
trap '[ -z "$job" ] || kill "$job" 2>/dev/null' EXIT
trap 'exit 1' HUP INT TERM

# join waits for the job in the background, and sets code to its exit code.
join() {
	code=0
	wait "$job" || code=$?
	job=
}

compile_kubernetes() {
	case $version in
	1.38) ;;
	any) echo "build.sh: found no ready-made servers, so Kubernetes is compiled. CONTRIBUTING.md has a faster way" ;;
	*) echo "build.sh: found no servers of Kubernetes $version: see CONTRIBUTING.md" >&2 && exit 1 ;;
	esac
	sh test/tools/build.sh "$out/kubectl-tazuna" ./cmd/kubectl-tazuna
	exec sh test/controlplane/build.sh "$out"
}

sh test/tools/servers.sh "$version" || compile_kubernetes
sh test/tools/servers.sh "$version" "$out" &
job=$!

# After `make build`, the compiler's cache has almost everything. Before it, code without
# optimisations compiles faster, and is fast enough for the demo. A compiler also needs less CPU
# time if it has one thread, and collects garbage only near a memory limit.
if [ ! -e bin/kubectl-tazuna ]; then
	export GOGC=off GOMEMLIMIT=768MiB
	export GOFLAGS="${GOFLAGS:-} -p=$(($(getconf _NPROCESSORS_ONLN) + 1)) '-gcflags=all=-dwarf=false -l -N -c=1'"
fi
# Go compiles nothing until it has downloaded all modules, one for each core at a time. So download
# them first, beside the base of the standard library. The next build reports any error.
GOMAXPROCS=8 go list -deps ./cmd/kubectl-tazuna >/dev/null 2>&1 &
go build fmt
wait "$!" || true
# The two programs share most packages. These are compiled once, before both are linked.
sh test/tools/build.sh "$out/packages" ./plugin/command
rm "$out/packages"

join
[ "$code" -ne 3 ] || compile_kubernetes
[ "$code" -eq 0 ] || exit "$code"

(cd test/controlplane && exec sh ../tools/build.sh "$out/controlplane" ./cmd/launcher) &
job=$!
sh test/tools/build.sh "$out/kubectl-tazuna" ./cmd/kubectl-tazuna
join
exit "$code"
