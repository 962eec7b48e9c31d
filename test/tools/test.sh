#!/bin/sh
# Runs stages of the tests, and ends with the slowest tests, the skipped ones and the counts:
#
#	[KUBERNETES=VERSION] sh test/tools/test.sh STAGE...
#
# The stages are the functions below whose names start with stage_. Later stages run even if one
# fails. bin/kubectl-tazuna must be built. bin/test-events.json keeps the complete output of the tests.
set -eu

cd "$(dirname "$0")/../.."
root=$(pwd)
events=$root/bin/test-events.json
oldest=1.29 newest=1.38 chosen=${KUBERNETES:-any}

# Fewer garbage collections save a fifth of the CPU time of the compiler, the servers and the scripts.
export GOGC="${GOGC:-400}"

# Most workloads of the tests have no readiness probe, and each run would watch them for ten seconds.
export TAZUNA_TEST_LIMITS=watch=0s

dir=$(mktemp -d "${TMPDIR:-/tmp}/tazuna-test.XXXXXX")
trap 'rm -rf "$dir"' EXIT
trap 'exit 130' HUP INT TERM

. test/tools/prepare.sh

# start_cluster VERSION starts a control plane that ends with the stage.
start_cluster() {
	prepare "$1"
	export PATH="$bin:$PATH" TAZUNA_TEST_BIN="$bin" TAZUNA_TEST_CONTROLPLANE="$dir/$stage"
	trap 'controlplane stop --kill --dir "$TAZUNA_TEST_CONTROLPLANE"' EXIT
	trap 'exit 130' HUP INT TERM
	TAZUNA_TEST_KUBECONFIG=$(controlplane start --dir "$TAZUNA_TEST_CONTROLPLANE" --timeout 5m)
	export TAZUNA_TEST_KUBECONFIG
}

# go_test ARG... runs go test. Tests mostly wait for the cluster, so more of them run than there are
# cores. `make lint` runs vet.
go_test() {
	go test -json -vet=off -ldflags '-s -w' -timeout 50m -p 4 -parallel 6 "$@" |
		tee -a "$events" | "$dir/summary"
}

# use_samples makes the exhaustive tests run a seeded sample of their cases. The stage long runs all cases.
use_samples() {
	export TAZUNA_TEST_SAMPLE="${TAZUNA_TEST_SAMPLE:-1}"
}

# match_names FILE prints a regular expression for the names in a file with comments.
match_names() {
	echo "^($(sed '/^#/d' "$1" | xargs | tr ' ' '|'))\$"
}

# main: all unit and integration tests, and the main scripts.
stage_main() {
	use_samples
	start_cluster "$chosen"
	code=0
	go_test -short ./test/e2e ./... || code=1 # the scripts start first, and wait while others compile
	# Packages without tests are left out, since some of them import all of Kubernetes.
	cd test/controlplane
	# shellcheck disable=SC2046 # each word is a package
	go_test -short $(find . -name '*_test.go' -exec dirname {} \; | sort -u) || code=1
	return "$code"
}

# rest: the scripts and documents that main leaves out, and the HTML view.
stage_rest() {
	use_samples
	start_cluster "$chosen"
	in_main="^TestScripts\$/$(match_names test/e2e/testdata/main-scripts.txt)|^TestDocuments\$/^README"
	go_test -skip "$in_main|$(match_names test/tools/long-tests.txt)" ./test/e2e ./printers/review
}

# stress: the short chaos tests and the tests of growth.
stage_stress() {
	start_cluster "$chosen"
	go_test -skip "$(match_names test/tools/long-tests.txt)" ./test/chaos ./test/growth
}

