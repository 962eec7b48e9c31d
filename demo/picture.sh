#!/bin/sh
# Draws every screen of the plugin from real runs on a terminal, at 80 and 120 columns:
#
#	make picture
#
# bin/screens/index.html shows the two widths side by side. The pictures of the manual are copied to
# docs/images. The script fails if a line is wider than the terminal, except for a URL.
set -eu

here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/.." && pwd)
screens=$root/bin/screens
dir=$(mktemp -d "${TMPDIR:-/tmp}/tazuna-picture.XXXXXX")

stop_cluster() {
	[ -z "${controller:-}" ] || { kill "$controller" && wait "$controller"; } 2>/dev/null || true
	controller=
	"$root/bin/controlplane" stop --dir "$dir/cp" >/dev/null 2>&1 || true
}
finish() {
	status=$?
	trap - EXIT
	stop_cluster
	rm -rf "$dir"
	[ "$status" -eq 0 ] || echo "picture: FAILED" >&2
	exit "$status"
}
trap finish EXIT
trap 'exit 130' HUP INT TERM

fail() {
	echo "picture: $*" >&2
	exit 1
}

# quiet COMMAND ARG...: only shows the output if the command fails.
quiet() {
	"$@" >"$dir/output" 2>&1 || fail "$*: $(cat "$dir/output")"
}

# await PATTERN COMMAND ARG...: repeats a command until its output matches.
await() {
	pattern=$1 tries=0
	shift
	until "$@" >"$dir/output" 2>&1 && grep -q -- "$pattern" "$dir/output"; do
		tries=$((tries + 1))
		[ "$tries" -lt 240 ] || fail "$*: not in the output: $pattern"
		sleep 0.5
	done
}

# edit FILE FROM TO
edit() {
	sed "s/$2/$3/" "$1" >"$dir/edited"
	! cmp -s "$1" "$dir/edited" || fail "nothing to change in $1"
	cat "$dir/edited" >"$1"
}

commit() {
	quiet git add .
	quiet git -c user.name=demo -c user.email=demo@example.com commit -m "$1"
}

# draw NAME [FLAG...] -- COMMAND ARG...: see test/tools/picture for the flags. A line that is too wide
# only fails the script at its end, so that one run shows all of them.
draw() {
	name=$1 code=0
	shift
	"$dir/picture" -columns "$columns" -out "$screens/$name-$columns" "$@" || code=$?
	case $code in
	0) ;;
	3) too_wide="$too_wide $name-$columns" ;;
	*) exit 1 ;;
	esac
	[ "$columns" != 80 ] || names="$names $name"
}

draw_help() {
	draw help -- kubectl tazuna --help
	draw apply-help -- kubectl tazuna apply --help
	draw usage-error -code 1 -- kubectl tazuna apply --prun
}

draw_first_apply() {
	draw plan-manifests -code 1 -- kubectl tazuna diff
	draw apply -during '\[y/N\]' -type 'y\n' -- kubectl tazuna apply
	draw apply-unchanged -- kubectl tazuna apply
	draw status-ready -- kubectl tazuna status
	draw state-list -- kubectl tazuna state list
}

draw_drift() {
	edit shop/web.yaml 'web:1.4.2' 'web:1.5.0'
	edit shop/web.yaml '^    app: web$' '    app: wbe'
	edit shop/login.yaml 'correct-horse' 'battery-staple'
	edit platform/backups.yaml 'keep: 7' 'keep: 14'
	quiet kubectl -n shop scale deployment/web --replicas=5
	quiet kubectl -n shop rollout status deployment/web
	# The text view is for logs and never breaks a line, so this one has no long path of an added field.
	draw diff-text -code 1 -- kubectl tazuna diff --view=text --kind=deployment
	quiet kubectl -n shop set env deployment/web DEBUG=1
	quiet kubectl -n shop rollout status deployment/web
	draw diff -code 1 -- kubectl tazuna diff
	draw state-drift -- kubectl tazuna state drift
	edit shop/web.yaml 'app: wbe' 'app: web'
	commit "Release 1.5.0"
	draw apply-update -- kubectl tazuna apply --yes --fail-on=-drift --remove-added --message=release-1.5.0
}

