package builder

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chartsource"
)

// release is one chart to render, for a manifest of any type.
type release struct {
	name, namespace string
	source          chartsource.Source
	values          map[string]any
	// sharedValues are the part of values that other releases get too.
	sharedValues map[string]any
	includeCRDs  bool
	skipSchema   bool
	// kubeVersion replaces the version of the cluster. apiVersions are served besides
	// those of the cluster.
	kubeVersion string
	apiVersions []string
	// patches change the rendered objects. It may be nil.
	patches *chartPatches
}

// render fetches and renders a release.
func (b Builder) render(ctx context.Context, r release) (content, error) {
	c, err := b.fetcher().FetchComplete(ctx, r.source)
	if err != nil {
		return content{}, err
	}
	fromFiles, overriddenKeys, err := b.addValuesFiles(ctx, r.values)
	if err == nil {
		r.values, err = b.applySetFlags(fromFiles)
	}
	if err != nil {
		return content{}, err
	}
	if r.patches == nil && b.skips(func(word string) bool { return c.Mentions(word, r.values) }) {
		return content{isIncomplete: true}, nil
	}
	capabilities, unanswered, err := b.capabilities(ctx, r)
	if err != nil {
		return content{}, err
	}
	request, err := b.newRequest(r, c, capabilities)
	if err != nil {
		return content{}, err
	}
	b.hideChartValues(c, request)
	var answers chart.Answers
	if b.Cluster != nil {
		request.Lookup = answers.Record(b.newLookup(r))
	}
	renderer := modes{Builder: b, release: r, chart: c}.withRequest(request)
	all, err := renderer.render(ctx)
	if err != nil {
		return content{}, mask.ScrubError(err, append(answers.Objects(), mask.AsSecret(mask.FindInValues(r.values)))...)
	}
	b.noteChartSecrets(mask.FindInValues(all.values))
	request.Release.Revision = all.releases[0].Revision
	request.Release.Upgrade = request.Release.Revision > 1
	renderer, all, err = renderer.keepRandomValues(ctx, request.Release, all)
	if err != nil {
		return content{}, fmt.Errorf("release %s: find the live values that its chart generates: %w", r.name, err)
	}
	of := &all.releases[0]
	of.DecisiveNull, err = b.HelmUpgrade.findDecisiveNull(ctx, renderer.renderings, request.Release)
	if err != nil {
		return content{}, err
	}
	if err := renderer.noteRandomText(ctx, request.Release); err != nil {
		return content{}, mask.ScrubError(err, answers.Objects()...)
	}
	of.Chart = c.Metadata()
	of.Values = chart.MergeValues(map[string]any{}, r.values)
	all.Warnings = append(all.Warnings, b.checkDependencies(ctx, r, c)...)
	rendered := slices.Clone(all.Objects)
	for _, hook := range of.Hooks {
		rendered = append(rendered, hook.Object)
	}
	all.secrets = mask.NewSecrets(answers.Secrets(rendered)...)
	of.NotesSecrets = append(answers.Objects(), mask.AsSecret(mask.FindNamed(r.values)))
	of.InstallOnly = append(of.InstallOnly, renderer.findOmittedSecrets(ctx, answers.FoundSecrets(), all.Objects)...)
	of.Unanswered = slices.Concat(of.Unanswered, unanswered, describeUnread(c.FindMentionedAPIs(capabilities.Unread, r.values)))
	of.OverriddenKeys = overriddenKeys
	of.setValues(c, request, fromFiles)
	renderer.describeValues(ctx, of, chart.KeySearch{Release: request.Release, Rendered: rendered, Shared: r.sharedValues, FromFiles: fromFiles})
	return all, nil
}

func (b Builder) newRequest(r release, c *chart.Chart, capabilities chart.Capabilities) (chart.Request, error) {
	return b.HelmUpgrade.adapt(c, chart.Request{
		Release:      chart.Release{Name: r.name, Namespace: b.releaseNamespace(r)},
		Values:       r.values,
		Capabilities: capabilities,
		SkipCRDs:     !r.includeCRDs || b.SkipCRDs,
		SkipSchema:   r.skipSchema || b.hasUnreadFiles(),
	})
}

// setValues lets a release tell its final values, with and without --set and its variants.
func (r *Release) setValues(c *chart.Chart, request chart.Request, fromFiles map[string]any) {
	r.ValuesOfFiles = fromFiles
	r.FindFinalValues = func() (map[string]any, error) { return c.FindFinalValues(request) }
	withoutFlags := request
	withoutFlags.Values = fromFiles
	r.FindValuesWithoutFlags = sync.OnceValues(func() (map[string]any, error) { return c.FindFinalValues(withoutFlags) })
}

func (b Builder) checkDependencies(ctx context.Context, r release, c *chart.Chart) []object.Warning {
	warnings := b.fetcher().FindStaleDependencies(ctx, r.source, c)
	for i, w := range warnings {
		warnings[i].Text = "release " + r.name + ": " + w.Text
	}
	return warnings
}

// hideChartValues passes the given and the final values to HideValues, before a template can quote them.
func (b Builder) hideChartValues(c *chart.Chart, request chart.Request) {
	if b.HideValues == nil {
		return
	}
	b.HideValues(request.Values)
	if final, err := c.FindFinalValues(request); err == nil { // the rendering reports the error
		b.HideValues(final)
	}
}

