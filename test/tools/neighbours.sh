#!/bin/sh
# Installs the programs that the e2e tests compare or check results with into a directory:
#
#	sh test/tools/neighbours.sh DIR
#
# They come from conda-forge. Without micromamba, scripts use the PATH, or are skipped. The helm of
# `make build-helm` stays in DIR.
set -eu

packages='actionlint=1.7.12 age=1.3.1 go-sops=3.13.1 helmfile=1.5.2 kubernetes-helm=4.2.0 kustomize=5.8.1 oras=1.2.3'
if ! command -v micromamba >/dev/null 2>&1; then
	echo "neighbours.sh: micromamba is missing: scripts skip these programs unless they are installed: $packages"
	exit 0
fi
# shellcheck disable=SC2086 # one argument for each package
from=$(sh "$(dirname "$0")/conda.sh" $packages)
mkdir -p "$1"
for name in actionlint age-keygen sops helmfile kustomize oras; do
	ln -sf "$from/$name" "$1/$name"
done
[ -e "$1/helm" ] || ln -sf "$from/helm" "$1/helm"
