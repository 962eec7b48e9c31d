package lint

import (
	"context"
	"io/fs"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// renderDefaults renders the package as an Application without settings does, and returns the failures. If the
// schema requires settings, it uses examples for only those. The failures are warnings, because the package
// works with other settings.
func (i *inspector) renderDefaults(ctx context.Context, b *bundle.Bundle) []report.Finding {
	_, err := fs.Stat(b.FS, "hooks")
	hasHooks := err == nil
	in := render.Inputs{Settings: map[string]any{}, Complete: hasHooks}
	situation := "without settings"
	p, _, err := render.Prepare(ctx, b, in)
	if err != nil && i.looked.Schemas.Settings != nil {
		in.Settings = i.looked.Schemas.Settings.SmallestExample()
		situation = "with only the required settings"
		p, _, err = render.Prepare(ctx, b, in)
	}
	if err != nil {
		return nil // the schema refuses such an Application before it is rendered
	}
	rendered, err := p.Render(ctx, i.in.Request)
	if rendered != nil {
		return nil
	}
	var failures inspector
	failures.addError("", err)
	for n := range failures.found {
		f := &failures.found[n]
		f.Severity = report.Warning
		f.Text = "an Application " + situation + " fails: " + f.Text +
			"\nAdd a default to the schema, such as \"default: {}\" for an object, or require the setting"
	}
	return failures.found
}

func listDefaultsFailures(p *Package) []report.Finding { return p.DefaultsFailures }
