package render

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// ErrNoChart means that the package has nothing to render.
var ErrNoChart = errors.New("the package has no templates")

// Template is a package that can be rendered. It is immutable, so several goroutines may use
// it.
type Template struct {
	name, version string
	images        map[string]string
	// files are the files of the chart. ownChart reports whether they include Chart.yaml.
	files    []chart.File
	ownChart bool
}

// New reads the files of a bundle that rendering needs. It returns ErrNoChart if there is
// nothing to render.
func New(b *bundle.Bundle) (*Template, error) {
	if !b.Renders {
		return nil, ErrNoChart
	}
	files, err := chart.ReadFiles(b.FS, func(name string) bool { return name == "hooks" })
	if err != nil {
		return nil, fmt.Errorf("package %s: %w", b.Definition.Name, bundle.NameLink(err))
	}
	t := &Template{
		name:    b.Definition.Name,
		version: b.Definition.Version,
		images:  maps.Clone(b.Digests),
		files:   files,
	}
	if t.version == "" {
		t.version = "dev"
	}
	for _, f := range files {
		t.ownChart = t.ownChart || f.Name == "Chart.yaml"
	}
	return t, nil
}

// Static returns the content of values.yaml at the top of the package, or nil if the file is missing.
func (t *Template) Static() (map[string]any, error) {
	for _, f := range t.files {
		if f.Name == "values.yaml" {
			values, err := chart.ReadValues(f.Data, f.Name)
			if err != nil {
				return nil, fmt.Errorf("package %s: %w", t.name, err)
			}
			return values, nil
		}
	}
	return nil, nil
}

// chartVersion is the version in a generated Chart.yaml. It isn't shown anywhere.
const chartVersion = "0.2.0"

// chart creates a chart from the files. If the package has no Chart.yaml, the chart has the
// name of the release.
func (t *Template) chart(i Instance) (*chart.Chart, error) {
	files := t.files
	if !t.ownChart {
		made := fmt.Sprintf("apiVersion: v2\nname: %q\nversion: %q\n", i.String(), chartVersion)
		files = append(files[:len(files):len(files)], chart.File{Name: "Chart.yaml", Data: []byte(made)})
	}
	return chart.New(files)
}

// Render renders the package for an instance. Mistakes in templates are a *chart.TemplateError.
// If objects are outside the space of the instance, Render returns both the result and an
// error. That result is for lint only, and must never be applied.
func (t *Template) Render(ctx context.Context, r Request) (*Result, error) {
	var answers chart.Answers
	if r.Lookup != nil {
		r.Lookup = answers.Record(r.Lookup)
	}
	var log debugLog
	logged := r
	if r.Debug != nil {
		logged.Debug = log.add
	}
	result, err := t.render(ctx, logged)
	log.flush(r, result, answers.Objects())
	if err == nil {
		r.Tracker.NoteLookups(answers.Secrets(result.All()))
		err = result.resize(r.Sizes)
	}
	if err == nil {
		err = r.space().Check(result.All())
	}
	if err != nil {
		masker := r.Masker.With(append(answers.Objects(), mask.AsSecret(r.Registry.secrets(), r.Secrets))...)
		return result, fmt.Errorf("render package %s: %w", t.name, scrubbed(err, masker))
	}
	return result, nil
}

func (t *Template) render(ctx context.Context, r Request) (*Result, error) {
	if err := r.check(); err != nil {
		return nil, err
	}
	labels, err := Labels(t.name, r.Instance, r.Maintenance)
	if err != nil {
		return nil, err
	}
	roots, err := t.roots(r)
	if err != nil {
		return nil, err
	}
	made, err := t.chart(r.Instance)
	if err != nil {
		return nil, err
	}
	engine := r.Engine
	if engine == nil {
		engine = func(ctx context.Context, c *chart.Chart, r chart.Request) (*chart.Result, error) {
			return c.Render(ctx, r)
		}
	}
	rendered, err := engine(ctx, made, chart.Request{
		Release: chart.Release{
			Name:      r.Instance.String(),
			Namespace: r.Instance.Namespace,
			Revision:  r.Revision,
			Upgrade:   r.Upgrade,
		},
		Values:         withoutEmptySections(made, chart.Numbers(r.Values)),
		Capabilities:   r.Capabilities,
		Roots:          roots,
		Lookup:         r.lookup,
		SkipCRDs:       true,
		LongNames:      true,
		DebugFunctions: true,
		Debug:          r.Debug,
	})
	if err != nil {
		return nil, err
	}
	return newResult(rendered, labels, made.FindMentionedAPIs(r.Capabilities.Unread, r.Values))
}

// withoutEmptySections removes the nulls that values.yaml has in place of the values of a sub-chart.
// Helm accepts them as defaults, but here the defaults are passed as values too.
func withoutEmptySections(c *chart.Chart, values map[string]any) map[string]any {
	for _, d := range c.Metadata().Dependencies {
		name := cmp.Or(d.Alias, d.Name)
		if values[name] == nil {
			delete(values, name)
		}
	}
	return values
}

// scrubbed removes secrets from the text of an error. It drops the original error if that
// contains secrets.
func scrubbed(err error, masker mask.Masker) error {
	var template *chart.TemplateError
	var output *chart.OutputError
	switch {
	case errors.As(err, &output) && masker.Show:
		return output.Unmask()
	case errors.As(err, &output):
		return output // its text has no values
	case errors.As(err, &template):
		return &chart.TemplateError{
			File:    template.File,
			Line:    template.Line,
			Column:  template.Column,
			Text:    masker.Scrub(template.Text),
			Callers: template.Callers,
		}
	}
	return masker.ScrubError(err)
}
