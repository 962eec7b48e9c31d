package e2e

const (
	beforeReadme = `cp -R "$SOURCES/demo" .
mkdir -p .kube overlays/prod
kubectl config rename-context "$(kubectl config current-context)" prod
cp "$KUBECONFIG" .kube/config
echo 'resources: [settings.yaml]' >overlays/prod/kustomization.yaml
` + oneObject + "overlays/prod/settings.yaml\n"

	secondRelease = `echo 'commonAnnotations: {version: next}' >>overlays/prod/kustomization.yaml
kubectl tazuna apply web -k overlays/prod -n $NAMESPACE --yes
`

	// revertRelease checks the rollback, and then reverts the files too, as a user does before the next sync.
	revertRelease = `test fast = "$(kubectl get configmap settings -n "$NAMESPACE" -o 'jsonpath={.data.mode}{.metadata.annotations.version}')"
echo 'resources: [settings.yaml]' >overlays/prod/kustomization.yaml
`

	// startDev leaves packages dev running. The time limit ends it if the test fails before stopDev.
	startDev = `time-limit 5m sh -c 'echo $$ >dev.pid; exec kubectl-tazuna packages dev blog -n sandbox --instance my-blog' >dev.log 2>&1 &
for try in $(seq 600); do grep -q 'revision 1 is applied' dev.log && exit 0; sleep 0.2; done
cat dev.log
exit 1`

	stopDev = `kill "$(cat dev.pid)"
for try in $(seq 600); do kill -0 "$(cat dev.pid)" 2>/dev/null || break; sleep 0.2; done
deployments=$(kubectl get deployments -n sandbox -o name)
same '' "$deployments"
same fast "$(kubectl get configmap settings -n "$NAMESPACE" -o 'jsonpath={.data.mode}{.metadata.annotations.version}')"
`
)

// startReaders returns the first pages of the manual.
func startReaders() map[string]reader {
	return map[string]reader{
		"docs/quick-start.md": {
			env:     []string{"TAZUNA_VIEW=changes", "COLUMNS=100"},
			prepare: `kubectl config rename-context "$(kubectl config current-context)" kind-kind`,
			// The page says that a script can't apply the wrong selector.
			fill: []string{"kubectl tazuna apply --fail-on=-endpoints", "kubectl tazuna apply --yes" + exitsWithThree + "; kubectl tazuna apply --yes --fail-on=-endpoints"},
		},
		"README.md": {
			prepare: beforeReadme + webChart,
			fill: []string{
				"oci://registry.example.com/cache", "./chart --dry-run",
				"kubectl tazuna history", secondRelease + "kubectl tazuna history",
				"kubectl tazuna state list", revertRelease + "kubectl tazuna state list",
				"-n shop", "-n $NAMESPACE",
				"kubectl tazuna packages dev blog -n sandbox --instance my-blog", startDev,
			},
			skip: map[string]string{
				"make ":        "CI runs the make targets",
				"export PATH":  "the tests have the program on their PATH",
				"kubectl krew": "make release-check installs with krew",
			},
			later: stopDev,
		},
		"docs/install.md": {
			skip: map[string]string{
				"make ":        "the binary under test is already built",
				"install bin/": "writes outside the sandbox",
				"kubectl tazuna completion kubectl --install": "see completion.txtar and release-check",
			},
		},
	}
}
