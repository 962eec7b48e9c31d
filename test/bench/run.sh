#!/bin/sh
# Runs the benchmark with the same programs as the tests. bin/kubectl-tazuna must be built.
#
#	[KUBERNETES=VERSION] sh test/bench/run.sh [FLAG]...
set -eu

cd "$(dirname "$0")/../.."
root=$(pwd) newest=1.38
. test/tools/prepare.sh
prepare "${KUBERNETES:-any}"
PATH=$bin:$PATH exec go run ./test/bench -bin "$bin" "$@"
