package builder

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/resmap"
	"sigs.k8s.io/kustomize/kyaml/openapi"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/secretsource"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// TypeKustomize is the type for directories with a kustomization file.
const TypeKustomize = "kustomize"

// staysEncrypted is only a warning, because a Pod may decrypt the file itself.
const staysEncrypted = "this file is encrypted with SOPS, and reaches the cluster encrypted: " +
	"the files of a generator aren't decrypted. To decrypt values, use envs, or an encrypted Secret in resources"

func kustomizeType() Type {
	return Type{
		Type:  config.Type{Name: TypeKustomize, Block: "kustomize", Read: readKustomizeOptions},
		build: withNamespaces(buildKustomize),
	}
}

func readKustomizeOptions(r config.Reader, block *yamlio.Node, at string, m *config.Manifest) {
	if block == nil {
		return
	}
	readWithNamespaces(r, block, at, m)
}

// buildKustomize runs kustomize on a directory. First it reads all input files of the
// kustomization, to refuse unsupported features and to record where objects are
// written. Then it runs kustomize and loads the output with the strict reader.
func buildKustomize(ctx context.Context, b Builder, m Manifest) (content, error) {
	fetched := b.Remote && m.Within == "" // an artifact may be untrusted
	if err := b.checkKustomizePath(m, fetched); err != nil {
		return content{}, err
	}
	read := survey(b.Files, m.Path, fetched)
	if len(read.errs) == 0 && b.skips(read.mayMention) {
		return content{isIncomplete: true}, nil
	}
	b.MaySkip = false // patches need the objects of charts
	if !read.mayInstruct(schemaKey) {
		read.schemas = newOpaqueSchemas()
	}
	built, err := b.runKustomization(ctx, m, read)
	if errors.Is(err, errSchemaInText) {
		return b.runKustomization(ctx, m, survey(b.Files, m.Path, fetched))
	}
	return built, err
}

func (b Builder) runKustomization(ctx context.Context, m Manifest, read *reading) (content, error) {
	if err := read.parseResources(); err != nil {
		return content{}, err
	}
	fetched := read.fetched
	disk := newOverlay(b.Files)
	charts := &inflater{Builder: b, manifest: m, disk: disk}
	var encrypted []object.Warning
	// The overlay reads bytes, because the files of generators must keep them.
	disk.convert = func(path string, data []byte) ([]byte, error) {
		switch {
		case isKustomization(filepath.Base(path)) && (fetched || (read.texts[path] && read.hasCharts)):
			return charts.inflate(ctx, path, inputfile.Decode(data))
		case read.texts[path]:
			return b.decrypt(ctx, m, read.schemas.findCut(path, inputfile.Decode(data)), path)
		}
		w := object.Warning{Origin: object.Origin{File: path}, Text: staysEncrypted}
		if secretsource.SOPSFormat(data, path) != "" && !slices.Contains(encrypted, w) {
			encrypted = append(encrypted, w)
		}
		return data, nil
	}
	if read.hasSchema || fetched { // kustomize keeps its schema in global variables, and only adds to them
		openapi.ResetOpenAPI()
		defer openapi.ResetOpenAPI()
	}
	if len(read.deprecations) > 0 || fetched {
		restore := hideDeprecationNotices()
		defer restore()
	}
	built, err := runUntil(ctx, disk, m.Path)
	if ctx.Err() != nil {
		return content{}, ctx.Err()
	}
	if err != nil {
		if disk.readErr != nil {
			err = disk.readErr
		}
		return content{}, markUnavailable(read.explain(err), fetched || IsUnavailable(disk.readErr))
	}
	set, err := read.loadOutput(built)
	set.Warnings = slices.Concat(set.Warnings, charts.warnings, encrypted, read.deprecations)
	return content{Set: set, emptyFiles: read.emptyFiles}, err
}

// checkKustomizePath refuses every path except a directory, and with fetched a repository.
func (b Builder) checkKustomizePath(m Manifest, fetched bool) error {
	switch {
	case m.Inline != nil || m.Path == "-":
		return errors.New("a kustomization cannot be read from standard input")
	case isRemote(m.Path) && fetched:
		return nil
	case isRemote(m.Path):
		return errors.New("remote kustomizations are not fetched without --remote-bases")
	}
	info, err := b.Files.Stat(m.Path)
	if err == nil && !info.IsDir() {
		return fmt.Errorf("%s is a file: name the directory of the kustomization", m.Path)
	}
	return err
}

// FindKustomization returns the directory of a kustomization, if path is that directory or its file.
func FindKustomization(path string) (dir string, found bool) {
	if isKustomization(filepath.Base(path)) {
		return filepath.Dir(path), true
	}
	_, err := kustomizationFile(nil, path)
	return path, err == nil
}

// isKustomization reports whether name is a file name of a kustomization.
func isKustomization(name string) bool {
	return slices.Contains(konfig.RecognizedKustomizationFileNames(), name)
}

// runUntil runs kustomize and returns early when the context ends. kustomize doesn't
// accept a context and may wait for a server.
func runUntil(ctx context.Context, disk *overlayFS, dir string) (resmap.ResMap, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	type answer struct {
		built resmap.ResMap
		err   error
	}
	done := make(chan answer, 1)
	go func() {
		built, err := run(disk, dir)
		done <- answer{built, err}
	}()
	select {
	case a := <-done:
		return a.built, a.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// run runs kustomize with the restrictions of kubectl: it only reads files below the
// kustomization's own directory, and it runs no plugins and no Helm. A panic becomes an
// error, so that the other manifests are still reported.
func run(disk *overlayFS, dir string) (built resmap.ResMap, err error) {
	if !isRemote(dir) {
		dir = canonicalPath(disk.tree, dir)
	}
	defer func() {
		reason := recover()
		if reason != nil {
			err = fmt.Errorf("kustomize panicked: %v", reason)
		}
	}()
	return krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(disk, dir)
}
