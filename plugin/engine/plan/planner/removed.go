package planner

import (
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// removedEntry is a record entry whose object was removed from the files.
type removedEntry struct {
	manifest     string
	entry        state.Entry
	ref          object.Ref
	mapping      cluster.Mapping
	mappingKnown bool
	label        string // the record's ApplySet label
	marks        map[string]string
	readErr      error  // set if reading the live object is forbidden
	movedTo      string // the manifest that now contains the object
	waits        bool   // that manifest is not part of the run
	damaged      bool   // the record has entries that can't be read
	surplus      bool   // a version beyond the number to keep
	unservedErr  error
	waitTimeout  time.Duration
	// isDropped is set for an object of Input.Dropped. isPruned is also set by Policy.Prune.
	isDropped, isPruned bool
	// restart is owed if the workload stays after all, as after a failed run and its rollback.
	restart plan.Restart
	// isUIDOutdated is that of prune.Entry.
	isUIDOutdated bool
	// whyForgotten is set if the object stays, and leaves the record.
	whyForgotten string
}

// collectRemoved lists the record entries that are missing from the files of their manifest.
func collectRemoved(ctx context.Context, p *Planner, inputs []Input) []*removedEntry {
	holders := map[object.Ref][]Input{}
	for _, in := range inputs {
		for _, o := range in.Objects {
			holders[o.Ref()] = append(holders[o.Ref()], in)
		}
	}
	var out []*removedEntry
	for _, in := range inputs {
		if in.Record == nil || in.Unselected {
			continue
		}
		isDesired := func(ref object.Ref) bool {
			return slices.ContainsFunc(holders[ref], func(by Input) bool { return by.Manifest == in.Manifest })
		}
		kept := sets.New(in.Kept...)
		for _, e := range in.entries() {
			ref := e.Key.Ref()
			if isDesired(ref) || in.Versions.Keeps(ref) || kept.Has(ref) {
				continue
			}
			// The original tool records cluster-scoped objects with a namespace, which the ref of
			// a removed entry doesn't have.
			removed := newRemovedEntry(ctx, p.Cluster, in, e, holders[e.Key.Ref()])
			removed.isDropped = in.Dropped.Has(ref) && !removed.surplus
			removed.isPruned = p.Prune || removed.isDropped
			if !isDesired(removed.ref) {
				out = append(out, removed)
			}
		}
	}
	return out
}

// newRemovedEntry finds the resource of an entry. holders are the manifests that contain its object.
func newRemovedEntry(ctx context.Context, c Reader, in Input, entry state.Entry, holders []Input) *removedEntry {
	e := &removedEntry{
		manifest: in.Manifest,
		entry:    entry,
		ref:      entry.Key.Ref(),
		label:    in.applySetID(),
		damaged:  len(in.Record.Damaged) > 0,
	}
	e.marks = in.findMarks(e.ref)
	e.waitTimeout = in.WaitTimeout
	e.isUIDOutdated = in.Record.HasOutdatedUID(entry)
	e.surplus = slices.Contains(in.Versions.surplus, e.ref)
	if len(holders) > 0 {
		e.movedTo = holders[0].Manifest
		e.waits = holders[0].Unselected
	}
	m, err := c.Mapping(ctx, e.ref.GroupKind(), entry.Key.Version)
	var none *cluster.ErrNoKind
	if errors.As(err, &none) && len(none.Served) > 0 {
		m, err = c.Mapping(ctx, e.ref.GroupKind(), none.Served[0])
	}
	e.mapping = m
	e.mappingKnown = err == nil
	e.unservedErr = err
	if e.mappingKnown && !m.Namespaced {
		e.ref.Namespace = "" // the original tool records a namespace for cluster-scoped objects
	}
	return e
}

// isDeletedIfMissing reports whether an object that wasn't found counts as deleted. The read must have
// succeeded, and the object must not have moved to another manifest.
func (e *removedEntry) isDeletedIfMissing() bool {
	return e.mappingKnown && e.readErr == nil && e.movedTo == ""
}

// candidate builds the input of the prune filters.
func (e *removedEntry) candidate(live *unstructured.Unstructured) prune.Candidate {
	c := prune.Candidate{Ref: e.ref, Entry: prune.Entry{
		Manifest:      e.manifest,
		UID:           types.UID(e.entry.UID),
		IsUIDOutdated: e.isUIDOutdated,
		Confirmed:     e.entry.ContentHash != "",
		FoundByLabel:  e.entry.FoundByLabel,
		Label:         e.label,
		Marks:         e.marks,
		MovedTo:       e.movedTo,
		Elsewhere:     e.waits,
		ReadErr:       e.readErr,
		Damaged:       e.damaged,
		Surplus:       e.surplus,
		IsDropped:     e.isDropped,
	}}
	if !e.mappingKnown {
		c.Entry.UnservedErr = e.unservedErr
	}
	if live != nil {
		c.UID = live.GetUID()
		c.Live = live.Object
	}
	return c
}
