package chart

import (
	"maps"
	"slices"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// findMisplacedValues finds values of sub-charts that aren't maps. Helm's own error for them
// would print the value.
func findMisplacedValues(c *helmchart.Chart, given map[string]any, prefix string) []yamlio.Finding {
	all := loader.MergeMaps(c.Values, given)
	var findings []yamlio.Finding
	for _, name := range subNames(c) {
		value, present := all[name]
		_, own := c.Values[name]
		if !present || (value == nil && own) { // Helm drops such a null
			continue
		}
		sub, isMap := value.(map[string]any)
		if !isMap {
			findings = append(findings, yamlio.Finding{
				File: c.ChartFullPath() + "/values.yaml",
				Key:  prefix + name,
				Text: "wanted a mapping with the values of the sub-chart, found " + object.TypeName(value),
			})
			continue
		}
		for _, child := range c.Dependencies() {
			if child.Name() == name {
				findings = append(findings, findMisplacedValues(child, sub, prefix+name+".")...)
			}
		}
	}
	return findings
}

// dropEmptySections removes a null that a chart has for the values of a sub-chart. It is what
// remains when all lines below the key are commented out.
func dropEmptySections(c *helmchart.Chart) {
	for _, name := range subNames(c) {
		if c.Values[name] == nil {
			delete(c.Values, name)
		}
	}
	for _, child := range c.Dependencies() {
		dropEmptySections(child)
	}
}

// subNames returns the keys under which sub-charts read their values.
func subNames(c *helmchart.Chart) []string {
	names := map[string]bool{}
	for _, child := range c.Dependencies() {
		names[child.Name()] = true
	}
	for _, d := range c.Metadata.Dependencies {
		if d.Alias != "" {
			delete(names, d.Name)
		}
	}
	for _, d := range c.Metadata.Dependencies {
		if d.Alias != "" {
			names[d.Alias] = true
		} else {
			names[d.Name] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// warnOfChangedTypes warns about values whose type differs from the chart's default, such as text
// instead of a map. Helm uses such values too, but templates rarely expect them.
func warnOfChangedTypes(c *helmchart.Chart, given map[string]any, prefix string) []object.Warning {
	warnings := compareShapes(c.ChartFullPath()+"/values.yaml", c.Values, given, prefix)
	all := loader.MergeMaps(c.Values, given)
	for _, child := range c.Dependencies() {
		sub, _ := all[child.Name()].(map[string]any)
		warnings = append(warnings, warnOfChangedTypes(child, sub, prefix+child.Name()+".")...)
	}
	return warnings
}

func compareShapes(file string, own, given map[string]any, prefix string) []object.Warning {
	var warnings []object.Warning
	for _, key := range slices.Sorted(maps.Keys(given)) {
		mine, known := own[key]
		if !known || mine == nil || given[key] == nil {
			continue
		}
		mineMap, mineIsMap := mine.(map[string]any)
		givenMap, givenIsMap := given[key].(map[string]any)
		switch {
		case mineIsMap && givenIsMap:
			warnings = append(warnings, compareShapes(file, mineMap, givenMap, prefix+key+".")...)
		case mineIsMap != givenIsMap:
			warnings = append(warnings, object.Warning{
				Origin: object.Origin{File: file},
				Text: prefix + key + ": the chart has " + object.TypeName(mine) + " here, the values have " +
					object.TypeName(given[key]) + ", which is used",
			})
		}
	}
	return warnings
}
