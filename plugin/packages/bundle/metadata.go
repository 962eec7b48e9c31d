package bundle

import (
	"encoding/json"
	"fmt"
	"io/fs"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// VersionFile is the file with the version in a metadata image.
const VersionFile = "version.json"

// Metadata has the metadata of one version of a package. It is enough to check settings and
// requirements without the bundle.
type Metadata struct {
	// Version is the version in version.json.
	Version                      string
	Definition                   Definition
	Changelog                    Changelog
	SettingsSchema, ValuesSchema *File
	Conversions                  []Conversion
}

// ReadMetadata reads a metadata image. It returns findings and errors like Read.
func ReadMetadata(fsys fs.FS) (*Metadata, []yamlio.Finding, error) {
	m := &Metadata{}
	r := &bundleReader{fsys: fsys, bundle: &Bundle{FS: fsys}}
	version := func() error { return r.version(&m.Version) }
	for _, step := range []func() error{r.definition, version, r.schemas, r.conversions, r.changelog} {
		if err := step(); err != nil {
			return nil, nil, fmt.Errorf("read metadata: %w", err)
		}
	}
	b := r.bundle
	m.Definition = b.Definition
	m.Changelog = b.Changelog
	m.Conversions = b.Conversions
	m.SettingsSchema = b.SettingsSchema
	m.ValuesSchema = b.ValuesSchema
	sortFindings(r.findings)
	return m, r.findings, nil
}

func (r *bundleReader) version(into *string) error {
	f, err := r.file(VersionFile)
	if err != nil {
		return err
	}
	if f == nil {
		r.add(Error, VersionFile, "is missing")
		return nil
	}
	p, value := openDocument(f.Data, f.Name, yamlio.JSON)
	if value == nil {
		r.findings = append(r.findings, p.findings()...)
		return nil
	}
	p.mapping(value, "", false, []yamlio.Field{
		{Key: "version", Read: func(v *yamlio.Node, at string) { *into = p.Filled(v, at) }},
	})
	if *into == "" && p.Findings() == 0 {
		p.Found(value, "", "version is missing")
	}
	if *into != "" && !IsPackageVersion(*into) {
		p.Found(value, "version", "wanted vMAJOR.MINOR.PATCH, found %q", *into)
	}
	r.findings = append(r.findings, p.findings()...)
	return nil
}

// EncodeVersion returns the content of version.json.
func EncodeVersion(version string) ([]byte, error) {
	data, err := json.Marshal(map[string]string{"version": version})
	if err != nil {
		return nil, err
	}
	return append(data, '\n'), nil
}
