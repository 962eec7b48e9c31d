package plan

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// conclude adds leftovers, deletions and record repairs to the plan.
func (p Planner) conclude(ctx context.Context, out *Plan, inputs []Input, it items, found liveSet) {
	removals := removals{plan: out, prunes: p.Policy.Prune, guards: p.guards(ctx, inputs, it.desired), gone: map[string][]state.Key{}, shared: map[string][]Shared{}}
	for _, left := range it.removed {
		removals.conclude(left, found[left.ref])
	}
	gone := removals.gone
	forget(out, it.candidates, gone)
	for _, in := range inputs {
		if in.Unselected {
			continue
		}
		m := Manifest{Name: in.Manifest, Record: in.Record, DefaultNamespace: in.DefaultNamespace, Gone: gone[in.Manifest], Shared: removals.shared[in.Manifest]}
		if !out.Partial(in.Manifest) || len(m.Gone) > 0 || slices.ContainsFunc(out.Objects, func(o *Object) bool { return o.Manifest == m.Name }) {
			m.Repair = p.repair(in, it.candidates, m.Gone)
		}
		out.Manifests = append(out.Manifests, m)
	}
}

func apiVersion(group, version string) string {
	if group == "" {
		return version
	}
	return group + "/" + version
}

// repair returns the reason why a record must be written although its objects are unchanged.
func (p Planner) repair(in Input, list []*candidate, gone []state.Key) string {
	if in.Record == nil {
		return ""
	}
	stale, open := 0, 0
	for _, w := range list {
		switch {
		case w.out.Manifest != in.Manifest || w.out.Op != OpNone || w.out.Strategy.LeftAlone():
		case p.staleEntry(w):
			stale++
			w.out.Joins = !w.recorded && w.out.UID != ""
			// The last run was killed, so the object may never have become ready.
			w.out.Awaited = w.out.Awaited || in.Record.LastRun.Result == state.ResultRunning
		case p.openEntry(w):
			open++
		}
	}
	switch {
	case in.Record.BodiesLost:
		return "the record's copy of the last apply is lost"
	case p.keyLost(in, list):
		return "the key for the record's Secret hashes is lost"
	case stale > 0 && !in.Record.Exists:
		return fmt.Sprintf("apply will add %s to the record, which counts as a difference", wording.Count(stale, "object"))
	case stale > 0:
		return fmt.Sprintf("the record is out of date for %s", wording.Count(stale, "object"))
	case open > 0:
		return fmt.Sprintf("the record has unmasked values of %s that mask rules now hide", wording.Count(open, "object"))
	case len(gone) == 1:
		return fmt.Sprintf("apply drops %s from the record, because it is missing or no longer tracked", gone[0].Ref())
	case len(gone) > 1:
		return fmt.Sprintf("apply drops %s and %d more from the record, because they are missing or no longer tracked", gone[0].Ref(), len(gone)-1)
	case in.Project != "" && in.Record.Exists && in.Record.Project != in.Project:
		return "the record is not yet assigned to project " + in.Project
	default:
		return ""
	}
}

// keyLost reports whether recorded hashes of Secrets can't be verified because their key is
// missing. A key that the user can't read doesn't count as missing.
func (p Planner) keyLost(in Input, list []*candidate) bool {
	if p.Hasher.Key == nil || len(p.Hasher.Key) > 0 {
		return false
	}
	return slices.ContainsFunc(list, func(w *candidate) bool {
		if w.out.Manifest != in.Manifest || !w.recorded {
			return false
		}
		_, err := p.Hasher.Matches(w.out.Desired.Body, w.entry.ContentHash)
		return errors.Is(err, mask.ErrNoHashKey)
	})
}

// openEntry reports whether an entry was written with other mask rules. It may hold values in clear
// text that the current rules hide. The result is false if the entry's details can't be read.
func (p Planner) openEntry(w *candidate) bool {
	return w.entry.UID != "" && !slices.EqualFunc(w.entry.Hidden, p.Hasher.Hidden(w.out.Desired.Body), slices.Equal)
}

// staleEntry reports whether an entry is missing or doesn't match the files.
func (p Planner) staleEntry(w *candidate) bool {
	if !w.recorded || w.entry.ContentHash == "" || !w.out.Key.Names(w.entry.Key) {
		return true
	}
	if w.entry.ContentHash == w.out.ContentHash {
		return false
	}
	same, err := w.entry.Has(w.out.Desired, p.Hasher)
	return err == nil && !same
}

// hasContent is Hasher.Matches for the desired object. It tries the already computed hash first.
func (o *Object) hasContent(h mask.Hasher, stored string) (bool, error) {
	if stored != "" && stored == o.ContentHash {
		return true, nil
	}
	return h.Matches(o.Desired.Body, stored)
}
