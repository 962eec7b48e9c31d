package bundle

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// Paths in a bundle.
const (
	DigestsFile        = "images_digests.json"
	SettingsSchemaFile = "openapi/settings.yaml"
	legacySettingsFile = "openapi/config-values.yaml"
	ValuesSchemaFile   = "openapi/values.yaml"
	ChangelogFile      = "changelog.yaml"
	TemplatesDir       = "templates"
	chartFile          = "Chart.yaml"
	crdsDir            = "crds"
)

// maxFile is the maximum size in bytes of a file that this package reads.
const maxFile = 4 << 20

// Bundle has the contents of a package.
type Bundle struct {
	// FS has the files, with package.yaml at the top.
	FS         fs.FS
	Definition Definition
	// Digests maps the names of images in camelCase to their digests (sha256:…).
	Digests map[string]string
	// SettingsSchema and ValuesSchema are the unparsed schema files. They are nil if the
	// package doesn't have them.
	SettingsSchema, ValuesSchema *File
	Conversions                  []Conversion
	Changelog                    Changelog
	// Renders reports whether the package has templates/ or Chart.yaml, and so can be rendered.
	Renders bool
	// HasFileTimes is false for a copy or an image, whose files don't show when the author saved them.
	HasFileTimes bool
}

// File is a file of a bundle with its content.
type File struct {
	// Name is the slash-separated path in the bundle.
	Name string
	Data []byte
	// Generated means that the lines of Data aren't those of the author's file.
	Generated bool
}

// Changelog is the content of changelog.yaml.
type Changelog struct {
	Features []string `json:"features"`
	Fixes    []string `json:"fixes"`
}

// Read reads a bundle. It returns mistakes in the contents as findings, and an error only if a
// file can't be read. The Bundle has everything that could be parsed. AsError converts findings
// to an error.
func Read(fsys fs.FS) (*Bundle, []yamlio.Finding, error) {
	r := &bundleReader{fsys: fsys, bundle: &Bundle{FS: fsys}}
	for _, step := range []func() error{r.definition, r.digests, r.schemas, r.conversions, r.checkChart, r.changelog, r.checkFileNames} {
		if err := step(); err != nil {
			return nil, nil, fmt.Errorf("read package: %w", err)
		}
		if r.bundle.IsModule() {
			break
		}
	}
	sortFindings(r.findings)
	return r.bundle, r.findings, nil
}

// bundleReader collects the findings of all files.
type bundleReader struct {
	fsys     fs.FS
	bundle   *Bundle
	findings []yamlio.Finding
}

func (r *bundleReader) add(s yamlio.Severity, file, format string, args ...any) {
	r.findings = append(r.findings, yamlio.Finding{Severity: s, File: file, Text: fmt.Sprintf(format, args...)})
}

// file reads a file. It returns nil if the file doesn't exist. It also returns nil, and adds a
// finding, if the file is too large, isn't a regular file, or is a link out of the package.
func (r *bundleReader) file(name string) (*File, error) {
	info, err := fs.Stat(r.fsys, name) // stat first, because opening a pipe blocks until another process opens its other end
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case LeadsOut(err):
		r.leadsOut(name)
		return nil, nil
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		r.add(Error, name, "is not a regular file")
		return nil, nil
	}
	in, err := r.fsys.Open(name)
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(io.LimitReader(in, maxFile+1))
	if err = errors.Join(err, in.Close()); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if len(data) > maxFile {
		r.add(Error, name, "is larger than %d bytes", maxFile)
		return nil, nil
	}
	return &File{Name: name, Data: data}, nil
}

func (r *bundleReader) definition() error {
	if file := FindModuleFile(r.fsys); file != "" {
		r.refuseModule(file)
		return nil
	}
	f, err := r.file(DefinitionFile)
	if err != nil {
		return err
	}
	if f == nil {
		if !r.hasFinding(DefinitionFile) {
			r.add(Error, DefinitionFile, "is missing: every package needs this file")
		}
		return nil
	}
	d, findings := ParseDefinition(f.Data, f.Name)
	r.bundle.Definition = d
	r.findings = append(r.findings, findings...)
	if r.bundle.IsModule() {
		r.refuseModule(DefinitionFile)
	}
	return nil
}

func (r *bundleReader) digests() error {
	f, err := r.file(DigestsFile)
	if err != nil {
		return err
	}
	if f == nil {
		return nil
	}
	digests, findings := ParseDigests(f.Data, f.Name)
	r.bundle.Digests = digests
	r.findings = append(r.findings, findings...)
	return nil
}

// schemas reads the schema files. Package schema validates them.
func (r *bundleReader) schemas() error {
	settings, err := r.file(SettingsSchemaFile)
	if err != nil {
		return err
	}
	legacy, err := r.file(legacySettingsFile)
	if err != nil {
		return err
	}
	switch {
	case settings != nil && legacy != nil:
		r.add(Warning, legacySettingsFile, "is ignored, because %s exists", SettingsSchemaFile)
	case settings == nil && legacy != nil:
		r.add(Warning, legacySettingsFile, "is a legacy name: rename it to %s", SettingsSchemaFile)
		settings = legacy
	}
	r.bundle.SettingsSchema = settings
	r.bundle.ValuesSchema, err = r.file(ValuesSchemaFile)
	return err
}

// checkChart checks whether the package can be rendered, and warns about crds/, which is ignored.
func (r *bundleReader) checkChart() error {
	templates, err := r.entries(TemplatesDir)
	if err != nil {
		return err
	}
	chart, err := r.file(chartFile)
	if err != nil {
		return err
	}
	r.bundle.Renders = templates != nil || chart != nil
	if !r.bundle.Renders && !r.hasFinding(TemplatesDir) && !r.hasFinding(chartFile) {
		r.add(Warning, TemplatesDir, "is missing, and so is %s: the package renders nothing", chartFile)
	}
	crds, err := r.entries(crdsDir)
	if err != nil {
		return err
	}
	if len(crds) > 0 {
		r.add(Warning, crdsDir, "is ignored: CustomResourceDefinitions of applications are not installed")
	}
	return nil
}

// entries lists a directory. It returns nil if the directory doesn't exist.
func (r *bundleReader) entries(dir string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(r.fsys, dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case LeadsOut(err):
		r.leadsOut(dir)
		return nil, nil
	case err != nil:
		info, statErr := fs.Stat(r.fsys, dir)
		if statErr == nil && !info.IsDir() {
			r.add(Error, dir, "wanted a directory, found a file")
			return nil, nil
		}
		return nil, err
	}
	if entries == nil {
		entries = []fs.DirEntry{}
	}
	return entries, nil
}

func (r *bundleReader) changelog() error {
	f, err := r.file(ChangelogFile)
	if err != nil {
		return err
	}
	if f == nil {
		return nil
	}
	changelog, findings := ParseChangelog(f.Data, f.Name)
	r.bundle.Changelog = changelog
	r.findings = append(r.findings, findings...)
	return nil
}

// Hidden reports whether any part of a slash-separated path begins with a dot.
func Hidden(name string) bool {
	return slices.ContainsFunc(strings.Split(path.Clean(name), "/"), func(part string) bool {
		return part != "." && strings.HasPrefix(part, ".")
	})
}
