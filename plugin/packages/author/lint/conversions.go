package lint

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render/values"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// checkConversions finds conversions that damage settings in the current format. An Application without
// settingsVersion sends such settings through all conversions.
func checkConversions(p *Package, found func(report.Severity, string, string)) {
	if len(p.Conversions) == 0 || p.Schemas.Settings == nil {
		return
	}
	const dir, advice = "openapi/conversions", `an Application without settingsVersion is converted too, so guard each step, as in 'if has("old") then … end'`
	sources := values.Sources{Conversions: p.Conversions}
	example := p.Schemas.Settings.Example()
	converted, err := sources.Convert(context.Background(), example, 1)
	if err != nil {
		found(report.Warning, dir, fmt.Sprintf("settings in the current format fail: %v; %s", err, advice))
		return
	}
	lost := findChanged(example, converted)
	varied, _ := changeScalars(example).(map[string]any)
	if converted, err := sources.Convert(context.Background(), varied, 1); err == nil { // varied may be invalid
		maps.Copy(lost, findChanged(varied, converted))
	}
	if len(lost) > 0 {
		paths := strings.Join(wording.Shorten(slices.Sorted(maps.Keys(lost)), 5), ", ")
		found(report.Warning, dir, fmt.Sprintf("the conversions overwrite %s of settings in the current format; %s",
			paths, advice))
	}
}

// findChanged returns the settings that a conversion has changed or removed.
func findChanged(before, after map[string]any) map[string]report.Leaf {
	leaves := report.Leaves(before)
	maps.DeleteFunc(leaves, func(_ string, l report.Leaf) bool {
		value, _ := l.In(after)
		return object.Equal(l.Value, value)
	})
	return leaves
}

// changeScalars changes every scalar. That reveals a conversion that resets a setting to its default.
func changeScalars(value any) any {
	switch v := value.(type) {
	case map[string]any:
		out := map[string]any{}
		for key, item := range v {
			out[key] = changeScalars(item)
		}
		return out
	case string:
		return v + "1"
	case bool:
		return !v
	case int64:
		return v + 1
	case float64:
		return v + 1
	}
	return value
}
