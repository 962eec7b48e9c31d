#!/bin/sh
# Fills the caches with the programs and packages that the later stages of .ci/run need:
#
#	nice sh test/tools/prebuild.sh
#
# Tests often wait for the cluster. A first build can use that time. Each stage still builds what it
# needs, so it reports a failure of these steps itself.
set -eu

cd "$(dirname "$0")/../.."
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
trap 'exit 130' HUP INT TERM

sh test/controlplane/build.sh "$out"
sh test/helm/build.sh "$out"
# This compiles the tests for the race detector, without linking them.
GOGC=400 CGO_ENABLED=1 GOFLAGS=$(cat test/tools/goflags) go list -race -export -deps -test ./plugin/... ./printers/... >/dev/null
make lint
