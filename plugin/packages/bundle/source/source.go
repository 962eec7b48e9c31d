package source

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry/archive"
)

// Opener opens packages.
type Opener struct {
	// Client accesses registries and layouts. If it is nil, only directories can be opened.
	Client *registry.Client
	// TempDir is the parent directory for unpacked images. Empty means the system's temporary
	// directory.
	TempDir string
	// Limits bounds the size of unpacked images. Zero means archive.DefaultLimits.
	Limits archive.Limits
}

// Origin identifies where a package was read from.
type Origin struct {
	// Directory is the directory of the package. It is empty for an image.
	Directory string
	// Reference is the reference of the image with its tag. Digest is the digest of its
	// manifest.
	Reference registry.Reference
	Digest    string
}

// String returns the directory, or REFERENCE@DIGEST.
func (o Origin) String() string {
	if o.Directory != "" {
		return o.Directory
	}
	r := o.Reference
	r.Digest = o.Digest
	return r.String()
}

// Package is an opened bundle with its files.
type Package struct {
	*bundle.Bundle
	// Dir is the absolute path of the directory with the files.
	Dir      string
	Origin   Origin
	Warnings []yamlio.Finding

	root *os.Root
	temp string
}

// Close closes the directory. If the files were unpacked, it removes them.
func (p *Package) Close() error {
	err := p.root.Close()
	if p.temp != "" {
		err = errors.Join(err, os.RemoveAll(p.temp))
	}
	return err
}

// Open opens a package. where is a directory with package.yaml, an OCI layout directory, or a
// reference for registry.ParseReference.
func (o Opener) Open(ctx context.Context, where string) (*Package, error) {
	info, err := os.Stat(where)
	switch {
	case err == nil && info.IsDir() && registry.IsLayout(where):
		return o.image(ctx, registry.Reference{Layout: where})
	case err == nil && info.IsDir():
		return o.directory(where)
	case err == nil:
		return nil, fmt.Errorf("package %s: wanted a directory or a reference, found a file", where)
	case looksLikePath(where):
		return nil, fmt.Errorf("package %s: no such directory", where)
	}
	ref, err := registry.ParseReference(where)
	if err != nil && !strings.ContainsAny(where, ":@") {
		return nil, fmt.Errorf("package %s: no such directory. Name a directory, oci:DIR[:TAG] or HOST/REPOSITORY:TAG", where)
	}
	if err != nil {
		return nil, fmt.Errorf("package %s: no such directory, and not a valid reference: %w", where, err)
	}
	return o.image(ctx, ref)
}

// IsDirectory reports whether Open would read where as a directory with the sources of a
// package.
func IsDirectory(where string) bool {
	info, err := os.Stat(where)
	return err == nil && info.IsDir() && !registry.IsLayout(where)
}

// looksLikePath reports whether a text is probably a mistyped path, and not a reference.
func looksLikePath(where string) bool {
	return where == "" || filepath.IsAbs(where) || strings.HasPrefix(where, ".") || strings.HasPrefix(where, "~")
}

func (o Opener) directory(dir string) (*Package, error) {
	p, findings, err := o.open(dir)
	if err != nil {
		return nil, err
	}
	p.Origin = Origin{Directory: p.Dir}
	p.HasFileTimes = true
	return p.withWarnings(findings)
}

// Inspect reads the package in a directory even if it has mistakes, and returns all findings.
// It returns an error only if the files can't be read.
func (o Opener) Inspect(dir string) (*Package, []yamlio.Finding, error) {
	p, findings, err := o.open(dir)
	if err == nil {
		p.Origin = Origin{Directory: p.Dir}
		p.HasFileTimes = true
		p.Warnings = bundle.Warnings(findings)
	}
	return p, findings, err
}

