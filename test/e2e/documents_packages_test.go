package e2e

// installPackageCRDs runs the controller until its CRDs are served.
const installPackageCRDs = `dir=$(mktemp -d)
kubectl tazuna packages controller --socket "$dir/s" --packages-dir "$dir" --metrics-bind-address= >"$dir/log" 2>&1 &
controller=$!
tries=0
until kubectl wait --for=condition=Established crd/applications.deckhouse.io crd/modules.deckhouse.io crd/packagerepositories.deckhouse.io crd/packagerepositoryoperations.deckhouse.io; do
	tries=$((tries + 1))
	[ $tries -lt 120 ] || { cat "$dir/log"; exit 1; }
	sleep 0.5
done
kill -INT $controller
wait $controller
rm -rf "$dir"
`

// packageReaders returns the pages about packages whose commands need a cluster.
func packageReaders() map[string]reader {
	return map[string]reader{
		"docs/packages/run.md": {
			prepare: installPackageCRDs,
			skip: map[string]string{
				"kubectl tazuna packages controller": "runs until it is stopped: see packages-controller.txtar",
				"kubectl tazuna packages install":    "there is no image: see packages-install.txtar", "kubectl tazuna packages uninstall": "see packages-install.txtar",
			},
		},
	}
}
