package effects

import (
	"context"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// findMovedMounts reports the workloads that mount a claim at another path, although nothing tells their programs about
// it. An unreadable claim counts as bound.
func findMovedMounts(ctx context.Context, cv *clusterView) (out []finding) {
	for _, c := range cv.ListChanges() {
		if !c.IsEdit() || !c.StartsPods() || kinds.IsIdle(c.After) {
			continue
		}
		for _, move := range cv.listUnannouncedMoves(ctx, c) {
			ref := newRef(kinds.PersistentVolumeClaim, c.Ref.Namespace, move.claims[0])
			live, err := cv.ListBefore(ctx, kinds.PersistentVolumeClaim, ref.Namespace)
			if err != nil || kinds.IsBound(live[ref]) {
				out = append(out, warn(c.Ref, "mounts %s at %s instead of %s, but no variable, argument or setting names the new path: its program may still use the old one",
					describeClaims("", move.claims), move.to, move.from))
			}
		}
	}
	return out
}

// mountMove is a directory of a volume that a container mounts at another path.
type mountMove struct {
	claims   []string
	from, to string
}

// listUnannouncedMoves returns the moves whose containers don't learn the new path.
func (cv *clusterView) listUnannouncedMoves(ctx context.Context, c *view.Change) (moves []mountMove) {
	claims := map[string][]string{}
	for _, s := range listStorage(c.Ref, c.After) {
		if len(s.claims) > 0 {
			claims[s.name] = s.claims
		}
	}
	before := listClaimMounts(kinds.PodSpec(c.Ref, c.Before), claims)
	after := listClaimMounts(kinds.PodSpec(c.Ref, c.After), claims)
	for _, old := range before {
		i := slices.IndexFunc(after, func(m placedMount) bool { return m.source == old.source && !slices.Contains(before, m) })
		if i < 0 || slices.Contains(after, old) {
			continue
		}
		move := mountMove{claims: claims[old.source.volume], from: old.path, to: after[i].path}
		oldTexts := listContainerTexts(ctx, c.Ref, c.Before, old.source.container, cv.FindBefore)
		newTexts := listContainerTexts(ctx, c.Ref, c.After, old.source.container, cv.FindAfter)
		if !move.isAnnounced(oldTexts, newTexts) {
			moves = append(moves, move)
		}
	}
	return moves
}

// isAnnounced reports whether the texts of a container name the new path. If one path contains the other, an unchanged
// text already meant a directory of the volume, and now means another one.
func (m mountMove) isAnnounced(oldTexts, newTexts []string) bool {
	named := findPathsBelow(m.to, newTexts)
	isNested := strings.HasPrefix(m.from, m.to+"/") || strings.HasPrefix(m.to, m.from+"/")
	if isNested {
		named = named.Difference(findPathsBelow(m.to, oldTexts))
	}
	return len(named) > 0
}

// findPathsBelow returns the paths in some texts that are a directory, or lie below it.
func findPathsBelow(directory string, texts []string) sets.Set[string] {
	pattern := regexp.MustCompile(`(?:^|[^\w.-]|-[A-Za-z])(` + regexp.QuoteMeta(directory) + `(?:/[\w./-]*)?)(?:$|[^\w./-])`)
	found := sets.New[string]()
	for _, text := range texts {
		for _, match := range pattern.FindAllStringSubmatch(text, -1) {
			found.Insert(path.Clean(match[1]))
		}
	}
	return found
}

// listContainerTexts returns the variables, arguments and settings of one container of a workload. An unreadable
// setting has no text, so it excuses no move.
func listContainerTexts(
	ctx context.Context, ref object.Ref, workload map[string]any, name string,
	find func(context.Context, object.Ref) (map[string]any, error),
) []string {
	pod := kinds.PodSpec(ref, workload)
	containers := kinds.Containers(pod)
	i := slices.IndexFunc(containers, func(container map[string]any) bool { return fields.TextAt(container, "name") == name })
	alone := map[string]any{"spec": map[string]any{"containers": []any{containers[i]}, "volumes": pod["volumes"]}}
	return links.ListAddressTexts(newRef(kinds.Pod, ref.Namespace, ref.Name), alone, func(source object.Ref) map[string]any {
		if body, err := find(ctx, source); err == nil {
			return body
		}
		return nil
	})
}

// placedMount is a mount of a claim.
type placedMount struct {
	source struct{ container, volume, subPath string }
	path   string
}

// listClaimMounts returns the mounts of some volumes in the spec of a Pod.
func listClaimMounts(pod map[string]any, volumes map[string][]string) (mounts []placedMount) {
	for _, container := range kinds.Containers(pod) {
		for _, m := range fields.MapsAt(container, "volumeMounts") {
			if volumes[fields.TextAt(m, "name")] == nil {
				continue
			}
			placed := placedMount{path: path.Clean(fields.TextAt(m, "mountPath"))}
			placed.source.container = fields.TextAt(container, "name")
			placed.source.volume = fields.TextAt(m, "name")
			placed.source.subPath = fields.TextAt(m, "subPath") + fields.TextAt(m, "subPathExpr")
			mounts = append(mounts, placed)
		}
	}
	return mounts
}
