package pack

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
)

// Options are the options for Build.
type Options struct {
	// Version is vMAJOR.MINOR.PATCH or a pre-release. Empty means the version in package.yaml.
	Version string
	// MaxBytes limits the total size of the files. Zero means defaultMaxBytes.
	MaxBytes int64
}

// defaultMaxBytes is the maximum size of one layer that a registry client accepts.
const defaultMaxBytes = 512 << 20

// Images are the images of a package.
type Images struct {
	Name, Version    string
	Bundle, Metadata registry.Image
	// Left lists the files that are in neither image.
	Left []Left
}

// Left is a file or directory that isn't published, with the reason.
type Left struct{ Path, Reason string }

// Build builds the images of the package in fsys. It returns the findings of bundle.Read, and a
// Warning if the version differs from that in package.yaml. It returns an error if a finding is
// an Error.
func Build(fsys fs.FS, o Options) (*Images, []yamlio.Finding, error) {
	b, findings, err := bundle.Read(fsys)
	if err != nil {
		return nil, nil, err
	}
	if err := bundle.AsError(findings); err != nil {
		return nil, findings, err
	}
	version, err := o.version(b.Definition)
	if err != nil {
		return nil, findings, fmt.Errorf("build package %s: %w", b.Definition.Name, err)
	}
	own := b.Definition.Version
	if own != "" && own != "dev" && own != version {
		findings = append(findings, yamlio.Finding{
			Severity: bundle.Warning,
			File:     bundle.DefinitionFile,
			Key:      "version",
			Text:     fmt.Sprintf("%s is replaced by %s, the version of this build", own, version),
		})
	}
	images, err := build(fsys, b.Definition, version, o)
	if err != nil {
		return nil, findings, fmt.Errorf("build package %s %s: %w", b.Definition.Name, version, err)
	}
	return images, findings, nil
}

func (o Options) version(d bundle.Definition) (string, error) {
	version := o.Version
	if version == "" {
		version = d.Version
	}
	switch {
	case version == "":
		return "", errors.New("the version is missing: end -t with a version such as :v1.0.0, or set version in package.yaml")
	case !bundle.IsPackageVersion(version):
		return "", fmt.Errorf("wanted a version such as v1.2.3 or v1.2.3-rc.1 in lower case, found %q", version)
	}
	return version, nil
}

func build(fsys fs.FS, d bundle.Definition, version string, o Options) (*Images, error) {
	if o.MaxBytes == 0 {
		o.MaxBytes = defaultMaxBytes
	}
	files, left, err := collect(fsys, o.MaxBytes)
	if err != nil {
		return nil, err
	}
	if err := files.putVersion(version); err != nil {
		return nil, err
	}
	metadata, err := files.metadata(version)
	if err != nil {
		return nil, err
	}
	images := &Images{Name: d.Name, Version: version, Left: left}
	images.Bundle, err = image(files, d, version)
	if err != nil {
		return nil, err
	}
	images.Metadata, err = image(metadata, d, version)
	return images, err
}

// metadata returns the files for the metadata image.
func (fs files) metadata(version string) (files, error) {
	var some files
	for _, f := range fs {
		isDescription := f.name == bundle.DefinitionFile || f.name == bundle.ChangelogFile
		isInDescribingFolder := strings.HasPrefix(f.name, "openapi/") || strings.HasPrefix(f.name, "docs/")
		if isDescription || isInDescribingFolder {
			some = append(some, f)
		}
	}
	data, err := bundle.EncodeVersion(version)
	if err != nil {
		return nil, err
	}
	some = append(some, file{name: bundle.VersionFile, data: data})
	slices.SortFunc(some, func(a, b file) int { return strings.Compare(a.name, b.name) })
	return some, nil
}
