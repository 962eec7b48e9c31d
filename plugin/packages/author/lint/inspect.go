package lint

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// Inspection has the inputs for Inspect, except the package.
type Inspection struct {
	// Dir is the directory with the files of the package.
	Dir string
	// Findings are the findings from reading the bundle.
	Findings []yamlio.Finding
	// Settings are the user's settings. If they are nil, example settings are used.
	Settings map[string]any
	// Format is their settingsVersion. 0 is the latest.
	Format int
	// Loader reads the configuration of the hooks.
	Loader hook.Loader
	// Request has the instance and the platform for rendering.
	Request render.Request
	// Config lowers rules. ConfigFindings are the mistakes in its file.
	Config         Config
	ConfigFindings []report.Finding
	// Placeholders gives the unbuilt images of a source tree a digest. Don't set it before an
	// installation.
	Placeholders bool
}

// Inspect reads and renders a package, loads its hooks, and returns all findings, sorted. If a
// step fails, that is a finding, and checks that depend on the step are skipped. Inspect
// returns an error only if the context ends.
func Inspect(ctx context.Context, b *bundle.Bundle, in Inspection) (*report.Findings, error) {
	i := &inspector{in: in, masker: in.Request.Masker, looked: &Package{
		Files:       b.FS,
		Instance:    in.Request.Instance.Name,
		Kinds:       in.Request.Kinds,
		Conversions: b.Conversions,
		GoPrograms:  b.GoPrograms(),
		Config:      in.Config,
	}}
	i.ofFiles(in.Findings, "package")
	if b.IsModule() {
		return report.NewFindings(b.Definition.Name, i.found), nil
	}
	i.found = append(i.found, in.ConfigFindings...)
	if in.Placeholders {
		i.looked.UnbuiltImages = b.UnbuiltImages()
		b = b.WithPlaceholders()
	}
	i.looked.Images = b.Digests
	i.render(ctx, b)
	i.checkHooks(ctx)
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	i.found = append(i.found, Check(i.looked)...)
	for n := range i.found {
		i.found[n].Text = i.masker.Scrub(i.found[n].Text)
	}
	return report.NewFindings(b.Definition.Name, i.found), nil
}

// inspector collects findings.
type inspector struct {
	in     Inspection
	looked *Package
	found  []report.Finding
	// masker hides secret settings in findings. Templates can copy settings to any place.
	masker mask.Masker
}

func (i *inspector) add(severity report.Severity, rule, file string, line int, text string) {
	i.found = append(i.found, report.Finding{Severity: severity, Rule: rule, File: file, Line: line, Text: text})
}

// ofFiles adds findings about files.
func (i *inspector) ofFiles(findings []yamlio.Finding, rule string) {
	for _, f := range findings {
		i.found = append(i.found, convertFinding(f, report.Severity(f.Severity), rule))
	}
}

func convertFinding(f yamlio.Finding, severity report.Severity, rule string) report.Finding {
	if f.Key != "" {
		f.Text = f.Key + ": " + f.Text
	}
	return report.Finding{Severity: severity, Rule: rule, File: f.File, Line: f.Line, Text: f.Text}
}

// render computes settings and values, and renders the objects.
func (i *inspector) render(ctx context.Context, b *bundle.Bundle) {
	p, findings, err := render.Prepare(ctx, b, render.Inputs{
		Settings: i.in.Settings,
		Format:   i.in.Format,
		Complete: true,
	})
	i.ofFiles(findings, "schema")
	if bundle.AsError(findings) != nil {
		return // the error has the same findings
	}
	if bundle.LeadsOut(err) {
		i.linksOut(b.FS, err)
		return
	}
	if i.lacksFile() {
		return // other mistakes may be caused by the missing file
	}
	if errors.Is(err, render.ErrNoExample) {
		i.add(report.Warning, "settings", "templates", 0, "not checked: "+err.Error())
		return
	}
	if err != nil {
		i.addError("settings", err)
		return
	}
	s := p.Sources.Schemas.Settings
	if s != nil {
		i.looked.SettingsProperties = s.Properties()
	}
	i.looked.Values = p.Values
	i.looked.Schemas = p.Sources.Schemas
	i.masker = p.HideSettings(i.in.Request.Masker, i.in.Request.Instance, nil)
	if err := p.CheckValues(ctx, schema.Check{}); err != nil {
		i.addError("values", err)
	}
	if p.Template == nil || b.Definition.Name == "" {
		return // without the name, the result would be wrong
	}
	rendered, err := p.Render(ctx, i.in.Request)
	i.masker = p.HideSettings(i.in.Request.Masker, i.in.Request.Instance, rendered)
	if rendered == nil {
		i.addError("template", err)
		return
	}
	// An error here means that objects are outside the instance's space. Other rules report
	// that.
	i.looked.IsRendered = true
	i.looked.DefaultsFailures = i.renderDefaults(ctx, b)
	i.looked.Objects = rendered.All()
	i.looked.Unstable = findUnstable(ctx, p, i.in.Request, rendered)
	if slices.ContainsFunc(i.looked.Objects, func(o object.Object) bool { return o.Namespace() != "" }) {
		i.looked.FollowsNamespace = findNamespaceFollowers(ctx, p, i.in.Request)
	}
	for _, w := range rendered.Warnings {
		i.add(report.Warning, "template", inPackage(w.Origin.File), 0, withoutPlace(w))
	}
}

