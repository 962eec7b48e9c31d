#!/bin/sh
# Packs bin/kubectl-tazuna into bin/krew, with a krew manifest that has the archive's checksum.
set -eu
cd "$(dirname "$0")/../.."
mkdir -p bin/krew
cp bin/kubectl-tazuna "bin/krew/kubectl-tazuna$(go env GOEXE)"
tar -czf bin/krew/tazuna.tar.gz LICENSE -C bin/krew "kubectl-tazuna$(go env GOEXE)"
sum=$({ sha256sum 2>/dev/null || shasum -a 256; } <bin/krew/tazuna.tar.gz)
sed "s/sha256: .*/sha256: \"${sum%% *}\"/" krew-manifest.yaml >bin/krew/tazuna.yaml
echo "Next: kubectl krew install --manifest bin/krew/tazuna.yaml --archive bin/krew/tazuna.tar.gz"
