#!/bin/sh
# Tells the story of an application on a real control plane:
#
#	[KEEP=1] sh demo/demo.sh BIN
#
# BIN has the programs of build.sh. The script prints every command with its output, and fails if
# an exit code or an output is wrong. With KEEP=1, the cluster and the controller run for another hour.
set -eu

[ $# -eq 1 ] || { echo "usage: demo.sh BIN" >&2; exit 2; }
here=$(cd "$(dirname "$0")" && pwd)
bin=$(cd "$1" && pwd)
dir=$(mktemp -d "${TMPDIR:-/tmp}/tazuna-demo.XXXXXX")

finish() {
	status=$?
	trap - EXIT
	[ -z "${controller:-}" ] || kill "$controller" 2>/dev/null || true
	"$bin/controlplane" stop --dir "$dir/cp" >/dev/null 2>&1 || true
	rm -rf "$dir"
	[ "$status" -eq 0 ] || echo "demo: FAILED" >&2
	exit "$status"
}
trap finish EXIT
trap 'exit 130' HUP INT TERM

fail() {
	echo "demo: $*" >&2
	exit 1
}

escape=$(printf '\033')
bold='' plain='' pause=0 columns=100
if [ -t 1 ]; then
	pause=3 # seconds to read a screen
	columns=$(stty size 2>/dev/null </dev/tty | awk '$2 > 0 { n = $2 } END { print n ? n : 100 }')
	[ -n "${NO_COLOR:-}" ] || bold="${escape}[1m" plain="${escape}[0m"
else
	export TERM=xterm
fi
export COLUMNS="$columns" TAZUNA_VIEW=changes TAZUNA_PAGER=cat

# on_terminal COMMAND: runs a line of shell on a pseudo terminal, so that the demo can check the
# screens that a user sees. Without util-linux, only TAZUNA_VIEW selects them.
on_terminal() {
	if script --version 2>/dev/null </dev/null | grep -q util-linux; then
		SHELL=/bin/sh script -qc "stty cols $columns rows 24; $1" /dev/null </dev/null
	else
		sh -c "$1" 2>&1
	fi
}

# display prints a screen. A log only gets the text that stays: the plugin hides the cursor while it
# redraws its progress.
display() {
	if [ -t 1 ]; then
		cat
		return
	fi
	remove_colors | awk -v hide="${escape}[?25l" -v show="${escape}[?25h" '
		index($0, hide) { redraws = 1 }
		index($0, show) { redraws = 0; $0 = substr($0, index($0, show) + length(show)) }
		!redraws'
}

remove_colors() {
	sed "s/$escape\[[0-9;]*m//g" | tr -d '\r'
}

# chapter TITLE: starts the next part of the story.
chapter() {
	sleep "$pause"
	printf '\n\n%s# %s%s\n' "$bold" "$*" "$plain"
}

# say TEXT: tells what happens out of sight.
say() {
	printf '# %s\n' "$*"
}

prompt() {
	printf '\n%s$ %s%s\n' "$bold" "$*" "$plain"
}

# run CODE COMMAND: shows a command and its output, and checks its exit code.
run() {
	prompt "$2"
	rm -f "$dir/code"
	on_terminal "{ $2; } </dev/null; echo \$? >'$dir/code'" | tee "$dir/output" | display
	code=$(cat "$dir/code")
	[ "$code" -eq "$1" ] || fail "exit code $code, wanted $1: $2"
	! grep -Eq "$secrets" "$dir/output" || fail "the value of a Secret was shown"
}
secrets='correct-horse|battery-staple|Y29ycmVjdC1ob3JzZQ|YmF0dGVyeS1zdGFwbGU'

# shown PATTERN...: checks that the last command printed each pattern. Lines may break anywhere
# between words.
shown() {
	for pattern; do
		remove_colors <"$dir/output" | tr -s ' \n' '  ' | grep -q -- "$pattern" || fail "not in the output: $pattern"
	done
}

# await PATTERN COMMAND ARG...: repeats a command silently until its output has the pattern.
await() {
	pattern=$1 deadline=$(($(date +%s) + 180))
	shift
	until "$@" >"$dir/output" 2>&1 && grep -q -- "$pattern" "$dir/output"; do
		[ "$(date +%s)" -lt "$deadline" ] || fail "waited three minutes for \"$pattern\" from $*: $(cat "$dir/output")"
		sleep 0.5
	done
}

# await_web STATE: waits until web has no other Pods than these: "IMAGE-TAG DESIRED ALL READY".
await_web() {
	await "web:$1\$" kubectl -n shop get deployment/web \
		-o 'jsonpath={..image} {.spec.replicas} {.status.replicas} {.status.readyReplicas}'
}

# edit FILE FROM TO
edit() {
	sed "s/$2/$3/" "$1" >"$dir/edited"
	! cmp -s "$1" "$dir/edited" || fail "nothing to change in $1"
	cat "$dir/edited" >"$1"
}

# The demo changes its files, so it works on a copy.
cp -R "$here" "$dir/demo"
cd "$dir/demo"
export PATH="$bin:$PATH" HOME="$dir/home" XDG_CACHE_HOME="$dir/cache" XDG_RUNTIME_DIR="$dir"
mkdir "$HOME"

say "Starting a real Kubernetes. Only its containers are simulated."
"$bin/controlplane" start --dir "$dir/cp" --timeout 5m >"$dir/output" 2>"$dir/log" || fail "$(cat "$dir/log")"
KUBECONFIG=$(tail -n 1 "$dir/output")
export KUBECONFIG

chapter "1. Apply"
say "The tazuna.yaml lists two manifests: plain YAML and a kustomization."
run 0 'kubectl tazuna apply --yes --message "first release"'
shown 'Deployment shop/web' '8 created'
echo
say "Kubernetes has added a status to the Deployment. That isn't a difference."
run 0 'kubectl -n shop get deployment/web -o yaml | grep -A 1 ^status:'
shown 'status: availableReplicas: 2'
run 0 'kubectl tazuna diff'
shown 'No object changes'

chapter "2. The state"
say "The cluster has a record of each manifest, with a hash of each object."
run 0 'kubectl tazuna state list'
shown 'Manifest:* platform' 'Deployment.shop/web [0-9a-f]\{12\}'
echo
say "You keep the backups for longer."
edit platform/backups.yaml 'keep: 7' 'keep: 30'
run 0 'kubectl tazuna state diff'
shown 'modified' 'Backup.shop/orders'
sleep "$pause"
run 0 'kubectl tazuna state sync --yes'
shown '7 → 30' '1 updated'

chapter "3. A risky change"
say "You change a password, and mistype the selector of the Service."
edit shop/login.yaml 'correct-horse' 'battery-staple'
edit shop/web.yaml '^    app: web$' '    app: wbe'
run 1 'kubectl tazuna diff'
shown 'password' 'Service shop/web loses all 2 ready Pods'
sleep "$pause"
echo
say "A pipeline doesn't read the diff, so the warning stops it."
run 3 'kubectl tazuna apply --yes --summary'
shown 'add --fail-on=-endpoints' 'nothing was written'
say "That flag would accept the outage. You undo both edits instead."
cp "$here"/shop/*.yaml shop

chapter "4. A hand edit"
run 0 'kubectl -n shop scale deployment/web --replicas=5'
run 0 'kubectl -n shop set env deployment/web DEBUG=1'
await_web '1.4.2 5 5 5'
run 1 'kubectl tazuna diff'
shown '5 → 2 .*drift.*scale' 'DEBUG' 'will stop on drift'
sleep "$pause"
say "That could be a hotfix, so a pipeline would stop. You discard it on purpose."
run 0 'kubectl tazuna apply --yes --fail-on=-drift --remove-added --message "undo a hand edit"'
await_web '1.4.2 2 2 2'

chapter "5. A bad release"
say "Version 1.5.0 crashes. Two annotations simulate that."
edit shop/web.yaml 'web:1.4.2' 'web:1.5.0'
cat >>shop/kustomization.yaml <<'EOF'
patches:
  - target: {kind: Deployment}
    patch: |
      - op: add
        path: /spec/template/metadata/annotations
        value:
          standin.tazuna.dev/fail: "2"
          standin.tazuna.dev/log: "panic: no such table: carts"
EOF
run 1 'kubectl tazuna apply --yes --fail-fast --timeout 3m --message "release 1.5.0"'
shown 'crashing' 'rollback shop'

chapter "6. History"
say "A colleague has no files. The cluster knows what is broken, and who applied it."
cd "$HOME"
run 0 'kubectl tazuna status'
shown '3/4' 'Deployment shop/web'
run 0 'kubectl tazuna history shop'
shown 'failed.*release 1.5.0' 'done.*first release'

chapter "7. Rollback"
run 0 'kubectl tazuna rollback shop --yes'
shown 'revision 2' '1 updated'
await_web '1.4.2 2 2 2'

chapter "8. A package"
say "A package is an application that a controller installs and keeps running."
run 0 'kubectl tazuna packages init blog'
cp "$here/hooks/peers" blog/hooks
say "Its hook collects the addresses of the Services with the label blog/peer."
prompt "kubectl tazuna packages controller &"
nohup kubectl tazuna packages controller >"$dir/controller.log" 2>&1 &
controller=$!
cat >blog.yaml <<EOF
apiVersion: deckhouse.io/v1alpha1
kind: PackageRepository
metadata: {name: local}
spec: {registry: {repo: "$HOME/blog"}}
---
apiVersion: deckhouse.io/v1alpha1
kind: Application
metadata: {name: news, namespace: shop}
spec: {packageRepositoryName: local, packageName: blog, packageVersion: dev}
EOF
await '^No resources' kubectl get applications,packagerepositories -A
echo
say "blog.yaml asks for the instance news of that package."
run 0 'kubectl apply -f blog.yaml'
await '^Ready$' kubectl -n shop get application/news -o 'jsonpath={.status.summary.state}'
run 0 'kubectl tazuna packages list -n shop'
shown 'news blog'
run 0 'kubectl -n shop get deployments'
shown 'd8a-news-server'

chapter "9. An investigation"
say "A colleague adds a peer, but the blog doesn't get its address."
run 0 'kubectl -n shop label service/web blog/peer=true'
await 'exit code 1' kubectl tazuna packages queue shop.news
run 0 'kubectl tazuna packages queue shop.news'
shown 'retry' 'a peer has no port named http'
echo
say "The hook fails, and waits for a retry. Which peer does it mean?"
run 0 'kubectl tazuna packages snapshots shop.news'
shown 'Service shop/web "web:null"'
sleep "$pause"
echo
say "You name the port of that Service."
run 0 "kubectl -n shop patch service/web -p 'spec: {ports: [{port: 80, name: http}]}'"
await 'web:80' kubectl tazuna packages snapshots shop.news
run 0 'kubectl tazuna packages retry shop.news'
await '^web:80$' kubectl -n shop get configmap/d8a-news-config -o 'jsonpath={.data.peers}'
await 'Nothing: the application is ready' kubectl tazuna packages explain shop.news
run 0 'kubectl tazuna packages dump shop.news'
shown 'HooksProcessed True' 'web:80'
sleep "$pause"
run 0 'kubectl tazuna packages render shop.news | grep -A 5 templates/config.yaml'
shown 'peers: "*web:80' 'kind: ConfigMap'
sleep "$pause"
echo
say "The controller has recorded the failed run. Repeat it on your machine, command by command."
run 1 "kubectl tazuna packages hooks replay shop.news --bundle blog --debug='sh -x' </dev/null"
shown 'peers=.*web:null' 'a peer has no port named http'

chapter "Done. To try it on your own cluster, read docs/quick-start.md."
if [ "${KEEP:-}" != 1 ]; then
	say "To look around in this one, run: make demo KEEP=1"
	kill -INT "$controller"
	wait "$controller" || fail "the controller ended with an error: $(tail -n 3 "$dir/controller.log")"
	controller=
	exit
fi

# Without the bad release, the user can apply the files.
cp "$here"/shop/*.yaml "$dir/demo/shop"
: >"$dir/running"
nohup sh "$here/keep.sh" "$bin" "$dir" "$controller" 3600 >/dev/null 2>&1 &
trap - EXIT
cat <<EOF

The cluster and the controller run for another hour. To use them, open a new terminal:

  export KUBECONFIG='$KUBECONFIG'
  export PATH='$bin':"\$PATH" XDG_RUNTIME_DIR='$dir'
  cd '$dir/demo'
  kubectl tazuna status
  kubectl tazuna packages dump shop.news

To stop them earlier and remove their files:

  rm '$dir/running'
EOF
