package e2e

// startReaders returns the first pages of the manual.
func startReaders() map[string]reader {
	return map[string]reader{
		"docs/quick-start.md": {env: []string{"TAZUNA_VIEW=changes", "COLUMNS=100"}},
		"README.md": {
			prepare: "mkdir -p overlays/prod\n" + oneObject + `overlays/prod/settings.yaml
echo 'resources: [settings.yaml]' >overlays/prod/kustomization.yaml
`,
			skip: map[string]string{"make ": "CI runs the make targets", "cp bin/": "writes outside the sandbox"},
		},
		"docs/install.md": {
			skip: map[string]string{
				"make build": "the binary under test is already built",
				"cp bin/":    "writes outside the sandbox",
				"kubectl tazuna completion kubectl --install": "see completion.txtar and release-check",
			},
		},
	}
}
