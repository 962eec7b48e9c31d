package lint

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/lint/flow"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// tplSettings warns if a template runs settings as a template, with access to all data for
// templates.
func tplSettings(p *Package) []report.Finding {
	var all []report.Finding
	for _, call := range flow.Find(p.Files, p.SettingsProperties) {
		all = append(all, report.Finding{
			Severity: report.Warning, File: call.File, Line: call.Line,
			Text: "tpl runs " + call.Setting + " as a template: the author of the settings can read all data of the templates, " +
				"including the registry credentials. Print the value without tpl, or pass tpl a dict with only the data that it needs",
		})
	}
	return all
}
