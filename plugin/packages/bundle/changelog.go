package bundle

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// ParseChangelog parses changelog.yaml. All findings are warnings, because only catalogues use
// the file.
func ParseChangelog(data []byte, file string) (c Changelog, findings []yamlio.Finding) {
	defer func() {
		for i := range findings {
			findings[i].Severity = Warning
		}
	}()
	r, value := openDocument(data, file, yamlio.Data)
	if value == nil {
		return Changelog{}, r.findings()
	}
	r.Unknown = func(*yamlio.Node, string, []string) {} // Deckhouse allows any section
	r.Mapping(value, "", []yamlio.Field{
		{Key: "features", Read: func(v *yamlio.Node, at string) { c.Features = r.FilledTexts(v, at) }},
		{Key: "fixes", Read: func(v *yamlio.Node, at string) { c.Fixes = r.FilledTexts(v, at) }},
	}...)
	return c, r.findings()
}