// open reads a directory without checking the findings.
func (o Opener) open(dir string) (*Package, []yamlio.Finding, error) {
	full, err := filepath.Abs(dir)
	if err != nil {
		return nil, nil, fmt.Errorf("package %s: %w", dir, err)
	}
	root, err := os.OpenRoot(full)
	if err != nil {
		return nil, nil, fmt.Errorf("package %s: %w", dir, err)
	}
	b, findings, err := bundle.Read(root.FS())
	if err != nil {
		return nil, nil, errors.Join(fmt.Errorf("package %s: %w", dir, err), root.Close())
	}
	return &Package{Bundle: b, Dir: full, root: root}, findings, nil
}

// withWarnings returns the package, or an error if there are Error findings.
func (p *Package) withWarnings(findings []yamlio.Finding) (*Package, error) {
	if err := bundle.AsError(findings); err != nil {
		return nil, errors.Join(fmt.Errorf("package %s: %w", p.Origin, err), p.Close())
	}
	p.Warnings = bundle.Warnings(findings)
	return p, nil
}

func (o Opener) image(ctx context.Context, ref registry.Reference) (*Package, error) {
	if o.Client == nil {
		return nil, fmt.Errorf("package %s: only directories can be opened here", ref)
	}
	ref, err := o.selectBundle(ctx, ref)
	if err != nil {
		return nil, err
	}
	artifact, err := o.Client.Pull(ctx, ref)
	if err != nil {
		return nil, err
	}
	temp, err := o.unpack(ctx, artifact)
	if err := errors.Join(err, artifact.Close()); err != nil {
		return nil, errors.Join(err, os.RemoveAll(temp))
	}
	p, findings, err := o.open(temp)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(temp))
	}
	p.temp = temp
	p.Origin = Origin{Reference: ref, Digest: artifact.Descriptor.Digest}
	p, err = p.withWarnings(append(findings, p.checkTag(ref.Tag)...))
	return p, err
}

// selectBundle selects the bundle in an OCI layout. A build also puts the metadata image into the
// layout.
func (o Opener) selectBundle(ctx context.Context, ref registry.Reference) (registry.Reference, error) {
	if !ref.IsLayout() || !ref.IsRepository() {
		return ref, nil
	}
	tags, err := o.Client.Tags(ctx, ref)
	if err != nil {
		return ref, err
	}
	var bundles []string
	for _, tag := range tags {
		if !strings.Contains(tag, "/") {
			bundles = append(bundles, tag)
		}
	}
	switch len(bundles) {
	case 0:
		return ref, nil // the layout may have an image without a tag
	case 1:
		return ref.WithTag(bundles[0]), nil
	}
	return ref, fmt.Errorf("package %s: the layout has several packages, so select one: %s",
		ref, strings.Join(bundles, ", "))
}

func (o Opener) unpack(ctx context.Context, a *registry.Artifact) (string, error) {
	limits := o.Limits
	if limits == (archive.Limits{}) {
		limits = archive.DefaultLimits()
	}
	temp, err := os.MkdirTemp(o.TempDir, "tazuna-package-")
	if err != nil {
		return "", fmt.Errorf("package %s: create a temporary directory: %w", a.Reference, err)
	}
	if err := a.ExtractInto(ctx, temp, limits); err != nil {
		return "", errors.Join(fmt.Errorf("package: %w", err), os.RemoveAll(temp))
	}
	return temp, nil
}

// checkTag warns if the tag of an image differs from the version in package.yaml. The tag
// overrides the version, as on the platform.
func (p *Package) checkTag(tag string) []yamlio.Finding {
	finding := yamlio.Finding{Severity: bundle.Warning, File: bundle.DefinitionFile, Key: "version"}
	d := &p.Definition
	switch {
	case tag == "" || strings.TrimPrefix(tag, "v") == strings.TrimPrefix(d.Version, "v"):
		return nil
	case !bundle.IsPackageVersion(tag):
		finding.Text = fmt.Sprintf("the image has the tag %q, which isn't a version (vMAJOR.MINOR.PATCH): it is never listed", tag)
	case d.Version == "":
		finding.Text = "is missing; using the image tag " + tag
	default:
		finding.Text = fmt.Sprintf("is %s, but the image tag %s overrides it", d.Version, tag)
	}
	if bundle.IsPackageVersion(tag) {
		d.Version = tag
	}
	return []yamlio.Finding{finding}
}
