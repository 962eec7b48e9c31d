package bundle

import (
	"io/fs"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

const (
	moduleFile = "module.yaml"
	moduleText = "this is a Deckhouse module, and no application package: only Deckhouse installs modules"
)

// IsModule reports whether the files are those of a Deckhouse module. Nothing else is read from a module.
func (b *Bundle) IsModule() bool { return b.Definition.Type == TypeModule }

// FindModuleFile returns the file that shows a directory without package.yaml to be a module, or "".
func FindModuleFile(fsys fs.FS) string {
	exists := func(name string) bool {
		_, err := fs.Lstat(fsys, name)
		return err == nil
	}
	switch {
	case exists(DefinitionFile):
		return ""
	case exists(moduleFile):
		return moduleFile
	case exists(chartFile) && exists(legacySettingsFile): // older modules have no module.yaml
		return chartFile
	}
	return ""
}

// refuseModule replaces all findings, because the rules of applications don't apply to a module.
func (r *bundleReader) refuseModule(file string) {
	r.bundle.Definition.Type = TypeModule
	r.findings = []yamlio.Finding{{Severity: Error, File: file, Text: moduleText}}
}
