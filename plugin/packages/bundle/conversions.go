package bundle

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/itchyny/gojq"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

const (
	conversionsDir = "openapi/conversions"
	// maxSettingsVersion limits the number of conversions, as on Deckhouse.
	maxSettingsVersion = 101
)

// Conversion has the jq programs that convert settings from the previous format to Version.
type Conversion struct {
	Version      int
	Expr         []string
	Descriptions map[string]string
}

// Program returns all steps as one jq program.
func (c Conversion) Program() string { return strings.Join(c.Expr, " | ") }

// conversions reads the conversions in their order. They must have the versions 2, 3 and so on.
func (r *bundleReader) conversions() error {
	entries, err := r.entries(conversionsDir)
	if err != nil {
		return err
	}
	var all []Conversion
	for _, entry := range entries {
		ext := path.Ext(entry.Name())
		if (ext != ".yaml" && ext != ".yml") || entry.Name() == "testcases.yaml" || Hidden(entry.Name()) {
			continue
		}
		f, err := r.file(path.Join(conversionsDir, entry.Name()))
		if err != nil {
			return err
		}
		if f != nil {
			c, findings := parseConversion(f)
			all = append(all, c)
			r.findings = append(r.findings, findings...)
		}
	}
	slices.SortFunc(all, func(a, b Conversion) int { return cmp.Compare(a.Version, b.Version) })
	for i, c := range all {
		if c.Version != i+2 {
			r.add(Error, conversionsDir, "wanted a file with version %d, found version %d: each version from 2 on needs one file",
				i+2, c.Version)
			return nil
		}
	}
	r.bundle.Conversions = all
	return nil
}

func parseConversion(f *File) (c Conversion, findings []yamlio.Finding) {
	p, value := openDocument(f.Data, f.Name, yamlio.Data)
	if value == nil {
		return c, p.findings()
	}
	p.mapping(value, "", false, []yamlio.Field{
		{Key: "version", Read: func(v *yamlio.Node, at string) { c.Version = int(p.Integer(v, at, 2, maxSettingsVersion)) }},
		{Key: "conversions", Read: func(v *yamlio.Node, at string) { c.Expr = p.FilledTexts(v, at) }},
		{Key: "description", Read: func(v *yamlio.Node, at string) { c.Descriptions = p.TextMap(v, at) }},
	})
	query, err := gojq.Parse(c.Program())
	if err == nil {
		_, err = gojq.Compile(query)
	}
	programs := cmp.Or(p.Lookup(value, "conversions"), value)
	if len(c.Expr) == 0 {
		p.Found(programs, "conversions", "wanted at least one jq program")
	} else if err != nil {
		p.Found(programs, "conversions", "invalid jq program: %s", err)
	}
	return c, p.findings()
}