// describeValues adds to a rendered release which keys the flags set, and which other keys no template uses. The
// keys of the flags have a search of their own, so that all commands judge them alike.
func (m modes) describeValues(ctx context.Context, of *Release, search chart.KeySearch) {
	search.IsWanted = m.isSetByFlag
	if m.Constants {
		search.Sample = chart.FirstSample
	}
	for _, key := range m.matchValues(m.renderings.FindUnusedKeys(ctx, search)) {
		of.OverriddenKeys[key.String()] = []string{key.Key}
	}
	if !m.FindUnusedValues && (m.History == nil || !m.History.HasOtherInputs(*of)) {
		return
	}
	search.FromFiles = nil
	search.IsWanted = func(path []string) bool { return !m.isSetByFlag(path) }
	for _, key := range m.renderings.FindUnusedKeys(ctx, search) {
		of.UnusedValues = append(of.UnusedValues, fmt.Sprintf("release %s: %s", m.release.name, key))
	}
}

func (b Builder) releaseNamespace(r release) string {
	for _, namespace := range []string{r.namespace, b.Namespace} {
		if namespace != "" {
			return namespace
		}
	}
	return "default"
}

// toContent converts the result of a release. It sets the release's namespace as the
// DefaultNamespace of every object.
func (b Builder) toContent(r release, result *chart.Result) content {
	all := content{values: result.Values}
	all.Objects, all.Warnings = keepLastCopies(slices.Concat(result.CRDs, result.Objects), b.releaseNamespace(r))
	for i := range all.Objects {
		all.Objects[i].DefaultNamespace = r.namespace
	}
	all.Warnings = slices.Concat(result.Warnings, all.Warnings)
	if b.Cluster == nil && len(result.Lookups) > 0 {
		all.Warnings = append(all.Warnings, object.Warning{Text: fmt.Sprintf(
			"release %s: the chart looks up objects in the cluster (%s). Without a cluster it finds none, so its output may differ",
			r.name, describeLookups(result.Lookups))})
	}
	hooks := slices.Clone(result.Hooks)
	for i := range hooks {
		hooks[i].Object.DefaultNamespace = r.namespace
	}
	of := Release{Name: r.name, Namespace: r.namespace, Hooks: hooks, Notes: result.Notes, SkipsCRDs: result.OmitsCRDs}
	for _, o := range result.CRDs {
		if kinds.IsDefinition(o.Ref()) {
			of.Definitions = append(of.Definitions, o.Name())
		}
	}
	for _, o := range all.Objects {
		ref := o.Ref()
		if ref.Namespace == "" {
			ref.Namespace = o.DefaultNamespace
		}
		of.Objects = append(of.Objects, ref)
	}
	all.releases = []Release{of}
	return all
}

func describeLookups(lookups []chart.Lookup) string {
	first := lookups[0]
	text := fmt.Sprintf("%s %s", first.Kind, first.Name)
	if first.Name == "" {
		text = "all of kind " + first.Kind
	}
	more := len(lookups) - 1
	if more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

// capabilities returns what the cluster serves, with the changes of the release. If the
// cluster can't be read, it fails: a chart could otherwise render other objects than the
// cluster needs. A release with a kubeVersion does without, but unanswered then says that
// nothing must be deleted.
func (b Builder) capabilities(ctx context.Context, r release) (all chart.Capabilities, unanswered []string, err error) {
	if b.Cluster != nil {
		all, err = b.Cluster.Capabilities(ctx)
		switch {
		case err != nil && (r.kubeVersion == "" || ctx.Err() != nil):
			return all, nil, fmt.Errorf("release %s: discover the cluster's APIs: %w", r.name, err)
		case err != nil:
			all = chart.Capabilities{}
			unanswered = []string{fmt.Sprintf("can't discover the cluster's APIs: %v", err)}
		}
	}
	all.KubeVersion = cmp.Or(r.kubeVersion, all.KubeVersion)
	all.More = r.apiVersions
	return all, unanswered, nil
}

func describeUnread(apis []string) (texts []string) {
	for _, api := range apis {
		texts = append(texts, fmt.Sprintf("the chart checks for %s, but the cluster can't list the kinds of that API", api))
	}
	return texts
}

// mergedValues merges the values files in order, and then the inline values.
func mergedValues(
	files []string, read func(string) ([]byte, error), inline []byte, where string,
) (map[string]any, error) {
	all := map[string]any{}
	for _, file := range files {
		data, err := read(file)
		// Decrypting the file may fail because another file is missing, such as a key.
		missing, ok := errors.AsType[*fs.PathError](err)
		if ok && errors.Is(err, fs.ErrNotExist) && filepath.Base(missing.Path) == filepath.Base(file) {
			return nil, fmt.Errorf("values file %s not found. Its path is relative to the file that lists it",
				mask.BareURL(file))
		}
		if err != nil {
			return nil, fmt.Errorf("read values: %w", err)
		}
		values, err := chart.ReadValues(data, file)
		if err != nil {
			return nil, err
		}
		all = chart.MergeValues(all, values)
	}
	if len(inline) == 0 {
		return all, nil
	}
	values, err := chart.ReadInline(inline, where)
	if err != nil {
		return nil, err
	}
	return chart.MergeValues(all, maps.Clone(values)), nil
}