draw_bad_release() {
	edit shop/web.yaml 'web:1.5.0' 'web:1.6.0'
	cp gallery/crash.yaml shop
	echo 'patches: [{path: crash.yaml}]' >>shop/kustomization.yaml
	commit "Release 1.6.0"
	draw apply-failed -code 1 -during 'CrashLoopBackOff' -- kubectl tazuna apply --yes --summary --fail-fast
	quiet kubectl -n shop patch backup/orders --type=merge -p '{"spec":{"keep":3}}'
	draw status -- kubectl tazuna status
	draw status-all -- kubectl tazuna status --all
	draw status-tree -- kubectl tazuna status --tree shop
	draw status-object -- kubectl tazuna status deploy/web
	draw status-follow -rows 20 -during 'q quits' -type q -- kubectl tazuna status --follow
	draw logs -- kubectl tazuna logs shop
	draw history -- kubectl tazuna history
	draw revision -- kubectl tazuna history shop --revision 3
	draw rollback -during '\[y/N\]' -type 'y\n' -- kubectl tazuna rollback shop
}

draw_adoption() {
	cd gallery
	quiet kubectl config set-context --current --namespace=shop
	quiet kubectl apply -f old.yaml
	draw adoption -during '\[y/N\]' -type 'y\n' -- kubectl tazuna apply store -f old.yaml
	quiet kubectl scale deployment/checkout --replicas=4
	quiet kubectl patch configmap/limits --field-manager=tuner -p '{"data":{"burst":"50"}}'
	quiet kubectl rollout status deployment/checkout
	draw upgrade -code 1 -- kubectl tazuna diff store -f new.yaml --prune --recreate
	draw apply-refused -code 3 -- kubectl tazuna apply store --yes -f new.yaml
	draw destroy -- env TAZUNA_DESTROY_EXECUTABLE=true kubectl tazuna destroy store --yes
	cd ..
}

# The picture of the README: a new image for several workloads, an edit in the cluster, and one mistake.
draw_release() {
	mkdir overlays
	cp -R gallery/release overlays/prod
	quiet kubectl tazuna apply web -k overlays/prod -n shop --yes
	quiet kubectl patch configmap/api -n shop -p '{"data":{"LOG_LEVEL":"debug"}}'
	edit overlays/prod/kustomization.yaml 'newTag: 1.4.2' 'newTag: 1.5.0'
	edit overlays/prod/objects.yaml 'TIMEOUT: 30s' 'TIMEOUT: 10s'
	edit overlays/prod/objects.yaml '{password:' '{token:'
	draw release -code 1 -- kubectl tazuna diff web -k overlays/prod -n shop
}

# The release above in three environments, of which staging is one version ahead.
draw_fleet() {
	mkdir fleet
	cd fleet
	printf 'apiVersion: tazuna.pepabo.com/v1\nkind: Tazuna\nspec:\n  manifests: [{name: fleet, type: kustomize, path: "{{ .Environment }}"}]\n  environments:\n' >tazuna.yaml
	for environment in staging prod-eu prod-us; do
		cp -R ../gallery/release "$environment"
		echo "    $environment: {namespace: $environment}" >>tazuna.yaml
		quiet kubectl create namespace "$environment"
	done
	edit staging/kustomization.yaml 'newTag: 1.4.2' 'newTag: 1.5.0'
	quiet kubectl tazuna apply --environments all --yes
	draw status-fleet -- kubectl tazuna status --environments all
	cd ..
}

draw_packages() {
	cp -R "$root/test/testdata/packages/web" web
	draw packages-lint -- kubectl tazuna packages lint web
	quiet kubectl tazuna packages build web -t oci:store:v1.0.0
	printf '{{ fail "this version is broken" }}\n' >web/templates/broken.yaml
	quiet kubectl tazuna packages build web -t oci:store:v2.0.0
	kubectl tazuna packages controller --socket ctl/socket --packages-dir bundles >"$dir/controller.log" 2>&1 &
	controller=$!
	cat >applications.yaml <<-YAML
		apiVersion: deckhouse.io/v1alpha1
		kind: PackageRepository
		metadata: {name: store}
		spec: {registry: {repo: "oci:$PWD/store"}}
		---
		apiVersion: deckhouse.io/v1alpha1
		kind: Application
		metadata: {name: orders, namespace: shop}
		spec: {packageName: web, packageVersion: v1.0.0, packageRepositoryName: store}
	YAML
	await orders kubectl apply -f applications.yaml
	await '^Ready' kubectl get application/orders -o 'jsonpath={.status.summary.state}'
	draw packages-status -- kubectl tazuna packages status shop.orders --socket ctl/socket
	quiet kubectl patch application/orders --type=merge -p '{"spec":{"packageVersion":"v2.0.0"}}'
	await 'is broken' kubectl get application/orders -o 'jsonpath={.status.summary.message}'
	draw packages-list -- kubectl tazuna packages list --socket ctl/socket
	draw packages-explain -- kubectl tazuna packages explain shop.orders --socket ctl/socket
}

