#!/bin/sh
# Installs a pinned version of a Go program into a directory:
#
#	sh test/tools/install.sh DIR PACKAGE@VERSION
#
# The program is built once and stored in the user's cache directory, so that a new
# clone needn't build it again.
set -eu

[ $# -eq 2 ] || { echo "usage: install.sh DIR PACKAGE@VERSION" >&2; exit 2; }
mkdir -p "$1"
dir=$(cd "$1" && pwd)
package=${2%@*} version=${2#*@}
# go names a program after the last part of its path that isn't a major version.
name=$(basename "$(echo "$package" | sed 's|/v[0-9]*$||')")
kept=${XDG_CACHE_HOME:-$HOME/.cache}/kubectl-tazuna/tools/$name-$version-$(go env GOVERSION)
if [ ! -x "$kept/$name" ]; then
	echo "$name $version: building"
	started=$(date +%s)
	# Copy and then rename, so that an interrupted build leaves no incomplete file.
	next=$kept.$$
	trap 'rm -rf "$next"' EXIT
	GOGC=400 GOBIN=$next go install -ldflags '-s -w' "$2" 2>&1 | grep -v '^go: downloading' || true
	[ -x "$next/$name" ] || { echo "install.sh: $2 did not build" >&2; exit 1; }
	rm -rf "$kept"
	mv "$next" "$kept"
	echo "$name $version: built in $(($(date +%s) - started)) s"
fi
ln -sf "$kept/$name" "$dir/$name"
