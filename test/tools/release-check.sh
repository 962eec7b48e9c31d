#!/bin/sh
# Builds a release of the last commit without publishing anything:
#
#	[OSES="linux darwin windows"] [ARCHES="amd64 arm64"] sh test/tools/release-check.sh TOOLS
#
# TOOLS contains goreleaser, cyclonedx-gomod, krew and validate-krew-manifest. The script
# builds two releases in two directories and compares them byte by byte. It installs the
# first one with krew into an empty home directory. The files stay in dist/.
#
# It is faster with fewer OSES and ARCHES, since Kubernetes' client is compiled for each.
#
# test/tools/image builds and checks the image. krew's index also downloads the archives
# before it accepts a manifest, which can't be tested here.
set -eu

[ $# -eq 1 ] || { echo "usage: release-check.sh TOOLS" >&2; exit 2; }
tools=$(cd "$1" && pwd)
cd "$(dirname "$0")/../.."
here=$(pwd)
PATH=$tools:$PATH
export PATH
# The configuration must not depend on the environment.
unset GOFLAGS
oses=${OSES:-linux darwin windows} arches=${ARCHES:-amd64 arm64}
platforms=0
for os in $oses; do for arch in $arches; do platforms=$((platforms + 1)); done; done
work=$(mktemp -d "${TMPDIR:-/tmp}/tazuna-release.XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM

fail() {
	echo "release-check: $*" >&2
	exit 1
}

# release DIR builds a release of the last commit in DIR.
release() {
	git -c advice.detachedHead=false clone --quiet --no-hardlinks "$here" "$1"
	sed -e "s/goos: \[.*/goos: [$(echo "$oses" | sed 's/ /, /g')]/" \
		-e "s/goarch: \[.*/goarch: [$(echo "$arches" | sed 's/ /, /g')]/" .goreleaser.yaml >"$work/goreleaser.yaml"
	(cd "$1" && goreleaser release --config "$work/goreleaser.yaml" --snapshot --clean --skip=before,ko --parallelism "${PARALLELISM:-2}" --timeout 3h)
}

# published DIR prints the published files in DIR/dist with their hashes.
published() {
	(cd "$1/dist" && find . -name '*.tar.gz' -o -name '*.zip' -o -name '*.cdx.json' -o -name checksums.txt -o -path ./krew/tazuna.yaml) |
		sort | while read -r file; do
		echo "$(sum "$1/dist/$file")  $file"
	done
}

sum() {
	if command -v sha256sum >/dev/null 2>&1; then sha256sum <"$1"; else shasum -a 256 <"$1"; fi | cut -d ' ' -f 1
}

# contents ARCHIVE prints the names of the files in an archive.
contents() {
	case $1 in
	*.zip) unzip -Z1 "$1" ;;
	*) tar -tzf "$1" ;;
	esac | sort | tr '\n' ' '
}

echo "== goreleaser check"
goreleaser check

echo "== two releases"
release "$work/one"
release "$work/another-place/two"
published "$work/one" >"$work/one.txt"
published "$work/another-place/two" >"$work/two.txt"
cat "$work/one.txt"
diff "$work/one.txt" "$work/two.txt" || fail "two releases of one commit differ"
[ "$(wc -l <"$work/one.txt")" -eq $((2 * platforms + 2)) ] ||
	fail "wanted an archive and a list of contents for each of $platforms platforms, checksums.txt and krew/tazuna.yaml, found the files above"

echo "== archives"
rm -rf dist
cp -R "$work/one/dist" dist
for archive in dist/*.tar.gz dist/*.zip; do
	[ -e "$archive" ] || continue # there is no archive of this type
	case $archive in *windows*) program=kubectl-tazuna.exe ;; *) program=kubectl-tazuna ;; esac
	[ "$(contents "$archive")" = "LICENSE README.md $program " ] || fail "$archive holds $(contents "$archive")"
	grep -q "^$(sum "$archive")  $(basename "$archive")\$" dist/checksums.txt || fail "checksums.txt has another checksum of $archive"
done

echo "== krew: both manifests are valid"
# The index requires a file with the name of the plugin.
mkdir "$work/template"
cp krew-manifest.yaml "$work/template/tazuna.yaml"
for manifest in dist/krew/tazuna.yaml "$work/template/tazuna.yaml"; do
	validate-krew-manifest -skip-install -manifest "$manifest"
done

echo "== krew: install into an empty home directory"
# Use the kubectl of the tests if it is built, but not the plugin in the same directory.
mkdir "$work/path"
[ ! -x bin/kubectl ] || ln -s "$here/bin/kubectl" "$work/path/kubectl"
PATH=$work/path:$PATH sh test/tools/krew-install.sh dist "$work/home"
echo "release-check: the archives are ok; dist/ holds the release"
