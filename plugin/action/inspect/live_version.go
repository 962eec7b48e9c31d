package inspect

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// findMainImage returns the image of the first container of a workload that keeps running, or "".
func findMainImage(e state.Entry, body map[string]any) string {
	ref := e.Key.Ref()
	containers := fields.MapsAt(kinds.PodSpec(ref, body), "containers")
	if len(containers) == 0 || !kinds.FindWorkload(ref.GroupKind()).RollsOut {
		return ""
	}
	return fields.TextAt(containers[0], "image")
}

// liveImages are the masked images of an object. main is empty if the object has no main image.
type liveImages struct {
	main string
	all  []string
}

func (r *Set) findLiveImages(masker mask.Masker, e state.Entry, u *unstructured.Unstructured) liveImages {
	if u == nil {
		return liveImages{}
	}
	ownRules := slices.Concat(rules.MaskRulesFor(&r.Rules, u.Object), e.MaskRules())
	shown := maskImages(masker.WithRules(ownRules), u.Object)
	return liveImages{main: shown[findMainImage(e, u.Object)], all: slices.Collect(maps.Values(shown))}
}

// listLiveImages returns ManifestStatus.Images.
func listLiveImages(objects []judgedObject) []string {
	main := sets.New[string]()
	all := sets.New[string]()
	for _, o := range objects {
		main.Insert(o.images.main)
		all.Insert(o.images.all...)
	}
	return slices.Concat(sets.List(main.Delete("")), sets.List(all.Difference(main)))
}

// maskImages maps each image of a live object to the text that may be shown for it.
func maskImages(masker mask.Masker, live map[string]any) map[string]string {
	body := maps.Clone(live)
	delete(body, "status") // an operator may list the images of earlier versions there
	images := override.ListImages(body)
	if len(images) == 0 {
		return nil
	}
	masked := override.ListImages(masker.One(body))
	shown := map[string]string{}
	for field, image := range images {
		switch {
		case masked[field] != image:
			shown[image] = mask.Hidden
		case shown[image] == "":
			shown[image] = image
		}
	}
	return shown
}

// AddRestoredCommits finds the commit of each manifest whose last run has failed and left the objects of an earlier
// one. It reads their histories, since a record only describes its last run.
func (r *Set) AddRestoredCommits(ctx context.Context, manifests []facts.ManifestStatus) error {
	var failed []*facts.ManifestStatus
	var addresses []state.Address
	for i, m := range manifests {
		if m.LastRun != nil && (m.LastRun.Result == history.RolledBack || m.LastRun.Result == history.Failed) {
			failed = append(failed, &manifests[i])
			addresses = append(addresses, m.Record.Address())
		}
	}
	histories, errs := r.source.ReadHistories(ctx, addresses)
	for i, m := range failed {
		if errs[i] != nil { // a viewer may lack the history, and still gets a status
			if m.LastRun.Result == history.RolledBack && !m.Record.LastRun.HasFailedChanges {
				// --atomic has undone everything, so the commit of the last good sync runs.
				m.Commit = m.Record.GitCommitHash
			}
			continue
		}
		restored, isRestored := histories[i].FindRestored()
		if isRestored {
			m.Commit = restored.Commit
			m.Uncommitted = restored.Uncommitted
		}
	}
	return ctx.Err()
}
