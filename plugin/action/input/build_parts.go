package input

import (
	"cmp"
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
)

// builtPart is the outcome for one item of Loaded.Manifests. Adjacent items with one name are parts of a manifest.
type builtPart struct {
	result builder.Result
	err    error
}

// buildParts builds the unselected manifests last, because the selected ones show whether the run needs them.
func (l *Loaded) buildParts(ctx context.Context, common builder.Builder, o BuildOptions) []builtPart {
	parts := make([]builtPart, len(l.Manifests))
	var postponed []int
	var selected []builder.Result
	for i, m := range l.Manifests {
		if o.NeedsUnselected != nil && !l.Selected[m.Name] {
			postponed = append(postponed, i)
			continue
		}
		parts[i] = l.buildPart(ctx, common, o, m)
		if l.Selected[m.Name] && parts[i].err == nil {
			selected = addPart(selected, m.Name, parts[i].result)
		}
	}
	common.MaySkip = len(postponed) > 0 && !o.NeedsUnselected(selected)
	for _, i := range postponed {
		parts[i] = l.buildPart(ctx, common, o, l.Manifests[i])
	}
	return parts
}

func (l *Loaded) buildPart(ctx context.Context, b builder.Builder, o BuildOptions, m builder.Manifest) builtPart {
	b.Unresolved = b.Unresolved || !l.Selected[m.Name]
	b.FindUnusedValues = l.Source.FindUnusedValues && l.Selected[m.Name]
	b.Namespace = cmp.Or(o.Namespaces[m.Name], b.Namespace)
	b.Overrides = l.selectOverrides(m.Name)
	b.Overrides.Images = slices.Concat(b.Overrides.Images, o.Images[m.Name])
	if values, isKept := o.Values[m.Name]; isKept {
		b.Overrides.Values = values
	}
	b.HelmUpgrade = o.HelmUpgrade
	b.HideValues = o.HideValues
	if o.History != nil {
		b.History = o.History(m.Name, b.Namespace)
	}
	result, err := buildTraced(ctx, b, m)
	return builtPart{result, err}
}

// addPart joins a part with the last result, if that has the same name.
func addPart(results []builder.Result, name string, part builder.Result) []builder.Result {
	last := len(results) - 1
	if last >= 0 && results[last].Manifest == name {
		results[last].Add(part)
		return results
	}
	part.Manifest = name
	return append(results, part)
}
