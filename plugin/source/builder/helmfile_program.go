package builder

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/helmfile"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
)

// usesProgram reports whether the program helmfile renders a manifest. Only the files decide,
// so a failed download never changes the engine.
func (b Builder) usesProgram(ctx context.Context, m Manifest) bool {
	o, ok := m.Options.(*helmfileOptions)
	if !ok || (!o.allowProgram && !b.HelmfileProgram) {
		return false
	}
	b.Lenient = false
	b.collected = &collected{}
	_, file, err := b.readHelmfile(ctx, m)
	if err != nil {
		var unreadable *helmfile.UnreadableError
		return errors.As(err, &unreadable)
	}
	return slices.ContainsFunc(file.Releases, func(r helmfile.Release) bool {
		source, err := file.Source(r)
		if err == nil && source.Path != "" && filepath.Ext(source.Path) != ".tgz" {
			_, err = b.Files.Stat(filepath.Join(source.Path, "Chart.yaml")) // helmfile also takes plain objects
		}
		needsProgram := func(v helmfile.ValuesOf) bool {
			values, _ := v.Read(filepath.Dir(file.Path), b.reader(ctx, m)) // the engine that renders reports the error
			return strings.ContainsAny(v.File, "{*:") || helmfile.HasAddress(values)
		}
		return err != nil ||
			strings.Contains(r.Name+r.Version, "{{") || slices.ContainsFunc(r.Values, needsProgram)
	})
}

// runHelmfile renders the releases with the program helmfile.
func (b Builder) runHelmfile(ctx context.Context, m Manifest) (content, error) {
	program, err := b.helmfileProgram(ctx, m)
	if err != nil {
		return content{}, err
	}
	o, _ := m.Options.(*helmfileOptions)
	cluster, unanswered, err := b.capabilities(ctx, release{name: m.Name, kubeVersion: o.kubeVersion})
	if err != nil {
		return content{}, err
	}
	if len(cluster.Unread) > 0 {
		unanswered = append(unanswered, "the cluster can't list the kinds of "+strings.Join(cluster.Unread, ", "))
	}
	program.Capabilities = helmfile.Capabilities{
		KubeVersion:       cmp.Or(cluster.KubeVersion, chart.DefaultKubeVersion),
		OverridesReleases: o.kubeVersion != "",
		APIVersions:       append([]string{"v1"}, cluster.APIVersions...),
	}
	parts, err := b.renderWithProgram(ctx, m, program)
	if err != nil {
		return content{}, err
	}
	renderAgain := b.newSecondRenderer(m, program)
	for i := range parts {
		parts[i].releases[0].Unanswered = unanswered
		if err := b.compareWithSecond(ctx, &parts[i], renderAgain); err != nil {
			return content{}, err
		}
	}
	return b.joinReleases(o, m, &helmfile.File{Path: m.Path, CreateNamespace: true}, parts)
}

func (b Builder) renderWithProgram(ctx context.Context, m Manifest, program helmfile.Program) ([]helmfilePart, error) {
	releases, fetched, err := program.Render(ctx)
	if err != nil {
		return nil, markUnavailable(err, true) // the program doesn't tell the cause
	}
	b.hide(append(fetched, program.Vars.Hidden()...))
	o, _ := m.Options.(*helmfileOptions)
	var parts []helmfilePart
	for _, r := range releases {
		result, err := chart.ReadOutput(r.Files)
		if err != nil {
			return nil, fmt.Errorf("release %s: %w", r.Name, err)
		}
		if !o.rendersCRDs() || b.SkipCRDs {
			result.OmitsCRDs = len(result.CRDs) > 0
			result.CRDs = nil
		}
		rendered := release{name: r.Name, namespace: cmp.Or(r.Namespace, m.DefaultNamespace)}
		built := b.toContent(rendered, result)
		built.releases[0].Chart = r.DescribeChart(result.Objects)
		parts = append(parts, helmfilePart{r.Release, built})
	}
	return parts, nil
}

func (b Builder) helmfileProgram(ctx context.Context, m Manifest) (helmfile.Program, error) {
	o, _ := m.Options.(*helmfileOptions)
	if m.Within != "" || b.Registry.Offline {
		return helmfile.Program{}, errors.New("this helmfile needs the program helmfile, which doesn't run for artifacts or with --offline")
	}
	path, err := b.helmfilePath(m.Path)
	if err != nil { // a directory such as helmfile.d
		path = m.Path
	}
	onDisk, err := b.Files.Copy(path)
	if err != nil {
		return helmfile.Program{}, err
	}
	p := helmfile.Program{
		Path:        onDisk,
		Environment: b.Environment,
		Run:         b.run,
		Read:        b.reader(ctx, m),
		Namespace:   b.releaseNamespace(release{namespace: m.DefaultNamespace}),
		IncludeCRDs: ptr.Deref(o.includeCRDs, false) && !b.SkipCRDs,
	}
	for _, file := range o.extraValueFiles {
		p.ValuesFiles = append(p.ValuesFiles, below(filepath.Dir(p.Path), file))
	}
	p.Vars, err = b.helmfileVars(ctx, o, m, path)
	if err != nil {
		return p, err
	}
	return p, b.passOverrides(ctx, &p)
}

// passOverrides gives --values and --set to the program. It renders the charts itself, so every key
// counts as used.
func (b Builder) passOverrides(ctx context.Context, p *helmfile.Program) error {
	given := b.Overrides.Values
	i := slices.IndexFunc(given.Keys, func(k override.Key) bool { return k.Flag != override.FlagSet })
	if i >= 0 {
		return fmt.Errorf("this helmfile needs the program helmfile, which has no --%s: use --%s",
			given.Keys[i].Flag, override.FlagValues)
	}
	for _, file := range given.Files {
		data, err := b.plainValues(ctx, Manifest{}, file.Text(), file.Path)
		if err != nil {
			return err
		}
		p.Values = append(p.Values, data)
	}
	p.Set = given.Set
	b.matchValues(nil)
	return nil
}
