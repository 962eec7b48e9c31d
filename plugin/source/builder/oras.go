package builder

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry/archive"
)

// TypeORAS is the type for artifacts in an OCI registry that contain a manifest of
// another type.
const TypeORAS = "oras"

type orasOptions struct {
	reference, target string
	server            serverOptions
	// delegate describes the manifest in the artifact. Its paths are relative to the
	// artifact.
	delegate config.Manifest
}

// delegateTypes lists the manifest types that an artifact may contain.
func delegateTypes() []Type {
	return []Type{helmType(), helmfileType(), kustomizeType(), yamlType()}
}

func orasType() Type {
	return Type{
		Type:   config.Type{Name: TypeORAS, Block: "oras", PathOptional: true, Read: readORASOptions},
		build:  buildORAS,
		charts: chartsOfORAS,
	}
}

func readORASOptions(r config.Reader, block *yamlio.Node, at string, m *config.Manifest) {
	o := &orasOptions{delegate: config.Manifest{File: m.File, Line: m.Line}}
	m.Options = o
	if block == nil {
		r.MissingFrom(m, at, "reference")
		return
	}
	hasDelegate := false
	before := r.Findings()
	fields := []yamlio.Field{
		{Key: "reference", Read: func(v *yamlio.Node, at string) {
			o.reference = r.Text(v, at)
			_, err := registry.ParseReference(o.reference)
			if o.reference != "" && err != nil {
				r.Found(v, at, "%v", err)
			}
		}},
		{Key: "target", Read: func(v *yamlio.Node, at string) {
			o.target = r.Text(v, at)
			if o.target != "" && !filepath.IsLocal(o.target) {
				r.Found(v, at, "wanted a path in the artifact, found %q", o.target)
			}
		}},
		{Key: "delegate", Read: func(v *yamlio.Node, at string) { hasDelegate = true; readDelegate(r, v, at, o) }},
	}
	r.Mapping(block, at, append(fields, serverFields(r, &o.server)...)...)
	m.Wait = o.delegate.Wait
	m.Timeout = o.delegate.Timeout
	m.DefaultNamespace = o.delegate.DefaultNamespace
	if r.Findings() > before {
		return
	}
	if o.reference == "" {
		r.Missing(block, at, "reference")
	}
	if !hasDelegate {
		r.Missing(block, at, "delegate")
	}
}

// readDelegate reads the type and options of the manifest in the artifact. File paths
// in the options stay relative, because the artifact isn't unpacked yet.
func readDelegate(r config.Reader, n *yamlio.Node, at string, o *orasOptions) {
	inside := r
	inside.Dir = "."
	o.delegate.Path = "." // relative to the unpacked artifact
	blocks := map[string]*yamlio.Node{}
	var names []string
	var fields []yamlio.Field
	for _, t := range delegateTypes() {
		names = append(names, t.Name)
		fields = append(fields, yamlio.Field{
			Key:  t.Block,
			Read: func(v *yamlio.Node, _ string) { blocks[t.Block] = v },
		})
	}
	fields = append(fields, yamlio.Field{
		Key:  "type",
		Read: func(v *yamlio.Node, at string) { o.delegate.Type = r.OneOf(v, at, names...) },
	})
	before := r.Findings()
	r.Mapping(n, at, fields...)
	if r.Findings() > before {
		return
	}
	if o.delegate.Type == "" {
		r.Missing(n, at, "type")
		return
	}
	for _, t := range delegateTypes() {
		block := blocks[t.Block]
		switch {
		case t.Name == o.delegate.Type:
			t.Read(inside, block, at+"."+t.Block, &o.delegate)
		case block != nil:
			r.Found(block, at+"."+t.Block, "these options belong to type %s, but the delegate has type %s",
				t.Name, o.delegate.Type)
		}
	}
}

// buildORAS pulls the artifact, unpacks it to a temporary directory and builds the
// manifest in it.
func buildORAS(ctx context.Context, b Builder, m Manifest) (all content, err error) {
	err = unpackArtifact(ctx, b, m, func(o *orasOptions, inner Manifest, dir string) error {
		all, err = inner.buildUnpacked(ctx, b)
		o.rename(&all, dir)
		return err
	})
	return all, err
}

// unpackArtifact pulls the artifact of a manifest and unpacks it to a temporary directory. It
// calls use with the manifest in the artifact, and then removes the directory.
func unpackArtifact(
	ctx context.Context, b Builder, m Manifest, use func(o *orasOptions, inner Manifest, dir string) error,
) (err error) {
	o, ok := m.Options.(*orasOptions)
	if !ok {
		return errors.New("the manifest has no oras options")
	}
	dir, err := os.MkdirTemp(b.TempDir, "kubectl-tazuna-")
	if err != nil {
		return fmt.Errorf("unpack %s: %w", o.reference, err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := o.unpack(ctx, b, dir); err != nil {
		return err
	}
	if err := use(o, o.innerManifest(m, dir), dir); err != nil {
		return errors.New(o.replaceTempDir(err.Error(), dir))
	}
	return nil
}

// rename replaces the temporary directory in origins and warnings with the reference of
// the artifact.
func (o *orasOptions) rename(all *content, dir string) {
	for i := range all.Objects {
		all.Objects[i].Origin.File = o.replaceTempDir(all.Objects[i].Origin.File, dir)
	}
	for i := range all.Warnings {
		all.Warnings[i].Origin.File = o.replaceTempDir(all.Warnings[i].Origin.File, dir)
		all.Warnings[i].Text = o.replaceTempDir(all.Warnings[i].Text, dir)
	}
}

func (o *orasOptions) unpack(ctx context.Context, b Builder, dir string) error {
	ref, err := registry.ParseReference(o.reference)
	if err != nil {
		return err
	}
	options := b.Registry
	username, password, err := o.server.credentials(b.LookupEnv)
	if err != nil {
		return err
	}
	if username != "" || password != "" {
		options.Credentials = registry.Credentials{Host: ref.Host, Username: username, Password: password}
	}
	if o.server.caFile != "" {
		options.CAFile = o.server.caFile
	}
	options.Insecure = options.Insecure || o.server.insecure
	options.PlainHTTP = options.PlainHTTP || o.server.plainHTTP
	client, err := registry.New(options)
	if err != nil {
		return err
	}
	artifact, err := client.Pull(ctx, ref)
	if err != nil {
		return err
	}
	return errors.Join(artifact.ExtractInto(ctx, dir, archive.DefaultLimits()), artifact.Close())
}

// innerManifest returns the manifest in the unpacked artifact. The manifest must not read files
// outside of the artifact.
func (o *orasOptions) innerManifest(m Manifest, dir string) Manifest {
	inner := FromConfig(o.delegate)
	inner.Name = m.Name
	inner.AllowEmpty = m.AllowEmpty
	inner.Within = dir
	inner.Path = filepath.Join(dir, o.target)
	return inner
}

// buildUnpacked builds the manifest of an unpacked artifact.
func (m Manifest) buildUnpacked(ctx context.Context, b Builder) (content, error) {
	for _, t := range delegateTypes() {
		if t.Name == m.Type {
			return t.build(ctx, b, m)
		}
	}
	return content{}, fmt.Errorf("the delegate has the unknown type %s", m.Type)
}

// replaceTempDir replaces the temporary directory in a text with the reference of the artifact.
func (o *orasOptions) replaceTempDir(text, dir string) string {
	return strings.NewReplacer(dir+"/", o.reference+"//", dir, o.reference).Replace(text)
}
