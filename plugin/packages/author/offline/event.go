package offline

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/snapshot"
)

// Event is a change of one object.
type Event struct {
	Type   binding.Event
	Object map[string]any
}

// ReadEvents returns an event for each object of a file. Objects without a namespace get one.
func ReadEvents(of binding.Event, data []byte, file, namespace string) ([]Event, error) {
	loaded, err := yamlio.Load(bytes.NewReader(data), file)
	if err != nil {
		return nil, err
	}
	if len(loaded.Objects) == 0 {
		return nil, fmt.Errorf("%s has no objects", file)
	}
	var all []Event
	for _, o := range loaded.Objects {
		all = append(all, Event{of, inNamespace(o.Body, namespace)})
	}
	return all, nil
}

// Play changes the objects, and returns the runs that a cluster would trigger.
func (c *Cluster) Play(ctx context.Context, e Event) ([]hook.Pending, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.recorded != nil {
		return nil, errors.New("events can't change recorded snapshots: pass a file with objects to --snapshots")
	}
	ref := object.RefOf(e.Object)
	before := c.objects[ref]
	c.objects[ref] = e.Object
	if e.Type == binding.Deleted {
		delete(c.objects, ref)
	}
	var runs []hook.Pending
	for _, h := range c.set.Hooks {
		for _, k := range h.Config.Kubernetes {
			if !isKind(e.Object, k.APIVersion, k.Kind) || !c.inChosenNamespace(&k, ref.Namespace) {
				continue
			}
			change, err := e.seenBy(ctx, k, before)
			if err != nil {
				return nil, err
			}
			if change != nil && slices.Contains(k.Events, change.Event) {
				runs = append(runs, hook.Pending{Hook: h, Triggers: []hook.Trigger{hook.Changed(k.Name, *change)}})
			}
		}
	}
	return runs, nil
}

// seenBy returns the change that a binding sees, or nil. before is the earlier object, if known.
func (e Event) seenBy(ctx context.Context, k binding.Kubernetes, before map[string]any) (*snapshot.Change, error) {
	k.Events = []binding.Event{binding.Added, binding.Modified, binding.Deleted}
	tracker := snapshot.NewTracker(&k)
	if before == nil || e.Type == binding.Added {
		change, err := tracker.Set(ctx, e.Object)
		if change != nil {
			change.Event = e.Type
		}
		return change, err
	}
	if _, err := tracker.Set(ctx, before); err != nil {
		return nil, err
	}
	if e.Type == binding.Deleted {
		return tracker.Remove(object.RefOf(before)), nil
	}
	return tracker.Set(ctx, e.Object)
}
