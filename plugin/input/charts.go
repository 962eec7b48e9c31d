package input

import (
	"context"
	"errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
)

// Charts returns the charts of the selected manifests without rendering them. The builder can find
// their latest versions.
func (loader *Loader) Charts(ctx context.Context, s Source) ([]build.ChartUse, build.Builder, error) {
	l, err := loader.Load(s)
	if err != nil {
		return nil, build.Builder{}, err
	}
	if !l.File.DescribesProject {
		return nil, build.Builder{}, errors.New("plain objects have no charts: -f must name a tazuna.yaml")
	}
	builder, err := loader.newBuilder(l, BuildOptions{})
	if err != nil {
		return nil, builder, err
	}
	var all []build.ChartUse
	for i, m := range l.Manifests {
		if !l.Selected[m.Name] {
			continue
		}
		uses, err := builder.Charts(ctx, m)
		if err != nil {
			return nil, builder, err
		}
		place := l.FileManifests()[i]
		for _, u := range uses {
			if u.File == "" {
				u.File = place.File
				u.Line = place.Line
			}
			all = append(all, u)
		}
	}
	return all, builder, nil
}
