#!/bin/sh
# Puts ready-made servers of Kubernetes and kubectl into a directory:
#
#	sh test/tools/servers.sh VERSION [DIR]
#
# VERSION is 1.29, 1.34 or any. micromamba downloads the programs from conda-forge, and they must
# match servers-VERSION.sha256. "any" prefers the programs on the PATH, if all of them are installed.
#
# The exit code is 3 if this machine has no such servers. Without DIR, the script only sets the exit
# code, without a download.
set -eu

[ $# -ge 1 ] || { echo "usage: servers.sh VERSION [DIR]" >&2; exit 2; }
version=$1 out=${2:-}
here=$(cd "$(dirname "$0")" && pwd)
programs='etcd kube-apiserver kube-controller-manager kube-scheduler kubectl'

installed() {
	[ "$version" = any ] || return 1
	for program in $programs; do
		command -v "$program" >/dev/null 2>&1 || return 1
	done
}

downloadable() {
	case $version in
	1.29) minor=1.29 build=1.29.4=hca7a7c1_0 ;;
	1.34 | any) minor=1.34 build=1.34.3=h6950dcc_0 ;;
	*) return 1 ;;
	esac
	[ "$(uname -sm)" = "Linux x86_64" ] && command -v micromamba >/dev/null 2>&1
}

download() {
	from=$(sh "$here/conda.sh" etcd=3.4.16=ha8f183a_0 "kubernetes-server=$build" "kubernetes-client=$build")
	sums=$here/servers-$minor.sha256
	cmp -s "$sums" "$from/checked" || (cd "$from" && sha256sum --check --quiet "$sums" && cp "$sums" checked) || { # only on Linux
		echo "servers.sh: the downloaded programs don't match $sums" >&2
		exit 1
	}
	PATH=$from:$PATH
}

installed || downloadable || exit 3
[ -n "$out" ] || exit 0
installed || download
mkdir -p "$out"
for program in $programs; do
	found=$(command -v "$program")
	[ "$(cd "$(dirname "$found")" && pwd)" = "$(cd "$out" && pwd)" ] || ln -sf "$found" "$out/$program"
done
