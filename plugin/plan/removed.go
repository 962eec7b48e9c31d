package plan

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// lastFirst returns the entries in reverse apply order. Deletions follow this order where the graph
// allows it.
func lastFirst(entries []state.Entry) []state.Entry {
	out := slices.Clone(entries)
	slices.SortStableFunc(out, func(a, b state.Entry) int { return cmp.Compare(b.Order, a.Order) })
	return out
}

// guards returns the filters that a removed entry must pass before its object is deleted.
func (p Planner) guards(ctx context.Context, inputs []Input, uids map[types.UID]object.Ref) []prune.Filter {
	claimed := func(c prune.Candidate) (string, error) {
		claim, err := p.claimedBy(ctx, c.Live, c.Entry.Label, nil, c.Ref)
		if claim.Manifest == "" && err == nil && p.Policy.Prune && p.Claims != nil {
			// Another record may list the object even if it has our label.
			claim, err = p.Claims(ctx, "", c.Ref)
		}
		return claim.Manifest, err
	}
	var hooks prune.Hook
	for _, in := range inputs {
		hooks.Refs = append(hooks.Refs, in.Hooks...)
	}
	entry := append([]prune.Filter{hooks}, prune.EntryFilters(uids, p.Policy.FieldManager, claimed, p.Policy.Prune)...)
	if p.Policy.Guards != nil {
		return append(entry, p.Policy.Guards...)
	}
	return append(entry, prune.DefaultFilters(p.Policy.PruneProtected)...)
}

// desiredUIDs indexes the existing desired objects by UID.
func desiredUIDs(list []*candidate) map[types.UID]object.Ref {
	out := map[types.UID]object.Ref{}
	for _, w := range list {
		if w.out.UID != "" {
			out[w.out.UID] = w.out.Ref
		}
	}
	return out
}

// removals plans the entries that were removed from the files.
type removals struct {
	plan   *Plan
	guards []prune.Filter
	prunes bool
	// gone and shared are fields of Manifest, by manifest.
	gone   map[string][]state.Key
	shared map[string][]Shared
}

func (l removals) conclude(left *removedEntry, live *unstructured.Unstructured) {
	if live == nil && left.absent() {
		l.gone[left.manifest] = append(l.gone[left.manifest], left.entry.Key)
		return
	}
	out := l.plan
	kept := prune.First(l.guards, left.candidate(live))
	switch {
	case kept == nil:
		out.Objects = append(out.Objects, deletion(left, live))
	case kept.Refused:
		o := deletion(left, live)
		o.Op, o.Reason = OpRefuse, kept.Reason
		out.Objects = append(out.Objects, o)
	case kept.Forget:
		out.Warnings = append(out.Warnings, sentence(left.ref, kept.Reason))
		l.gone[left.manifest] = append(l.gone[left.manifest], left.entry.Key)
		if live != nil && kept.Filter == (prune.OtherRecord{}).Name() {
			l.share(left, live)
		}
	default:
		stays := leftover(left, kept.Reason)
		stays.unchecked = kept.Unchecked && l.prunes
		out.Leftover = append(out.Leftover, stays)
	}
}

// share notes an object that is left to another record, and whether the other guards keep it too.
func (l removals) share(left *removedEntry, live *unstructured.Unstructured) {
	others := slices.DeleteFunc(slices.Clone(l.guards), func(f prune.Filter) bool { return f.Name() == (prune.OtherRecord{}).Name() })
	l.shared[left.manifest] = append(l.shared[left.manifest], Shared{
		Object: deletion(left, live), Entry: left.entry, Kept: prune.First(others, left.candidate(live)),
	})
}

// absent reports whether an object that wasn't found counts as deleted. The read must have
// succeeded, and the object must not have moved to another manifest.
func (l *removedEntry) absent() bool {
	return l.mappingKnown && l.unread == nil && l.movedTo == ""
}

// candidate builds the input of the prune filters.
func (l *removedEntry) candidate(live *unstructured.Unstructured) prune.Candidate {
	c := prune.Candidate{Ref: l.ref, Entry: prune.Entry{
		Manifest: l.manifest, UID: types.UID(l.entry.UID), Confirmed: l.entry.ContentHash != "", FoundByLabel: l.entry.FoundByLabel, Label: l.label, Marks: l.marks,
		MovedTo: l.movedTo, Elsewhere: l.waits, Unread: l.unread, Damaged: l.damaged, Surplus: l.surplus,
	}}
	if !l.mappingKnown {
		c.Entry.Unserved = l.unserved
	}
	if live != nil {
		c.UID, c.Live = live.GetUID(), live.Object
	}
	return c
}

// sentence joins the name of an object and the reason of a filter.
func sentence(ref object.Ref, reason string) string {
	if rest, ok := strings.CutPrefix(reason, "it "); ok {
		return ref.String() + " " + rest
	}
	return ref.String() + " is not deleted: " + reason
}

func leftover(left *removedEntry, reason string) Leftover {
	k := left.entry.Key
	return Leftover{
		Manifest: left.manifest, APIVersion: apiVersion(k.Group, k.Version), Kind: k.Kind,
		Namespace: k.Namespace, Name: k.Name, Reason: reason,
	}
}

func deletion(left *removedEntry, live *unstructured.Unstructured) *Object {
	o := &Object{
		Manifest: left.manifest, Ref: left.ref, Key: left.entry.Key,
		Mapping: left.mapping, MappingKnown: true, Op: OpDelete,
		hidden: left.entry.MaskRules(), hiddenUnknown: left.entry.Secrecy == state.HiddenUnknown, Marks: left.marks,
	}
	setLive(o, live)
	o.before = object.StripServerFields(withoutStatus(live.Object))
	return o
}

// Leaves reports whether the object was removed from the files. A filter may still refuse its
// deletion.
func (o *Object) Leaves() bool { return o.Desired.Body == nil }
