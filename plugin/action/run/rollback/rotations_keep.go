package rollback

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// KeepPasswords returns the rule that puts today's passwords into the desired objects. It refuses those objects where
// their place is unclear.
func (r *Restoration) KeepPasswords(newReader func(context.Context, *planner.Draft) Reader) planner.Rule {
	return func(ctx context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
		if r.destination.RestoresSecrets {
			return nil, nil
		}
		for _, found := range newVersions(d.Plan, newReader(ctx, d)).findRotations() {
			kept := r.keepRotation(found)
			if len(kept) == 0 {
				r.Refused[found.user] = "it would get an earlier password from " + found.returning[0].holder.Brief() +
					", and it is unclear where the current one belongs"
				r.restorable[found.user] = true
				kept = planner.Decision{planner.RefuseUncompared(found.user, r.Refused[found.user])}
			}
			decided = append(decided, kept...)
		}
		return decided, nil
	}
}

// keepRotation decides nothing unless each returning password has exactly one successor.
func (r *Restoration) keepRotation(found rotation) (decided planner.Decision) {
	values := map[object.Ref]map[mask.Password]string{}
	names := map[string]object.Ref{}
	for _, old := range found.returning {
		next, isClear := findSuccessor(old, found)
		switch {
		case !isClear || (!isSecret(old.holder) && r.findObject(old.holder) < 0):
			return nil
		case isSecret(old.holder):
			names[old.holder.Name] = next.holder
		case values[old.holder] == nil:
			values[old.holder] = map[mask.Password]string{old.Password: next.Value}
		default:
			values[old.holder][old.Password] = next.Value
		}
	}
	for _, holder := range slices.SortedFunc(maps.Keys(values), object.CompareRefs) {
		decided = append(decided, r.keepCurrent(holder, mask.ReplacePasswords(r.Objects[r.findObject(holder)].Body, values[holder])))
	}
	for _, name := range fields.SortedKeys(names) {
		body, _ := renameSecret(r.Objects[r.findObject(found.user)].Body, name, names[name].Name).(map[string]any)
		decided = append(decided, r.keepCurrent(found.user, body))
		decided = append(decided, planner.KeepDeparting(names[name]))
	}
	return decided
}

// findSuccessor returns the only displaced password of the same name. A Secret is only followed by one whose name has
// another suffix, and its values never move into plain text.
func findSuccessor(old heldPassword, found rotation) (next heldPassword, isClear bool) {
	cutSuffix := func(ref object.Ref) string { return ref.Name[:max(0, strings.LastIndex(ref.Name, "-"))] }
	isAlike := func(p heldPassword) bool {
		return p.Name == old.Name && isSecret(p.holder) == isSecret(old.holder) &&
			(!isSecret(old.holder) || (cutSuffix(p.holder) != "" && cutSuffix(p.holder) == cutSuffix(old.holder)))
	}
	hasOneValue := func(list []heldPassword) bool {
		return len(list) > 0 && !slices.ContainsFunc(list, func(p heldPassword) bool { return p.Value != list[0].Value })
	}
	successors := slice.Filter(found.displaced, isAlike)
	if !hasOneValue(successors) || !hasOneValue(slice.Filter(found.returning, isAlike)) {
		return heldPassword{}, false
	}
	return successors[0], !isSecret(old.holder) || successors[0].holder != old.holder
}

func (r *Restoration) findObject(ref object.Ref) int {
	return slices.IndexFunc(r.Objects, func(o object.Object) bool { return o.Ref() == ref })
}

// keepCurrent gives a desired object a body with today's passwords.
func (r *Restoration) keepCurrent(ref object.Ref, body map[string]any) func(*planner.Draft) {
	r.Objects[r.findObject(ref)].Body = body
	if !slices.Contains(r.listKeptSecrets(), ref) {
		r.secrets = append(r.secrets, IrreversibleChange{ref, "its passwords differ from " + r.destination.Name})
		r.restorable[ref] = true
	}
	return planner.Rewrite(ref, func(o object.Object) object.Object {
		o.Body = body
		return o
	})
}

// renameSecret returns a copy of a part of a workload that refers to another Secret.
func renameSecret(value any, from, to string) any {
	switch v := value.(type) {
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, item := range v {
			out[key] = renameSecret(item, from, to)
			isReference := key == "secretKeyRef" || key == "secretRef" || key == "secret"
			for _, field := range []string{"name", "secretName"} {
				if reference := fields.MapAt(out, key); isReference && reference[field] == from {
					reference[field] = to
				}
			}
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			out[i] = renameSecret(item, from, to)
		}
		return out
	}
	return value
}
