#!/bin/sh
# Downloads packages from conda-forge, and prints the directory of their programs:
#
#	sh test/tools/conda.sh NAME=VERSION...
#
# They are downloaded once, into the user's cache directory. Their dependencies are left out, so
# this suits only static programs. The exit code is 3 without micromamba or if the download fails.
set -eu

[ $# -gt 0 ] || { echo "usage: conda.sh NAME=VERSION..." >&2; exit 2; }
kept=${XDG_CACHE_HOME:-$HOME/.cache}/kubectl-tazuna/conda/$(echo "$*" | cksum | cut -d ' ' -f 1)
if [ ! -e "$kept/complete" ]; then
	command -v micromamba >/dev/null 2>&1 || exit 3
	echo "conda.sh: downloading $*" >&2
	rm -rf "$kept"
	micromamba create -q -y -p "$kept" --override-channels -c conda-forge --no-deps "$@" >&2 || exit 3
	touch "$kept/complete"
fi
echo "$kept/bin"
