package chart

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"helm.sh/helm/v4/pkg/chart/common"
	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/engine"
	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/watchdog"
)

// Render renders the chart. A template can't be interrupted, so only a context of
// watchdog.WithLimit ends it early. It returns a *[TemplateError] for a failed template, an
// *[OutputError] for invalid output, and a *[yamlio.Error] for invalid values.
func (c *Chart) Render(ctx context.Context, r Request) (*Result, error) {
	klog.FromContext(ctx).V(2).Info("rendering a chart", "chart", c.metadata.Name, "revision", r.Release.Revision,
		"upgrade", r.Release.Upgrade, "sample", r.Sample)
	result, err := watchdog.Render(ctx, "chart "+c.metadata.Name, func() (*Result, error) { return c.render(ctx, r) })
	if err != nil {
		return nil, fmt.Errorf("chart %s: %w", c.metadata.Name, err)
	}
	return result, nil
}

// render repeats the random text of hashed files. If a file makes other calls in its second rendering, a call may have
// got the text of another one. Then it renders again, and such files repeat nothing. Their checksums change in each
// run, as with Helm.
func (c *Chart) render(ctx context.Context, r Request) (*Result, error) {
	generating := &generators{sample: r.Sample, pins: r.Pins.selectFor(r), hashed: newHashedFiles(nil)}
	result, err := c.renderWith(ctx, r, generating)
	if len(generating.hashed.uneven) == 0 {
		return result, err
	}
	generating = &generators{sample: r.Sample, pins: generating.pins, hashed: newHashedFiles(generating.hashed.uneven)}
	return c.renderWith(ctx, r, generating)
}

func (c *Chart) renderWith(ctx context.Context, r Request, generating *generators) (*Result, error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	if err := r.check(); err != nil {
		return nil, err
	}
	prepared, err := c.prepare(r)
	if err != nil {
		return nil, err
	}
	files := prepared.files() // before addRoots adds a template
	funcs := generating.funcs()
	maps.Copy(funcs, ReplacedFunctions())
	funcs[guardFunc] = guardText
	rewrite := c.compiled.guardTemplate
	if r.DebugFunctions {
		rewrite = func(t *common.File) *common.File { return rewriteFile(rewriteFile(t, rewriteDebugCalls), guardCalls) }
		maps.Copy(funcs, r.Debug.funcs())
		funcs[guardFunc] = func(text string) (string, error) { return guardText(rewriteDebugCalls(text)) }
	}
	rewriteTemplates(prepared.chart, rewrite)
	markHashedFiles(prepared.chart)
	addRoots(prepared.chart)
	top, _ := prepared.values["Values"].(common.Values)
	seen := object.Copy(map[string]any(top)) // templates may change their values
	asked := &lookups{ctx: ctx, answer: r.Lookup}
	funcs["lookup"] = asked.lookup
	funcs[rootsFunc] = rootsFrom(r.Roots)
	e := engine.Engine{Strict: r.Strict, CustomTemplateFuncs: funcs}
	texts, err := e.RenderWithContext(ctx, prepared.chart, prepared.values)
	if err != nil {
		return nil, templateError(err, files)
	}
	result := &Result{
		Warnings:   prepared.warnings,
		Lookups:    asked.asked,
		Values:     seen,
		Notes:      texts[prepared.chart.Name()+"/templates/"+notesFile],
		Generators: generating.called,

		RandomTexts: generating.texts,
	}
	if err := result.read(texts, r.StrictKeys, c.newKeyTest(seen)); err != nil {
		return nil, err
	}
	if r.SkipCRDs {
		result.OmitsCRDs = len(prepared.chart.CRDObjects()) > 0
		return result, nil
	}
	return result, result.readCRDs(prepared.chart)
}

// lookups answers the lookups of templates and records them.
type lookups struct {
	ctx    context.Context //nolint:containedctx // of one render, which is a template function's scope
	answer LookupFunc
	asked  []Lookup
}

func (l *lookups) lookup(apiVersion, kind, namespace, name string) (map[string]any, error) {
	question := Lookup{APIVersion: apiVersion, Kind: kind, Namespace: namespace, Name: name}
	if !slices.Contains(l.asked, question) {
		l.asked = append(l.asked, question)
	}
	if l.answer == nil {
		return map[string]any{}, nil
	}
	found, err := l.answer(l.ctx, apiVersion, kind, namespace, name)
	if err != nil {
		return map[string]any{}, err
	}
	if found == nil {
		return map[string]any{}, nil
	}
	return found, nil
}

// files returns all templates by the paths that the engine's errors use.
func (p *prepared) files() map[string][]byte {
	files := map[string][]byte{}
	var add func(*helmchart.Chart)
	add = func(c *helmchart.Chart) {
		for _, t := range c.Templates {
			files[c.ChartFullPath()+"/"+t.Name] = t.Data
		}
		for _, child := range c.Dependencies() {
			add(child)
		}
	}
	add(p.chart)
	return files
}