# promises: the tests of masking, deletions and rollbacks from long-tests.txt, with a fixed seed. Each
# test of masking runs one round, and each model 50 steps.
stage_promises() {
	start_cluster "$chosen"
	export TAZUNA_TEST_SEED="${TAZUNA_TEST_SEED:-1}" TAZUNA_TEST_MASKING=0s TAZUNA_TEST_STEPS=50
	list=test/tools/promise-tests.txt
	go_test -count=1 -run "$(match_names "$list")" ./test/e2e ./test/chaos
	sed '/^#/d' "$list" | while read -r name; do
		grep -q "\"Action\":\"pass\".*\"Test\":\"$name\"" "$events" || {
			echo "test.sh: $name was skipped or not found" >&2
			exit 1
		}
	done
}

# script: the scripts in the folder $SCRIPT, or else those that match it as a regular expression.
stage_script() {
	names="^(${SCRIPT:?use SCRIPT=NAME or SCRIPT=FOLDER})\$"
	folder=test/e2e/testdata/script/$(basename "$SCRIPT")
	if [ -d "$folder" ]; then
		find "$folder" -name '*.txtar' -exec basename {} .txtar \; >"$dir/scripts"
		names=$(match_names "$dir/scripts")
	fi
	start_cluster "$chosen"
	go_test -run "^TestScripts\$/$names" ./test/e2e
	grep -q '"Test":"TestScripts/' "$events" || {
		echo "test.sh: no script or folder in test/e2e/testdata/script is named $SCRIPT" >&2
		return 1
	}
}

# capture: saves the objects that $PROGRAM stores in test/testdata/formats.
stage_capture() {
	export TAZUNA_TEST_CAPTURE="${PROGRAM:?use PROGRAM=/tmp/tazuna-COMMIT}"
	start_cluster "$chosen"
	go_test -count=1 -run '^TestCaptureStoredFormat$' ./test/e2e
}

# find_scripts PATTERN prints the names of the scripts that match.
find_scripts() {
	grep -rlE -e "$1" test/e2e/testdata/script | sed 's|.*/||; s|\.txtar$||'
}

# test_version VERSION runs the main scripts, and those that have a condition on the servers.
test_version() {
	use_samples
	start_cluster "$1"
	find_scripts '\[!?(kubernetes:|ready-made)' | cat test/e2e/testdata/main-scripts.txt - >"$dir/scripts"
	go_test -run "^TestScripts\$/$(match_names "$dir/scripts")" ./test/e2e
}

# oldest and newest: those scripts on the oldest and the newest supported Kubernetes.
stage_oldest() { test_version "$oldest"; }
stage_newest() { test_version "$newest"; }

# long: the tests in long-tests.txt, and all cases of the tests and scripts that other stages only sample. Some
# need the newest Kubernetes.
stage_long() {
	unset TAZUNA_TEST_SAMPLE
	start_cluster "$newest"
	find_scripts '\$\(sample ' >"$dir/scripts"
	grep -rl --include='*_test.go' 'fixture\.Sample(' test/e2e plugin >"$dir/sampled"
	xargs awk -F '[ (]' '/^func / { name = $2 } /fixture\.Sample\(/ && name ~ /^Test/ { print name }' <"$dir/sampled" |
		cat test/tools/long-tests.txt - >"$dir/tests"
	# shellcheck disable=SC2046 # each word is a package
	go_test -run "$(match_names "$dir/tests")|^TestScripts\$/$(match_names "$dir/scripts")" \
		./test/chaos $(sed 's|^|./|; s|/[^/]*$||' "$dir/sampled" | sort -u)
}

# controlplane: the tests of the compiled control plane itself.
stage_controlplane() {
	cd test/controlplane
	go_test -count=1 . # Go's cache doesn't see the sources of the program
}

# race: the tests of packages with goroutines or locks, or of $PACKAGES, with the race detector and a control plane.
stage_race() {
	use_samples
	compiler=$(go env CC)
	command -v "${compiler%% *}" >/dev/null 2>&1 || {
		echo "test.sh: the race detector needs a C compiler, and $compiler is missing" >&2
		return 1
	}
	start_cluster "$chosen"
	packages=${PACKAGES:-$(find_packages '^[[:space:]]*go [a-zA-Z]|\.Go\(|AfterFunc|cluster\.(Together|ForEach|TryEach|ReadAhead|Start|MapBounded|RunUntilError)|"sync(/atomic)?"')}
	# shellcheck disable=SC2086 # each word is a package
	CGO_ENABLED=1 go_test -race -skip "$(match_names test/tools/bulk-tests.txt)" $packages
}

