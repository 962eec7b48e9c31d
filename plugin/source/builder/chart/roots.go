package chart

import (
	"maps"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	helmchart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// The engine gives each chart one map of top-level names (.Values, .Release, …). All
// templates of the chart share the map, and callers can't add to it. addRoots therefore
// adds a template to each chart that calls a function, and the function adds to the
// map. The engine renders the deepest files first, so the path of this template is
// deeper than any other. A test checks this order.
const (
	rootsFunc = "tazunaRoots"
	rootsText = "{{ " + rootsFunc + " $ }}"
	rootsBase = "roots"
)

// rootsFrom returns the template function. It copies the roots, so that changes by a
// template don't outlive the render.
func rootsFrom(roots map[string]any) func(common.Values) string {
	added := object.Copy(roots)
	return func(of common.Values) string {
		maps.Copy(of, added)
		return ""
	}
}

// addRoots adds the template to the chart and its sub-charts.
func addRoots(c *helmchart.Chart) {
	depth := maxTemplateDepth(c) + 1
	name := "templates/" + strings.Repeat("~/", depth) + rootsBase
	var add func(*helmchart.Chart)
	add = func(c *helmchart.Chart) {
		c.Templates = append(slices.Clip(c.Templates), &common.File{Name: name, Data: []byte(rootsText)})
		for _, child := range c.Dependencies() {
			add(child)
		}
	}
	add(c)
}

func maxTemplateDepth(c *helmchart.Chart) int {
	depth := 0
	for _, t := range c.Templates {
		depth = max(depth, strings.Count(c.ChartFullPath()+"/"+t.Name, "/"))
	}
	for _, child := range c.Dependencies() {
		depth = max(depth, maxTemplateDepth(child))
	}
	return depth
}

// isRoots reports whether file is the template that addRoots has added.
func isRoots(file string) bool {
	return strings.HasSuffix(file, "/~/"+rootsBase)
}