draw_dev() {
	mkdir author
	cd author
	quiet kubectl create namespace sandbox
	quiet kubectl tazuna packages init shop
	cat >shop/hooks/backup <<-'HOOK'
		#!/bin/sh -u
		[ "$*" != "hook list" ] || exec echo "Found 1 items"
		[ "$*" != "hook config" ] || exec echo '{"version": "v1", "hooks": [
		  {"configVersion": "v1", "metadata": {"name": "copy"}, "beforeHelm": 20}]}'
		echo "copying to $BUCKET"
	HOOK
	chmod +x shop/hooks/backup
	draw packages-dev -during '(?s)retry in.*q quit' -type q -- kubectl tazuna packages dev shop -n sandbox
	rm shop/hooks/backup
	draw_dev_changes
	cd ..
}

# The mistakes are in one file, so that they are one save.
draw_dev_changes() {
	cat >>shop/templates/server.yaml <<-'YAML'
		{{- if eq .Values.greeting "hello" }}
		---
		apiVersion: v1
		kind: PersistentVolumeClaim
		metadata:
		  name: {{ include "name" (list . "data") }}
		spec: {storageClassName: standin, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
		{{- end }}
	YAML
	sed 's/^    {{- include "labels" . | nindent 4 }}/    app.kubernetes.io\/name: shop/' shop/templates/server.yaml >good.yaml
	sed 's/"hello"/"Hello"/; s/name: shop$/name: shpo/; s/8080/8008/' good.yaml >mistakes.yaml
	cp good.yaml shop/templates/server.yaml
	{
		await 'sandbox.test  *Ready' kubectl tazuna packages explain sandbox.test
		cp mistakes.yaml shop/templates/server.yaml
	} &
	editor=$!
	draw packages-dev-changes -rows 24 -during '(?s)is ready.*Deckhouse.*updated.*q quit' -type q -- kubectl tazuna packages dev shop -n sandbox
	wait "$editor"
}

write_index() {
	echo '<!doctype html><meta charset="utf-8"><title>Screens</title>'
	echo '<style>body{font-family:sans-serif}div{display:flex;gap:1em;align-items:start}</style>'
	for name in $names; do
		for frame in -during ''; do
			[ -e "$screens/$name-80$frame.svg" ] || continue
			echo "<h2 id=\"$name$frame\">$name$frame</h2><div>"
			echo "<img src=\"$name-80$frame.svg\" alt=\"80 columns\"><img src=\"$name-120$frame.svg\" alt=\"120 columns\"></div>"
		done
	done
}

(cd "$root" && go build -o "$dir/picture" ./test/tools/picture)
rm -rf "$screens"
mkdir -p "$screens"
unset COLUMNS NO_COLOR PAGER TAZUNA_PAGER TAZUNA_VIEW
export PATH="$root/bin:$PATH" HOME="$dir/home"
names='' too_wide=''

# The commands change the cluster and the files, so each width gets new ones.
for columns in 80 120; do
	echo "Drawing at $columns columns"
	cd "$dir"
	rm -rf cp demo home
	mkdir home
	cp -R "$here" demo
	cd demo
	quiet git init
	commit "Release 1.4.2"
	quiet "$root/bin/controlplane" start --dir "$dir/cp" --timeout 5m
	KUBECONFIG=$(tail -n 1 "$dir/output")
	export KUBECONFIG
	draw_help
	draw_first_apply
	draw_drift
	draw_bad_release
	draw_adoption
	draw_dev
	draw_packages
	draw_release
	draw_fleet
	stop_cluster
done

write_index >"$screens/index.html"
echo "Open $screens/index.html"
[ -z "$too_wide" ] || fail "wider than the terminal:$too_wide"
cp "$screens/release-80.svg" "$root/docs/images/diff.svg"
cp "$screens/status-80.svg" "$root/docs/images/status.svg"
cp "$screens/status-follow-80-during.svg" "$root/docs/images/status-follow.svg"
cp "$screens/packages-dev-80-during.svg" "$root/docs/images/packages-dev.svg"
cp "$screens/packages-dev-changes-80-during.svg" "$root/docs/images/packages-dev-changes.svg"
cp "$screens/apply-failed-80.svg" "$root/docs/images/apply-failed.svg"
cp "$screens/upgrade-120.svg" "$root/docs/images/upgrade-120.svg"