# find_packages PATTERN prints the packages with a Go file that matches.
find_packages() {
	grep -rlE --include='*.go' -e "$1" ./plugin ./printers | sed 's|/[^/]*$||' | grep -v /testdata/ | sort -u
}

# cover: the unit and integration tests and the scripts, with an instrumented plugin. On the newest
# Kubernetes it runs all scripts, and otherwise the main ones.
stage_cover() {
	start_cluster "$chosen"
	out=$root/bin/cover measured=./cmd/...,./plugin/...,./printers/... short=-short code=0
	[ "$chosen" != "$newest" ] || short=
	rm -rf "$out"
	mkdir -p "$out/bin" "$dir/counters"
	find "$bin/" -maxdepth 1 ! -type d ! -name kubectl-tazuna -exec ln -s {} "$out/bin" \;
	go build -coverpkg "$measured" -ldflags "$LDFLAGS" -o "$out/bin" ./cmd/kubectl-tazuna
	go_test -short -coverpkg "$measured" ./plugin/... ./printers/... -args -test.gocoverdir="$dir/counters" >"$dir/unit" || {
		grep -v '^ok' "$dir/unit"
		code=1
	}
	export GOCOVERDIR="$dir/counters" TAZUNA_TEST_BIN="$out/bin" PATH="$out/bin:${PATH#"$bin":}"
	go_test $short -run '^TestScripts$' ./test/e2e || code=1
	unset GOCOVERDIR
	go tool covdata percent -i "$dir/counters"
	go tool covdata textfmt -i "$dir/counters" -o "$out/profile.out"
	go tool cover -html "$out/profile.out" -o "$out/index.html"
	go tool cover -func "$out/profile.out" | awk 'END { print "coverage: " $NF " of statements, see bin/cover/index.html" }'
	return "$code"
}

# windows: a few main commands of the program for Windows, if wine is installed.
stage_windows() {
	command -v wine >/dev/null || { echo "skipped: wine isn't installed" && return; }
	GOOS=windows GOARCH=amd64 go build -ldflags '-s -w' -o bin/kubectl-tazuna.exe ./cmd/kubectl-tazuna
	start_cluster "$chosen"
	sh test/tools/wine.sh "$root/bin/kubectl-tazuna.exe" "$TAZUNA_TEST_KUBECONFIG" "$dir/wine"
}

# demos: the demo on the oldest and on the newest Kubernetes.
stage_demos() {
	code=0
	prepare "$oldest"
	run_demo "$oldest" "$bin" &
	first=$!
	prepare "$newest"
	run_demo "$newest" "$bin" || code=1
	wait "$first" || code=1
	return "$code"
}

# run_demo VERSION BIN prints the output of the demo only if it fails.
run_demo() {
	sh demo/demo.sh "$2" >"$dir/demo-$1" 2>&1 || { cat "$dir/demo-$1" && return 1; }
	echo "ok  	demo on Kubernetes $1"
}

go build -o "$dir/summary" ./test/tools/summary
: >"$events"
failed=
for stage in "$@"; do
	echo "== $stage"
	started=$(date +%s)
	# Inside `if` or before `||`, the subshell would ignore set -e.
	set +e
	(set -e && "stage_$stage")
	code=$?
	set -e
	[ "$code" -eq 0 ] || failed="$failed $stage"
	echo "== $stage: $(($(date +%s) - started)) s"
done
"$dir/summary" -total <"$events" 2>/dev/null || true # the stages have reported their failures
[ -z "$failed" ] || {
	echo "test.sh: failed stages:$failed" >&2
	exit 1
}
