# shellcheck shell=sh
# test.sh and test/bench/run.sh source this file in the root of the repository, and set root and newest.

# prepare VERSION puts all programs for a version of Kubernetes into a directory, and sets bin. The
# newest version is compiled. So is "any" on a machine without ready-made servers.
prepare() {
	sh test/tools/neighbours.sh bin
	if [ "$1" = "$newest" ] || { [ "$1" = any ] && ! sh test/tools/servers.sh any; }; then
		bin=$root/bin
		sh test/controlplane/build.sh bin
		sh test/helm/build.sh bin
		return
	fi
	bin=$root/bin/kubernetes-$1
	sh test/tools/servers.sh "$1" "$bin" || {
		echo "test.sh: found no servers of Kubernetes $1: see CONTRIBUTING.md" >&2
		return 1
	}
	(cd test/controlplane && sh ../tools/build.sh "$bin/controlplane" ./cmd/launcher)
	sh test/tools/neighbours.sh "$bin"
	[ -e "$bin/helm" ] || sh test/helm/build.sh "$bin"
	ln -sf "$root/bin/kubectl-tazuna" "$bin"
}
