package bundle

import (
	"io/fs"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// topNames returns the known files and directories at the top of a package.
func topNames() []string {
	return []string{
		DefinitionFile, DigestsFile, ChangelogFile, VersionFile, chartFile, TemplatesDir, crdsDir,
		"charts", "hooks", "openapi", "docs", "images", "values.yaml", "oss.yaml", "examples",
	}
}

// schemaNames returns the known files in openapi/.
func schemaNames() []string {
	return []string{"settings.yaml", "values.yaml", "config-values.yaml", "conversions"}
}

// checkFileNames warns about files whose names look like misspelt known names.
func (r *bundleReader) checkFileNames() error {
	top, err := r.entries(".")
	if err != nil {
		return err
	}
	r.warnAboutTypos("", top, topNames())
	schemas, err := r.entries("openapi")
	if err != nil {
		return err
	}
	r.warnAboutTypos("openapi/", schemas, schemaNames())
	return nil
}

func (r *bundleReader) warnAboutTypos(dir string, entries []fs.DirEntry, known []string) {
	for _, e := range entries {
		name := e.Name()
		if slices.Contains(known, name) || strings.HasPrefix(name, ".") {
			continue
		}
		meant := wording.Correct(name, known)
		if meant != "" {
			r.add(Warning, dir+name, "is unused; did you mean %s?", dir+meant)
		}
	}
}
