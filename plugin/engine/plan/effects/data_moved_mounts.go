package effects

import (
	"context"
	"path"
	"slices"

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
		for _, move := range cv.listUnannouncedMoves(c) {
			ref := newRef(kinds.PersistentVolumeClaim, c.Ref.Namespace, move.claims[0])
			live, err := cv.ListBefore(ctx, kinds.PersistentVolumeClaim, ref.Namespace)
			if err != nil || kinds.IsBound(live[ref]) {
				out = append(out, warn(c.Ref, "mounts %s at %s instead of %s, and nothing else changes: its program may still use the old path",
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

// listUnannouncedMoves returns nothing if the Pods or their settings change in any other way.
func (cv *clusterView) listUnannouncedMoves(c *view.Change) (moves []mountMove) {
	claims := map[string][]string{}
	for _, s := range listStorage(c.Ref, c.After) {
		if len(s.claims) > 0 {
			claims[s.name] = s.claims
		}
	}
	if len(claims) == 0 {
		return nil
	}
	restBefore, before := splitClaimMounts(kinds.Template(c.Ref, c.Before), claims)
	restAfter, after := splitClaimMounts(kinds.Template(c.Ref, c.After), claims)
	for _, old := range before {
		i := slices.IndexFunc(after, func(m placedMount) bool { return m.source == old.source && !slices.Contains(before, m) })
		if i >= 0 && !slices.Contains(after, old) {
			moves = append(moves, mountMove{claims: claims[old.source.volume], from: old.path, to: after[i].path})
		}
	}
	if len(moves) == 0 || !object.Equal(restBefore, restAfter) || cv.changesUsedSettings(c) {
		return nil
	}
	return moves
}

// placedMount is a mount of a claim.
type placedMount struct {
	source struct{ container, volume, subPath string }
	path   string
}

// splitClaimMounts takes the mounts of some volumes out of a Pod template. rest has what else a program may see.
func splitClaimMounts(template map[string]any, volumes map[string][]string) (rest map[string]any, mounts []placedMount) {
	spec := object.Copy(fields.MapAt(template, "spec"))
	for _, container := range kinds.Containers(spec) {
		var others []any
		for _, m := range fields.MapsAt(container, "volumeMounts") {
			if volumes[fields.TextAt(m, "name")] == nil {
				others = append(others, m)
				continue
			}
			placed := placedMount{path: path.Clean(fields.TextAt(m, "mountPath"))}
			placed.source.container = fields.TextAt(container, "name")
			placed.source.volume = fields.TextAt(m, "name")
			placed.source.subPath = fields.TextAt(m, "subPath") + fields.TextAt(m, "subPathExpr")
			mounts = append(mounts, placed)
		}
		container["volumeMounts"] = others
	}
	return map[string]any{"spec": spec, "annotations": object.Field(template, "metadata", "annotations")}, mounts
}

// changesUsedSettings reports whether the plan changes the data of a ConfigMap or Secret that a workload uses.
func (cv *clusterView) changesUsedSettings(c *view.Change) bool {
	targets := links.ListTargets(c.Ref, c.After, func(links.Link) bool { return true })
	return slices.ContainsFunc(targets, func(ref object.Ref) bool {
		target := cv.FindChange(ref)
		return target != nil && cv.changesSettings(target)
	})
}
