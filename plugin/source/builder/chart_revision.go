package builder

import (
	"context"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// newRevisionSearch returns Release.FindRevisionUsers. It compares samples, so that random values don't count.
func (m modes) newRevisionSearch(revision int) func(context.Context) ([]object.Ref, error) {
	if !m.asksForRevision() {
		return nil
	}
	m = m.withRequest(m.request) // the build changes the objects of its renderings
	m.request.Release.Upgrade = revision > 1
	return func(ctx context.Context) (users []object.Ref, err error) {
		current, err := m.renderPodTemplates(ctx, revision)
		if err != nil {
			return nil, err
		}
		next, err := m.renderPodTemplates(ctx, revision+1)
		if err != nil {
			return nil, err
		}
		for _, ref := range slices.SortedFunc(maps.Keys(current), object.CompareRefs) {
			if !object.Equal(current[ref], next[ref]) {
				users = append(users, ref)
			}
		}
		return users, nil
	}
}

func (m modes) renderPodTemplates(ctx context.Context, revision int) (map[object.Ref]map[string]any, error) {
	m.request.Release.Revision = revision
	result, err := m.renderSample(ctx, chart.FirstSample)
	if err != nil {
		return nil, err
	}
	templates := map[object.Ref]map[string]any{}
	for _, o := range result.Objects {
		if kinds.IsWorkload(o.Ref()) {
			templates[o.Ref()] = kinds.Template(o.Ref(), o.Body)
		}
	}
	return templates, nil
}
