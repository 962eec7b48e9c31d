package run

import (
	"context"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// owners finds manifests outside the run whose records have an object. If the object has the label
// of a record, it reads only that record. If the object will be deleted, it reads all records. It
// reads each record at most once.
type owners struct {
	store *state.Store
	// ignore has the manifests of the run.
	ignore map[string]bool

	mu      sync.Mutex
	names   map[string]string // ApplySet label → manifest; nil if not read yet
	records map[string]*state.Record
	holders map[object.Ref]string // nil if not read yet
}

// owners returns a new reader of the records outside the run.
func (p *Prepared) owners() *owners { return &owners{store: p.store, ignore: p.manifests()} }

// find implements planner.Claims. label is empty for an object that will be deleted.
func (c *owners) find(ctx context.Context, label string, ref object.Ref) (planner.Claim, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if label == "" {
		return c.findInAll(ctx, ref)
	}
	if err := c.readNames(ctx); err != nil {
		return planner.Claim{}, err
	}
	name, ok := c.names[label]
	if !ok {
		return planner.Claim{}, nil
	}
	if c.records[name] == nil {
		rec, err := c.store.Read(ctx, name)
		if err != nil {
			return planner.Claim{}, err
		}
		c.records[name] = rec
	}
	entry, listed := c.records[name].Find(ref)
	if !listed {
		return planner.Claim{}, nil
	}
	return planner.Claim{Manifest: name, ContentHash: entry.ContentHash}, nil
}

// findInAll searches all records. The label of an object refers to one record at most, but two
// records may have the object.
func (c *owners) findInAll(ctx context.Context, ref object.Ref) (planner.Claim, error) {
	if c.holders == nil {
		holders, err := c.readAll(ctx)
		if err != nil {
			return planner.Claim{}, err
		}
		c.holders = holders
	}
	return planner.Claim{Manifest: c.holders[ref]}, nil
}

// readAll reads which objects the manifests outside the run list now.
func (c *owners) readAll(ctx context.Context) (map[object.Ref]string, error) {
	all, err := c.store.Holders(ctx)
	if err != nil {
		return nil, err
	}
	out := map[object.Ref]string{}
	for ref, manifests := range all {
		if i := slices.IndexFunc(manifests, func(m string) bool { return !c.ignore[m] }); i >= 0 {
			out[ref] = manifests[i]
			// The original tool records objects of the cluster's scope with a namespace.
			ref.Namespace = ""
			out[ref] = manifests[i]
		}
	}
	return out, nil
}

func (c *owners) readNames(ctx context.Context) error {
	if c.names != nil {
		return nil
	}
	manifests, err := c.store.Manifests(ctx)
	if err != nil {
		return err
	}
	c.names, c.records = map[string]string{}, map[string]*state.Record{}
	for _, m := range manifests {
		c.names[state.ApplySetID(state.StateName(m), state.Namespace)] = m
	}
	return nil
}
