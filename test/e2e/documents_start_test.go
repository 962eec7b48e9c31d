package e2e

// startReaders returns the first pages of the manual.
func startReaders() map[string]reader {
	return map[string]reader{
		"docs/quick-start.md": {env: []string{"TAZUNA_VIEW=changes", "COLUMNS=100"}},
		"README.md": {
			prepare: "mkdir -p overlays/prod\n" + oneObject + `overlays/prod/settings.yaml
echo 'resources: [settings.yaml]' >overlays/prod/kustomization.yaml
` + webChart,
			fill: []string{"oci://registry.example.com/cache", "./chart --dry-run"},
			skip: map[string]string{"make ": "CI runs the make targets", "kubectl krew": "needs krew"},
		},
		"docs/install.md": {
			skip: map[string]string{
				"kubectl krew": "needs krew",
				"make ":        "the binary under test is already built",
				"install bin/": "writes outside the sandbox",
				"kubectl tazuna completion kubectl --install": "see completion.txtar and release-check",
			},
		},
	}
}
