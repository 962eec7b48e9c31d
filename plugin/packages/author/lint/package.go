package lint

import (
	"io/fs"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/confine"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// Package has the data that rules check.
type Package struct {
	// Files has the files of the bundle.
	Files fs.FS
	// Instance is the name of the instance used for rendering.
	Instance string
	// Images maps names to the digests in images_digests.json.
	Images map[string]string
	// Objects are all rendered objects, including Helm hooks. They are nil if rendering failed.
	// Rules then skip them.
	Objects []object.Object
	// Values are the values used for rendering.
	Values map[string]any
	// SettingsProperties lists the properties at the top of the settings schema.
	SettingsProperties []string
	Schemas            schema.Set
	// Hooks are the hooks that could be loaded.
	Hooks []*hook.Hook
	// Kinds reports the scope of a kind, if it is known.
	Kinds confine.Kinds
}

// rule is a lint rule. It sets either check or lines.
type rule struct {
	name  string
	check func(p *Package, found func(report.Severity, string, string))
	// lines is used by rules that know the line of a finding.
	lines func(p *Package) []report.Finding
}

func rules() []rule {
	return []rule{
		{name: "docs", check: docs},
		{name: "icon", check: icon},
		{name: "instance-prefix", check: instancePrefix},
		{name: "name-length", check: nameLength},
		{name: string(confine.Namespace), check: reach(confine.Namespace)},
		{name: string(confine.Scope), check: reach(confine.Scope)},
		{name: "workload", check: workload},
		{name: "pdb", check: disruptionBudget},
		{name: "service-port", check: servicePort},
		{name: "images", check: images},
		{name: "annotations", check: annotations},
		{name: "keep-data", check: keepData},
		{name: "orphans", check: orphans},
		{name: "endpoint", check: endpoint},
		{name: "tpl-settings", lines: tplSettings},
		{name: "undeclared-value", lines: undeclaredValues},
		{name: "null", check: nulls},
		{name: "blind-hook", check: blindHooks},
	}
}

// Check applies all rules and returns their findings.
func Check(p *Package) []report.Finding {
	var all []report.Finding
	for _, r := range rules() {
		if r.lines != nil {
			for _, f := range r.lines(p) {
				f.Rule = r.name
				all = append(all, f)
			}
			continue
		}
		r.check(p, func(severity report.Severity, file, text string) {
			all = append(all, report.Finding{Severity: severity, Rule: r.name, File: file, Text: text})
		})
	}
	return all
}

// templateOf returns the path of an object's template in the bundle.
func templateOf(o object.Object) string { return inPackage(o.Origin.File) }

// called returns the name of an object for findings.
func called(o object.Object) string { return o.GVK().Kind + " " + o.Name() }
