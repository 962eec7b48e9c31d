#!/bin/sh
# Checks the workflows in .github with actionlint, from conda-forge or from the PATH.
set -eu

if from=$(sh "$(dirname "$0")/conda.sh" actionlint=1.7.12); then
	PATH=$from:$PATH
elif ! command -v actionlint >/dev/null 2>&1; then
	echo "actionlint.sh: SKIPPED, neither actionlint nor micromamba is installed"
	exit 0
fi
exec actionlint
