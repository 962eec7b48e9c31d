package input

import (
	"context"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// CheckEach builds each manifest alone and without a cluster. It returns the errors of those that must
// be left out for the others to build. Of two manifests with the same object, that is the second.
func (h *Loader) CheckEach(ctx context.Context, s Source) (map[string]error, error) {
	l, err := h.Load(s)
	if err != nil {
		return nil, err
	}
	failed, owners := map[string]error{}, map[object.Ref]string{}
	for _, m := range l.Manifests {
		alone := *l
		alone.Manifests = []build.Manifest{m}
		objects, err := h.buildAlone(ctx, &alone)
		for _, o := range objects {
			if owner := owners[o.Ref()]; owner != "" && err == nil {
				err = fmt.Errorf("manifest %s has %s too", owner, o.Ref())
			}
		}
		if err != nil {
			failed[m.Name] = err
			continue
		}
		for _, o := range objects {
			owners[o.Ref()] = m.Name
		}
	}
	return failed, ctx.Err()
}

func (h *Loader) buildAlone(ctx context.Context, l *Loaded) ([]object.Object, error) {
	built, err := h.Build(ctx, l, BuildOptions{Unresolved: true})
	if err != nil {
		return nil, err
	}
	results, err := h.FinishOffline(ctx, built.Results, "default")
	if err != nil {
		return nil, err
	}
	return results[0].Objects, nil
}
