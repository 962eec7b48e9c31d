package lint

import (
	"io/fs"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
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
	// IsRendered is false if rendering has failed or was skipped.
	IsRendered bool
	// Objects are all rendered objects, including Helm hooks.
	Objects []object.Object
	// DefaultsFailures are the failures of a rendering without settings.
	DefaultsFailures []report.Finding
	// Unstable are the objects that differ in each rendering, even if lookup finds them.
	Unstable []object.Object
	// Values are the values used for rendering.
	Values map[string]any
	// SettingsProperties lists the properties at the top of the settings schema.
	SettingsProperties []string
	Schemas            schema.Set
	Conversions        []bundle.Conversion
	// Hooks are the hooks that could be loaded.
	Hooks []*hook.Hook
	// UnlistedHooks are the programs that report no hook for "hook list".
	UnlistedHooks []string
	// Kinds reports the scope of a kind, if it is known.
	Kinds confine.Kinds
	// FollowsNamespace has the objects that set the namespace of the instance, whichever that is.
	FollowsNamespace map[object.Origin]bool
	// UnbuiltImages maps the images with a placeholder digest to the directories of their sources.
	UnbuiltImages map[string]string
	// GoPrograms are the main packages below hooks/.
	GoPrograms []bundle.GoProgram
	Config     Config
}

// rule is a lint rule. It sets either check or lines.
type rule struct {
	name string
	// setting is LINTER.RULE in the Config. A rule without it can't be lowered.
	setting string
	check   func(p *Package, found func(report.Severity, string, string))
	// lines is used by rules that know the line of a finding.
	lines func(p *Package) []report.Finding
}

func rules() []rule {
	return []rule{
		{name: "docs", setting: "docs.readme", check: checkDocs},
		{name: "icon", setting: "icon.ext", check: newIconRule(iconFormat)},
		{name: "icon", setting: "icon.shape", check: newIconRule(iconShape)},
		{name: "icon", setting: "icon.size", check: newIconRule(iconSize)},
		{name: "icon", check: unreadableIcons},
		{name: "instance-prefix", setting: "templates.instance-prefix", check: instancePrefix},
		{name: "name-length", setting: "templates.name-length", check: nameLength},
		{name: string(confine.Namespace), setting: "templates.instance-namespace", check: checkReach(confine.Namespace, true)},
		{name: string(confine.Namespace), check: checkReach(confine.Namespace, false)},
		{name: string(confine.Scope), check: checkReach(confine.Scope, false)},
		{name: "workload", setting: "templates.workload", check: checkWorkload},
		{name: "pdb", setting: "templates.pdb", check: disruptionBudget},
		{name: "service-port", setting: "templates.service-port", check: servicePort},
		{name: "images", setting: "images.images", check: checkImages},
		{name: "images", check: emptyImages},
		{name: unbuiltRule, setting: "images.unbuilt", check: unbuiltImages},
		{name: unbuiltRule, setting: "hooks.unbuilt", check: uncompiledHooks},
		{name: "portable-hooks", setting: "hooks.portable-hooks", check: portableHooks},
		{name: "annotations", setting: "templates.annotations", check: checkAnnotations},
		{name: "keep-data", setting: "templates.keep-data", check: keepData},
		{name: "generated-value", setting: "templates.generated-value", check: checkGeneratedValues},
		{name: "orphans", setting: "templates.orphans", check: checkOrphans},
		{name: "endpoint", setting: "templates.endpoint", check: checkEndpoints},
		{name: "tpl-settings", setting: "templates.tpl-settings", lines: tplSettings},
		{name: "undeclared-value", setting: "templates.undeclared-value", lines: undeclaredValues},
		{name: "defaults", setting: "templates.defaults", lines: listDefaultsFailures},
		{name: "conversions", setting: "openapi.conversions", check: checkConversions},
		{name: "null", setting: "templates.null", check: checkNulls},
		{name: "blind-hook", setting: "hooks.blind-hook", check: blindHooks},
	}
}

// Check applies all rules and returns their findings.
func Check(p *Package) []report.Finding {
	var all []report.Finding
	for _, r := range rules() {
		for _, f := range r.run(p) {
			if severity, isReported := p.Config.limit(r.setting, f.Severity); isReported {
				f.Rule = r.name
				f.Severity = severity
				all = append(all, f)
			}
		}
	}
	return all
}

func (r rule) run(p *Package) (all []report.Finding) {
	if r.lines != nil {
		return r.lines(p)
	}
	r.check(p, func(severity report.Severity, file, text string) {
		all = append(all, report.Finding{Severity: severity, File: file, Text: text})
	})
	return all
}

// templateOf returns the path of an object's template in the bundle.
func templateOf(o object.Object) string { return inPackage(o.Origin.File) }

// nameObject returns the name of an object for findings.
func nameObject(o object.Object) string { return o.GVK().Kind + " " + o.Name() }
