package lint

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/lint/flow"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// tplSettings warns if a template runs settings as a template, with access to all data for
// templates.
func tplSettings(p *Package) []report.Finding {
	var all []report.Finding
	for _, call := range flow.Find(p.Files, p.SettingsProperties) {
		all = append(all, report.Finding{
			Severity: report.Warning,
			File:     call.File,
			Line:     call.Line,
			Text: "tpl runs " + call.Setting + " as a template: the author of the settings can read all data of the templates, " +
				"including the registry credentials. Print the value without tpl, or pass tpl a dict with only the data that it needs",
		})
	}
	return all
}

// findUnstable renders the package again, as the controller does after a restart.
func findUnstable(ctx context.Context, p *render.Prepared, r render.Request, first *render.Result) []object.Object {
	r.Lookup = func(_ context.Context, _, kind, _, name string) (map[string]any, error) {
		for _, o := range first.All() {
			if o.GVK().Kind == kind && o.Name() == name {
				return object.FoldStringData(object.Copy(o.Body)), nil
			}
		}
		return map[string]any{}, nil
	}
	second, _ := p.Render(ctx, r) // other rules report the errors
	third, _ := p.Render(ctx, r)
	if second == nil || third == nil {
		return nil
	}
	return slices.DeleteFunc(second.Objects, func(o object.Object) bool {
		return slices.ContainsFunc(third.Objects, func(again object.Object) bool {
			return again.Ref() == o.Ref() && object.Equal(again.Body, o.Body)
		})
	})
}

func checkGeneratedValues(p *Package, found func(report.Severity, string, string)) {
	for _, o := range p.Unstable {
		rules, err := nelm.Read(o)
		if err == nil && rules.During(nelm.Upgrade) && !rules.Has(nelm.SkipUpdate) {
			found(report.Warning, templateOf(o), nameObject(o)+" has a generated value, which every restart of the controller changes. Read the existing value with lookup")
		}
	}
}
