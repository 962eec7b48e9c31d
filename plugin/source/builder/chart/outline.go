package chart

import (
	"cmp"
	"path"
	"regexp"
	"strings"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Outline describes a chart with all its sub-charts, enabled or not.
type Outline struct {
	// Values has every known value with its default. A value that only templates name is nil.
	Values map[string]any
	// Depth is the number of directories above the deepest template that the engine runs. The
	// engine runs deeper templates first.
	Depth int
}

// Outline returns the outline without rendering the chart.
func (c *Chart) Outline() (Outline, error) {
	loaded, err := c.load()
	if err != nil {
		return Outline{}, err
	}
	return outline(loaded), nil
}

var valuePath = regexp.MustCompile(`\.Values((?:\)*\.\w+)+)`)

func outline(c *helmchart.Chart) Outline {
	o := Outline{Values: map[string]any{}}
	addMissing(o.Values, c.Values)
	for _, t := range c.Templates {
		if !strings.HasPrefix(path.Base(t.Name), "_") {
			o.Depth = max(o.Depth, strings.Count(t.Name, "/"))
		}
		for _, m := range valuePath.FindAllSubmatch(t.Data, -1) {
			addMissing(o.Values, nest(strings.ReplaceAll(string(m[1][1:]), ")", "")))
		}
	}
	for _, child := range c.Dependencies() {
		sub := outline(child)
		if strings.EqualFold(child.Metadata.Type, "library") {
			addMissing(o.Values, sub.Values) // its helpers get the values of the caller
			continue
		}
		o.Depth = max(o.Depth, sub.Depth+2) // charts/NAME/
		addMissing(o.Values, map[string]any{child.Name(): sub.Values, "global": sub.Values["global"]})
		for _, d := range c.Metadata.Dependencies {
			if d.Name == child.Name() {
				addMissing(o.Values, map[string]any{cmp.Or(d.Alias, d.Name): sub.Values})
			}
		}
	}
	for _, d := range c.Metadata.Dependencies {
		for condition := range strings.SplitSeq(d.Condition, ",") {
			addMissing(o.Values, nest(strings.TrimSpace(condition)))
		}
		for _, tag := range d.Tags {
			addMissing(o.Values, map[string]any{"tags": map[string]any{tag: nil}})
		}
	}
	return o
}

// nest converts a.b to {a: {b: nil}}.
func nest(dotted string) map[string]any {
	key, rest, more := strings.Cut(strings.TrimPrefix(dotted, "."), ".")
	switch {
	case key == "":
		return nil
	case more:
		return map[string]any{key: nest(rest)}
	default:
		return map[string]any{key: nil}
	}
}

// addMissing copies the values that are missing or nil in to.
func addMissing(to, from map[string]any) {
	for key, value := range from {
		have, isMap := to[key].(map[string]any)
		more, bothMaps := value.(map[string]any)
		switch {
		case to[key] == nil:
			to[key] = object.Copy(value)
		case isMap && bothMaps:
			addMissing(have, more)
		}
	}
}