// findNamespaceFollowers renders the package for another namespace, and returns the objects that
// move there. If that fails, every namespace counts as fixed.
func findNamespaceFollowers(ctx context.Context, p *render.Prepared, r render.Request) map[object.Origin]bool {
	r.Instance.Namespace = fmt.Sprintf("lint-%x", crc32.ChecksumIEEE([]byte(r.Instance.Namespace)))
	follows := map[object.Origin]bool{}
	moved, _ := p.Render(ctx, r)
	if moved != nil {
		for _, o := range moved.All() {
			follows[o.Origin] = o.Namespace() == r.Instance.Namespace
		}
	}
	return follows
}

// lacksFile reports whether a file other than package.yaml couldn't be read at all.
func (i *inspector) lacksFile() bool {
	return slices.ContainsFunc(i.in.Findings, func(f yamlio.Finding) bool {
		return f.Severity == bundle.Error && f.Line == 0 && f.Key == "" && f.File != bundle.DefinitionFile
	})
}

// linksOut reports every link out of the package that isn't reported yet. It skips hooks and
// icons, because other rules check them. err is the error for the first link.
func (i *inspector) linksOut(files fs.FS, err error) {
	var links []string
	walkErr := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case name == "hooks" && entry.IsDir():
			return fs.SkipDir
		case entry.Type()&fs.ModeSymlink != 0:
			_, err := fs.Stat(files, name)
			if bundle.LeadsOut(err) {
				links = append(links, name)
			}
		}
		return nil
	})
	if walkErr != nil || len(links) == 0 {
		i.add(report.Error, "package", "templates", 0, errors.Join(err, walkErr).Error())
	}
	for _, link := range links {
		isAboutLink := func(f report.Finding) bool { return f.File == link }
		if !isIcon(link) && !slices.ContainsFunc(i.found, isAboutLink) {
			i.add(report.Error, "package", link, 0, bundle.LinkOut)
		}
	}
}

// addError converts an error to findings, one for each position that the error names.
func (i *inspector) addError(rule string, err error) {
	var invalid *schema.InvalidError
	var template *chart.TemplateError
	var objects *chart.OutputError
	switch {
	case errors.As(err, &invalid):
		for _, f := range invalid.Faults {
			i.add(report.Error, rule, f.File, f.Line, strings.TrimPrefix(f.Path+": "+f.Text, ": "))
		}
	case errors.As(err, &template) && template.File != "":
		i.add(report.Error, rule, inPackage(template.File), template.Line, template.Text)
	case errors.As(err, &objects):
		for _, f := range objects.Findings {
			i.add(report.Error, rule, inPackage(f.File), 0, outputText(f))
		}
	default:
		i.add(report.Error, rule, "templates", 0, err.Error())
	}
}

// outputText adds the document and the line to the text, because they refer to the rendered
// output and not to the template.
func outputText(f yamlio.Finding) string {
	f.File = "its output"
	return f.String()
}

func withoutPlace(w object.Warning) string {
	w.Origin = object.Origin{}
	return w.String()
}

// inPackage removes the name of the chart from a path of Helm.
func inPackage(file string) string {
	if _, inside, ok := strings.Cut(file, "/"); ok {
		return inside
	}
	return file
}

// checkHooks loads the hooks and reports their mistakes.
func (i *inspector) checkHooks(ctx context.Context) {
	set, err := i.in.Loader.Load(ctx, i.in.Dir)
	var load *hook.LoadError
	switch {
	case errors.As(err, &load):
		for _, f := range load.Failures {
			i.hookFailed(f)
		}
	case err != nil:
		i.add(report.Error, "hooks", "hooks", 0, err.Error())
	}
	if set == nil {
		return
	}
	i.looked.Hooks = set.Hooks
	i.looked.UnlistedHooks = i.in.Loader.FindUnlisted(ctx, set)
	for _, w := range set.Warnings {
		i.add(report.Warning, "hooks", w.File, 0, w.Text)
	}
}

func (i *inspector) hookFailed(f hook.LoadFailure) {
	var config *yamlio.Error
	var failed *hook.Error
	switch {
	case errors.As(f.Err, &config):
		for _, finding := range config.Findings {
			i.add(report.Error, "hooks", f.File, 0, finding.String())
		}
	case errors.As(f.Err, &failed):
		text := failed.Err.Error()
		if failed.Doing != "" {
			text = failed.Doing + ": " + text
		}
		if failed.Stderr != "" {
			text += "\n" + failed.Stderr
		}
		i.add(report.Error, "hooks", f.File, 0, text)
	default:
		i.add(report.Error, "hooks", f.File, 0, f.Err.Error())
	}
}
