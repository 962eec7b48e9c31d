package builder

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chartsource"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// TypeHelm is the type for one release of a Helm chart.
const TypeHelm = "helm"

type helmOptions struct {
	chart, repository, version string
	release, namespace         string
	valueFiles                 []string
	// values is YAML text, because ReadInline parses it like a values file.
	values      []byte
	valuesAt    string
	skipCRDs    bool
	skipSchema  bool
	kubeVersion string
	apiVersions []string
	server      serverOptions
	patches     *chartPatches
	// passCredentials has the meaning of Helm's flag --pass-credentials.
	passCredentials bool
}

func helmType() Type {
	also := map[string]func(config.Reader, *yamlio.Node, string, *config.Manifest){"kustomize": readChartPatches}
	return Type{
		Type:   config.Type{Name: TypeHelm, Block: "helm", PathOptional: true, Read: readHelmOptions, Also: also},
		build:  buildHelm,
		charts: chartOfHelm,

		followsHelm: true,
	}
}

func readHelmOptions(r config.Reader, block *yamlio.Node, at string, m *config.Manifest) {
	o := &helmOptions{}
	m.Options = o
	if block == nil {
		if m.Path == "" {
			r.MissingFrom(m, at, "chart")
		}
		return
	}
	text := func(into *string) func(*yamlio.Node, string) {
		return func(v *yamlio.Node, at string) { *into = r.Text(v, at) }
	}
	fields := []yamlio.Field{
		{Key: "chart", Read: text(&o.chart)},
		{Key: "repository", Read: text(&o.repository)},
		{Key: "version", Read: text(&o.version)},
		{Key: "passCredentials", Read: func(v *yamlio.Node, at string) { o.passCredentials = r.Bool(v, at) }},
		{Key: "release", Read: text(&o.release)},
		{Key: "namespace", Read: func(v *yamlio.Node, at string) {
			o.namespace = r.Namespace(v, at)
			m.DefaultNamespace = o.namespace
		}},
		{Key: "valueFiles", Read: func(v *yamlio.Node, at string) {
			r.List(v, at, func(v *yamlio.Node, at string) { o.valueFiles = append(o.valueFiles, r.Path(v, at)) })
		}},
		{Key: "values", Read: func(v *yamlio.Node, at string) {
			r.Entries(v, at, func(*yamlio.Node, *yamlio.Node, string) {}) // a mapping with unique keys
			o.values = r.Source(v, at)
			o.valuesAt = fmt.Sprintf("%s:%d", m.File, r.Line(v))
		}},
		{Key: "includeCRDs", Read: func(v *yamlio.Node, at string) { o.skipCRDs = !r.Bool(v, at) }},
		{Key: "skipSchemaValidation", Read: func(v *yamlio.Node, at string) { o.skipSchema = r.Bool(v, at) }},
		{Key: "createNamespace", Read: func(v *yamlio.Node, at string) { m.CreateNamespace = r.Bool(v, at) }},
		{Key: "kubeVersion", Read: text(&o.kubeVersion)},
		{Key: "apiVersions", Read: func(v *yamlio.Node, at string) { o.apiVersions = r.Texts(v, at) }},
		{Key: "wait", Read: func(v *yamlio.Node, at string) { m.Wait = r.Bool(v, at) }},
		{Key: "timeoutSeconds", Read: func(v *yamlio.Node, at string) { m.Timeout = r.Seconds(v, at) }},
	}
	before := r.Findings()
	r.Mapping(block, at, append(fields, serverFields(r, &o.server)...)...)
	if r.Findings() > before {
		return
	}
	if err := o.source(Manifest{Path: m.Path}).Check(); err != nil {
		r.Found(block, at, "%v", err)
	}
}

func (o *helmOptions) source(m Manifest) chartsource.Source {
	return chartsource.Source{
		Path:            m.Path,
		Within:          m.Within,
		Name:            o.chart,
		Repository:      o.repository,
		Version:         o.version,
		CAFile:          o.server.caFile,
		Insecure:        o.server.insecure,
		PlainHTTP:       o.server.plainHTTP,
		PassCredentials: o.passCredentials,
	}
}

func buildHelm(ctx context.Context, b Builder, m Manifest) (content, error) {
	o, ok := m.Options.(*helmOptions)
	if !ok {
		return content{}, errors.New("the manifest has no helm options")
	}
	r := release{
		name:        o.release,
		namespace:   o.namespace,
		source:      o.source(m),
		includeCRDs: !o.skipCRDs,
		kubeVersion: o.kubeVersion,
		apiVersions: o.apiVersions,
		patches:     o.patches.withTree(b.Files),
		skipSchema:  o.skipSchema,
	}
	if r.name == "" {
		r.name = cmp.Or(m.Name, "release-name") // as helm template calls it
	}
	var err error
	r.source.Username, r.source.Password, err = o.server.credentials(b.LookupEnv)
	if err != nil {
		return content{}, err
	}
	r.values, err = mergedValues(m.resolvePaths(o.valueFiles), b.reader(ctx, m), o.values, o.valuesAt)
	if err != nil {
		return content{}, err
	}
	all, err := b.render(ctx, r)
	if err == nil && m.CreateNamespace {
		all.Objects = append(newNamespace(cmp.Or(o.namespace, b.Namespace), m.Path), all.Objects...)
	}
	return all, err
}

// ChartFlags describe a release on the command line.
type ChartFlags struct {
	// Name is a directory, an archive, or a value of helm.chart.
	Name, Version string
	// Repository is the URL of the chart repository that has Name. It may be empty.
	Repository string
	// Release replaces the name of the manifest as that of the release. It may be empty.
	Release string
}

// Path returns the local chart, or "".
func (c ChartFlags) Path() string {
	if c.Repository != "" {
		return ""
	}
	_, err := os.Stat(c.Name)
	if err == nil || strings.HasPrefix(c.Name, ".") || filepath.IsAbs(c.Name) {
		return filepath.Clean(c.Name)
	}
	return ""
}

// Manifest returns the manifest that a tazuna.yaml would have for the release, without its name.
func (c ChartFlags) Manifest() (Manifest, error) {
	o := &helmOptions{version: c.Version, repository: c.Repository, release: c.Release}
	m := Manifest{Type: TypeHelm, Path: c.Path(), Options: o}
	if m.Path == "" {
		o.chart = c.Name
	} else if c.Version != "" {
		return m, fmt.Errorf("--chart-version has no effect, because %s is a local chart", m.Path)
	}
	err := o.source(m).Check()
	switch {
	case err == nil:
		return m, nil
	case c.Repository != "":
		return m, fmt.Errorf("--repo: %w", err)
	}
	return m, fmt.Errorf("--chart %s: wanted a directory, an archive or its URL, oci://HOST/REPOSITORY, a name with --repo URL, or REPOSITORY/CHART after helm repo add",
		mask.BareURL(c.Name))
}
