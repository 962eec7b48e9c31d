#!/bin/sh
# Puts ready-made servers of Kubernetes and kubectl into a directory:
#
#	sh demo/servers.sh DIR|--available
#
# It uses the programs on the PATH if all of them are installed. Otherwise micromamba downloads
# them from conda-forge, and they must match servers.sha256. The exit code is 3 if neither works
# on this machine. --available only sets the exit code, without a download.
set -eu

[ $# -eq 1 ] || { echo "usage: servers.sh DIR|--available" >&2; exit 2; }
out=$1
sums=$(cd "$(dirname "$0")" && pwd)/servers.sha256
programs='etcd kube-apiserver kube-controller-manager kube-scheduler kubectl'
packages='etcd=3.4.16=ha8f183a_0 kubernetes-server=1.34.3=h6950dcc_0 kubernetes-client=1.34.3=h6950dcc_0'

installed() {
	for program in $programs; do
		command -v "$program" >/dev/null 2>&1 || return 1
	done
}

download() {
	kept=${XDG_CACHE_HOME:-$HOME/.cache}/kubectl-tazuna/servers-$(cksum <"$sums" | cut -d ' ' -f 1)
	if [ ! -e "$kept/complete" ]; then
		echo "servers.sh: downloading $packages"
		rm -rf "$kept"
		# shellcheck disable=SC2086 # one argument for each package
		micromamba create -q -y -p "$kept" --override-channels -c conda-forge --no-deps $packages || exit 3
		(cd "$kept/bin" && sha256sum --check --quiet "$sums") || {
			echo "servers.sh: the downloaded programs don't match $sums" >&2
			exit 1
		}
		touch "$kept/complete"
	fi
	PATH=$kept/bin:$PATH
}

downloadable() {
	[ "$(uname -sm)" = "Linux x86_64" ] && command -v micromamba >/dev/null 2>&1
}

installed || downloadable || exit 3
[ "$out" != --available ] || exit 0
installed || download
for program in $programs; do
	found=$(command -v "$program")
	[ "$(cd "$(dirname "$found")" && pwd)" = "$(cd "$out" && pwd)" ] || ln -sf "$found" "$out/$program"
done
