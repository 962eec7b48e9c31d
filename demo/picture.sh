#!/bin/sh
# Draws the pictures of the README and of docs/reference/views.md: the built plugin on a real
# control plane, with the files of the demo. `make picture` builds what it needs.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/.." && pwd)
dir=$(mktemp -d "${TMPDIR:-/tmp}/tazuna-picture.XXXXXX")

finish() {
	status=$?
	trap - EXIT
	"$root/bin/controlplane" stop --dir "$dir/cp" >/dev/null 2>&1 || true
	rm -rf "$dir"
	[ "$status" -eq 0 ] || echo "picture: FAILED" >&2
	exit "$status"
}
trap finish EXIT
trap 'exit 130' HUP INT TERM

cp -R "$here" "$dir/demo"
cd "$dir/demo"
tools=$HOME
export PATH="$root/bin:$PATH" HOME="$dir/home"
mkdir "$HOME"
"$root/bin/controlplane" start --dir "$dir/cp" >"$dir/output"
KUBECONFIG=$(tail -n 1 "$dir/output")
export KUBECONFIG
kubectl tazuna apply --yes >"$dir/output" 2>&1 || { cat "$dir/output" >&2; exit 1; }

# edit FILE FROM TO
edit() {
	sed "s/$2/$3/" "$1" >"$dir/edited"
	! cmp -s "$1" "$dir/edited" || { echo "picture: nothing to change in $1" >&2; exit 1; }
	cat "$dir/edited" >"$1"
}
edit shop/web.yaml 'web:1.4.2' 'web:1.5.0'
edit shop/web.yaml '^    app: web$' '    app: wbe'
edit shop/login.yaml 'correct-horse' 'battery-staple'
edit platform/backups.yaml 'keep: 7' 'keep: 14'
kubectl -n shop scale deployment/web --replicas=5 >"$dir/output"
kubectl -n shop set env deployment/web DEBUG=1 >"$dir/output"
kubectl -n shop rollout status deployment/web >"$dir/output"

(cd "$root" && HOME=$tools go build -o "$dir/picture" ./test/tools/picture)

# draw NAME COLUMNS LIGHT CODE ARGUMENT...: draws the output of a command that exits with CODE.
draw() {
	name=$1 columns=$2 light=$3 wanted=$4 code=0 view=
	shift 4
	[ "$1" != diff ] || view=--view=changes # the default of a terminal
	command=$1
	shift
	COLUMNS=$columns kubectl tazuna "$command" $view --color=always "$@" >"$dir/text" 2>"$dir/output" || code=$?
	[ "$code" -eq "$wanted" ] || { cat "$dir/text" "$dir/output" >&2; exit 1; }
	"$dir/picture" -light="$light" -command "kubectl tazuna $command${*:+ $*}" <"$dir/text" >"$dir/drawn"
	cat "$dir/drawn" >"$root/docs/images/$name.svg"
	echo "docs/images/$name.svg is up to date"
}
draw diff 100 false 1 diff
draw diff-text 100 false 1 diff --view=text --kind=deployment

cd gallery
kubectl config set-context --current --namespace=shop >"$dir/output"
kubectl tazuna apply --yes -f old.yaml --manifest store >"$dir/output" 2>&1 || { cat "$dir/output" >&2; exit 1; }
kubectl scale deployment/checkout --replicas=4 >"$dir/output"
kubectl patch configmap/limits --field-manager=tuner -p '{"data":{"burst":"50"}}' >"$dir/output"
kubectl rollout status deployment/checkout >"$dir/output"
draw upgrade-120 120 false 1 diff -f new.yaml --manifest store --prune --recreate
draw upgrade-80 80 true 1 diff -f new.yaml --manifest store --prune --recreate
draw upgrade-200 200 true 1 diff -f new.yaml --manifest store --prune --recreate --color=never

kubectl patch deployment/checkout --patch-file crash.yaml >"$dir/output"
kubectl wait pod -l crashes --for=create >"$dir/output"
kubectl wait pod -l crashes --for='jsonpath={.status.containerStatuses[0].state.waiting.reason}=CrashLoopBackOff' >"$dir/output"
draw status 100 false 0 status deploy/checkout
