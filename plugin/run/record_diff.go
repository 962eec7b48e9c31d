package run

import (
	"context"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// RecordChanges are the differences between the files and the record of one manifest.
type RecordChanges struct {
	Manifest string
	Changes  []state.Change
}

// CompareWithRecords builds the selected manifests and compares them with their records. It doesn't
// read live objects. orphans has recorded manifests that aren't in the file.
func (h *Host) CompareWithRecords(ctx context.Context, s Source) (changes []RecordChanges, orphans []state.Address, err error) {
	p, err := h.prepare(ctx, s, 0, nil, false)
	if err != nil {
		return nil, nil, err
	}
	if err := p.loaded.NeedRecord(); err != nil {
		return nil, nil, err
	}
	for i, r := range p.results {
		if !p.loaded.Selected[r.Manifest] {
			continue
		}
		compare := state.Diff
		if r.AlwaysSync {
			compare = state.DiffAlwaysSync
		}
		found, err := compare(p.records[r.Manifest], r.Objects, p.hasher)
		if err != nil {
			return nil, nil, fmt.Errorf("compare manifest %s with its record: %w", r.Manifest, err)
		}
		m := RecordChanges{Manifest: r.Manifest}
		for _, c := range found {
			if !p.inputs[i].Versions.Keeps(c.Key.Ref()) { // an earlier version is kept, although it isn't in the files
				m.Changes = append(m.Changes, c)
			}
		}
		changes = append(changes, m)
	}
	return changes, p.lookup.Orphans(ctx), nil
}
