#!/bin/sh
# Runs main commands of the program for Windows under wine, in a new directory:
#
#	sh test/tools/wine.sh PROGRAM KUBECONFIG DIRECTORY
set -eu
program=$1
mkdir -p "$3/files/web"
cd "$3"
kubectl --kubeconfig "$2" config view --raw --flatten >kubeconfig
export KUBECONFIG=kubeconfig WINEPREFIX="$3/prefix" WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml='
# The server of wine writes into the directory when it ends, seconds after the last program.
trap 'code=$?; [ $code = 0 ] || cat out; timeout 60 wineserver --wait; exit $code' EXIT
timeout 300 wineboot -i >out 2>&1

# Go needs a library that wine has since version 9. A stand-in forwards its one function.
library=prefix/drive_c/windows/system32/bcryptprimitives.dll
if [ ! -e $library ]; then
	command -v x86_64-w64-mingw32-ld >/dev/null || { echo "skipped: this wine needs the binutils of mingw-w64" && exit; }
	printf 'LIBRARY bcryptprimitives.dll\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n' >forward.def
	x86_64-w64-mingw32-as -o nothing.o /dev/null
	x86_64-w64-mingw32-ld --shared -e 0 -o $library nothing.o forward.def
fi

windows() { timeout 120 wine "$program" "$@" >out 2>&1; }
settings() { echo "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {mode: $1}}"; }
has_mode() { [ "$(kubectl get configmap settings -o 'jsonpath={.data.mode}')" = "$1" ]; }

settings slow | windows apply -f - --manifest web --yes
has_mode slow

# A plan that was saved on Windows can be applied elsewhere.
settings fast >files/web/settings.yaml
windows plan -f 'files\web' --manifest web --save plan.json --exit-code=false </dev/null
kubectl-tazuna apply --plan plan.json --yes >out 2>&1
has_mode fast

windows status --manifest web --exit-code </dev/null
windows rollback --manifest web --yes </dev/null
has_mode slow

# Hooks are executable in a package, although Windows has no such mode.
windows packages init shop </dev/null
windows packages build shop -t oci:image:v0.1.0 </dev/null
for blob in image/blobs/sha256/*; do tar tvzf "$blob" 2>/dev/null || true; done >out
grep -q '^-rwx.*hooks/' out
echo "ok  	main commands under wine"
