package skeleton

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// Omitted is a file or directory of a chart that the package doesn't get.
type Omitted struct{ Path, Reason string }

const readmeFile = "docs/README.md"

// FromChart returns the files of a package that installs a chart. The chart's values are the
// settings of the package. Its templates and defaults stay unchanged.
func FromChart(c *chart.Chart, name string) ([]File, []Omitted, error) {
	if err := CheckName(name); err != nil {
		return nil, nil, err
	}
	m := c.Metadata()
	if m.Library {
		return nil, nil, fmt.Errorf("chart %s is a library, which can't be installed", m.Name)
	}
	kept, omitted, err := selectFiles(c)
	if err != nil {
		return nil, nil, err
	}
	added, err := generateFiles(c, name)
	if err != nil {
		return nil, nil, fmt.Errorf("wrap chart %s: %w", c.Metadata().Name, err)
	}
	return append(kept, added...), omitted, nil
}

// selectFiles returns the files of the chart that the package keeps.
func selectFiles(c *chart.Chart) (kept []File, omitted []Omitted, err error) {
	all := c.Files()
	hasDocs := slices.ContainsFunc(all, func(f chart.File) bool { return f.Name == readmeFile })
	for _, f := range all {
		top := strings.SplitAfter(f.Name, "/")[0]
		switch {
		case isReserved(top) && c.Mentions(`"`+top, nil):
			return nil, nil, fmt.Errorf("chart %s reads %s, but packages reserve this name: rename it in the chart",
				c.Metadata().Name, top)
		case isReserved(top):
			omitted = append(omitted, Omitted{top, "packages reserve this name"})
		case bundle.Hidden(f.Name):
			omitted = append(omitted, Omitted{f.Name, "hidden"})
		case isTest(f):
			omitted = append(omitted, Omitted{f.Name, "applications don't run tests"})
		case f.Name == "README.md" && !hasDocs:
			kept = append(kept, File{Name: readmeFile, Data: f.Data})
		default:
			kept = append(kept, File{Name: f.Name, Data: f.Data})
		}
	}
	return kept, slices.Compact(omitted), nil
}

func isReserved(name string) bool {
	return slices.Contains([]string{bundle.DefinitionFile, bundle.DigestsFile, bundle.VersionFile, bundle.ChangelogFile, "hooks/", "images/", "openapi/"}, name)
}

var (
	testPath   = regexp.MustCompile(`(^|/)templates/tests?/[^_][^/]*$`)
	definition = regexp.MustCompile(`\{\{-?\s*define\s`)
)

// isTest reports whether a template only serves "helm test".
func isTest(f chart.File) bool {
	return testPath.MatchString(f.Name) && strings.Contains(string(f.Data), "helm.sh/hook") && !definition.Match(f.Data)
}

// generateFiles returns the files that make a chart a package.
func generateFiles(c *chart.Chart, name string) ([]File, error) {
	outline, err := c.Outline()
	if err != nil {
		return nil, err
	}
	files, err := readEmbedded("wrapper", name)
	if err != nil {
		return nil, err
	}
	for i, f := range files {
		if f.Name == "instance.yaml" {
			files[i].Name = "templates/" + strings.Repeat("first/", max(outline.Depth, 1)) + f.Name
		}
	}
	about, err := yamlio.Encode(describeChart(c.Metadata(), name))
	if err != nil {
		return nil, err
	}
	settings, err := yamlio.Encode(settingsSchema(outline.Values))
	if err != nil {
		return nil, err
	}
	return append(files,
		File{Name: bundle.DefinitionFile, Data: about},
		File{Name: bundle.SettingsSchemaFile, Data: append([]byte(settingsComment), settings...)},
	), nil
}

// lowerBound matches a constraint that every later version of Kubernetes meets too.
var lowerBound = regexp.MustCompile(`^\s*(?:>=|\^)\s*v?(1\.\d+)(?:\.\d+)?(?:-0)?\s*$`)

// describeChart returns the content of package.yaml.
func describeChart(m chart.Metadata, name string) map[string]any {
	about := map[string]any{
		"apiVersion": "v1", "type": "Application", "name": name, "stage": "Experimental", "category": "Other",
		"descriptions": map[string]any{"en": cmp.Or(m.Description, "Installs the chart "+m.Name+".")},
	}
	// As a requirement, an upper bound would uninstall the application when the cluster is upgraded.
	bound := lowerBound.FindStringSubmatch(m.KubeVersion)
	if bound != nil {
		about["requirements"] = map[string]any{"kubernetes": map[string]any{"constraint": ">= " + bound[1]}}
	}
	return about
}
