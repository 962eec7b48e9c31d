package rollback

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Join returns one destination for the revisions of several manifests. An object that several revisions have gets the
// content of the newest one, and stays in all their manifests.
func Join(parts []Destination) Destination {
	first := parts[0]
	if len(parts) == 1 {
		return first
	}
	joined := Destination{
		Name:            "the previous release",
		HashKey:         first.HashKey,
		RestoresSecrets: first.RestoresSecrets,
		DeletesClaims:   first.DeletesClaims,
		Jobs:            first.Jobs,
		WasRecorded: func(ref object.Ref) bool {
			return slices.ContainsFunc(parts, func(d Destination) bool { return d.WasRecorded(ref) })
		},
	}
	var recorded []state.Entry
	uncovered := sets.New[object.Ref]()
	for _, d := range parts {
		recorded = append(recorded, d.Record.Entries...)
		joined.Replaced = append(joined.Replaced, d.Replaced...)
		joined.Returned = append(joined.Returned, d.Returned...)
		joined.Unrecorded = append(joined.Unrecorded, d.Unrecorded...)
		joined.Hooks = append(joined.Hooks, d.Hooks...)
		joined.HasLaterHooks = joined.HasLaterHooks || d.HasLaterHooks
		for _, e := range slices.Concat(d.Entries, d.Record.Entries) {
			if !d.covers(e.Key.Ref()) {
				uncovered.Insert(e.Key.Ref())
			}
		}
	}
	joined.Record = state.RecordOf("", recorded)
	joined.Covers = func(ref object.Ref) bool { return !uncovered.Has(ref) }
	joined.addEntries(parts)
	return joined
}

// addEntries adds one entry for each object. An object is only left over if no revision had it in its files.
func (d *Destination) addEntries(parts []Destination) {
	newestFirst := slices.SortedStableFunc(slices.Values(parts), func(a, b Destination) int {
		return b.StartTime().Compare(a.StartTime())
	})
	d.holders = map[object.Ref][]string{}
	var leftover []state.Entry
	returning := listReturning(parts)
	for _, part := range newestFirst {
		for _, e := range part.Entries {
			ref := e.Key.Ref()
			_, isRecorded := part.Record.Find(ref)
			switch {
			case slices.Contains(part.Leftover, ref):
				leftover = append(leftover, e)
			case !isRecorded || !returning.Has(ref):
				d.addEntry(e)
			}
		}
	}
	for _, e := range leftover {
		if len(d.holders[e.Key.Ref()]) == 0 {
			d.addEntry(e)
			d.Leftover = append(d.Leftover, e.Key.Ref())
		}
	}
}

// listReturning returns the objects that have left a manifest since its revision. They only return to that manifest,
// although a move has also added them to the earlier revisions of their new one.
func listReturning(parts []Destination) sets.Set[object.Ref] {
	returning := sets.New[object.Ref]()
	for _, part := range parts {
		for _, e := range part.Entries {
			_, isRecorded := part.Record.Find(e.Key.Ref())
			if !isRecorded && !slices.Contains(part.Leftover, e.Key.Ref()) {
				returning.Insert(e.Key.Ref())
			}
		}
	}
	return returning
}

func (d *Destination) addEntry(e state.Entry) {
	ref := e.Key.Ref()
	if len(d.holders[ref]) == 0 {
		d.Entries = append(d.Entries, e)
	}
	d.holders[ref] = append(d.holders[ref], e.Key.Manifest)
}
