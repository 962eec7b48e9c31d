package e2e

// startReaders returns the first pages and the concepts whose commands need a cluster.
func startReaders() map[string]reader {
	return map[string]reader{
		"docs/quick-start.md": {},
		"README.md": {
			prepare: `kubectl config rename-context "$(kubectl config current-context)" prod-1
mkdir -p platform overlays/prod manifests
` + oneObject + `platform/a.yaml
sed s/settings/more/ platform/a.yaml >overlays/prod/b.yaml
sed s/settings/plain/ platform/a.yaml >manifests/c.yaml
echo 'resources: [b.yaml]' >overlays/prod/kustomization.yaml
`,
			skip: map[string]string{
				"make": "make targets are tested separately", "cp bin/": "writes outside the sandbox", "kubectl tazuna completion kubectl --install": "see completion.txtar",
			},
		},
		"docs/install.md": {
			skip: map[string]string{
				"kubectl krew": "see release-check", "make build": "the binary under test is already built", "cp bin/": "writes outside the sandbox",
				"curl ": "there is no release yet", "sha256sum ": "there is no release yet", "tar ": "there is no release yet",
				"kubectl-tazuna completion bash >": "writes outside the sandbox", "kubectl tazuna completion kubectl --install": "see completion.txtar and release-check",
				"source ": "needs an interactive shell",
			},
		},
	}
}
