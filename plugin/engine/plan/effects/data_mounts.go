package effects

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// mount is a directory of a claim at a path in a container.
type mount struct{ path, subPath string }

// indexClaimMounts returns the mounts and devices of a workload by their claim.
func indexClaimMounts(ref object.Ref, body map[string]any) map[string][]mount {
	index := map[string][]mount{}
	byVolume := map[string][]mount{}
	for _, container := range kinds.Containers(kinds.PodSpec(ref, body)) {
		for _, m := range append(fields.MapsAt(container, "volumeMounts"), fields.MapsAt(container, "volumeDevices")...) {
			name := fields.TextAt(m, "name")
			subPath := fields.TextAt(m, "subPath") + fields.TextAt(m, "subPathExpr")
			byVolume[name] = append(byVolume[name], mount{path.Clean(fields.TextAt(m, "mountPath")), path.Clean(subPath)})
		}
	}
	for _, s := range listStorage(ref, body) {
		if len(s.claims) > 0 && len(byVolume[s.name]) > 0 {
			index[s.claims[0]] = append(index[s.claims[0]], byVolume[s.name]...)
		}
	}
	return index
}

// findUnmountedClaims reports the workloads that no longer see the data of a claim that stays. An unreadable
// claim counts as bound, so that --fail-on data needs no further right.
func findUnmountedClaims(ctx context.Context, cv *clusterView) (out []finding) {
	released := sync.OnceValue(cv.listReleasedClaims)
	for _, c := range cv.ListChanges() {
		if !c.IsEdit() || !c.StartsPods() || kinds.IsIdle(c.After) {
			continue
		}
		before := listStorage(c.Ref, c.Before)
		after := listStorage(c.Ref, c.After)
		if len(before) == 0 {
			continue
		}
		oldMounts := indexClaimMounts(c.Ref, c.Before)
		mounts := indexClaimMounts(c.Ref, c.After)
		for _, old := range before {
			_, isReplaced := findSuccessor(old, before, after, sameWorkload)
			if isReplaced || len(old.claims) == 0 {
				continue
			}
			ref := newRef(kinds.PersistentVolumeClaim, c.Ref.Namespace, old.claims[0])
			text := describeLostMount(describeClaims("", old.claims), oldMounts[ref.Name], mounts[ref.Name])
			if text == "" || cv.Deletes(ref) {
				continue
			}
			live, err := cv.ListBefore(ctx, kinds.PersistentVolumeClaim, ref.Namespace)
			if err != nil || kinds.IsBound(live[ref]) {
				out = append(out, warn(c.Ref, "%s", text).noteIf(mounts[ref.Name] == nil && released().Has(ref)))
			}
		}
	}
	return out
}

// listReleasedClaims returns the claims that have left the files, or that move to another workload.
func (cv *clusterView) listReleasedClaims() sets.Set[object.Ref] {
	released := sets.New[object.Ref]()
	for _, l := range cv.plan.Leftover {
		released.Insert(l.Ref())
	}
	for _, c := range cv.ListChanges() {
		before := indexClaimMounts(c.Ref, c.Before)
		for name := range indexClaimMounts(c.Ref, c.After) {
			if before[name] == nil && view.RunsContinuously(c.Ref) {
				released.Insert(newRef(kinds.PersistentVolumeClaim, c.Ref.Namespace, name))
			}
		}
	}
	return released
}

// describeLostMount returns "" if the containers still see the data of a claim.
func describeLostMount(claim string, before, after []mount) string {
	if len(before) > 0 && len(after) == 0 {
		return "no longer mounts " + claim
	}
	findOther := func(list, known []mount) int {
		subPaths := sets.New[string]()
		roots := sets.New[string]()
		for _, m := range known {
			subPaths.Insert(m.subPath)
			roots.Insert(m.findRoot())
		}
		return slices.IndexFunc(list, func(m mount) bool {
			return !subPaths.Has(m.subPath) && !roots.Has(m.findRoot())
		})
	}
	lost := findOther(before, after)
	added := findOther(after, before)
	if lost < 0 || added < 0 {
		return ""
	}
	return fmt.Sprintf("mounts %s of %s instead of %s", after[added].describe(), claim, before[lost].describe())
}

// findRoot returns a text that is equal for two mounts that show the same file at the same path.
func (m mount) findRoot() string {
	root, isBelow := strings.CutSuffix(m.path, "/"+m.subPath)
	if isBelow || m.subPath == "." {
		return root
	}
	return m.path + ":" + m.subPath
}

func (m mount) describe() string {
	if m.subPath == "." {
		return "the root"
	}
	return "the subPath " + m.subPath
}
