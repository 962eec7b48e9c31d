package plan

import (
	"context"
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

type items struct {
	candidates []*candidate
	removed    []*removedEntry
	warnings   []string
	// desired has the live objects of all candidates, also of omitted ones.
	desired map[types.UID]object.Ref
}

// removedEntry is a record entry whose object was removed from the files.
type removedEntry struct {
	manifest     string
	entry        state.Entry
	ref          object.Ref
	mapping      cluster.Mapping
	mappingKnown bool
	label        string // the record's ApplySet label
	marks        map[string]string
	unread       error  // set if reading the live object is forbidden
	movedTo      string // the manifest that now contains the object
	waits        bool   // that manifest is not part of the run
	damaged      bool   // the record has entries that can't be read
	surplus      bool   // a version beyond the number to keep
	unserved     error
}

// collect finds the resource of every desired object, and of every record entry
// whose object was removed from the files.
func (p Planner) collect(ctx context.Context, inputs []Input) (items, error) {
	claimed := map[object.Ref][]Input{}
	for _, in := range inputs {
		for _, o := range in.Objects {
			claimed[o.Ref()] = append(claimed[o.Ref()], in)
		}
	}
	out := items{candidates: p.collectDesired(ctx, inputs), removed: p.collectRemoved(ctx, inputs, claimed)}
	return out, ctx.Err()
}

// collectDesired prepares the objects of the manifests that are part of the run.
func (p Planner) collectDesired(ctx context.Context, inputs []Input) []*candidate {
	var out []*candidate
	local, sized, namespaces := definedKinds(inputs), scaled(inputs), localNamespaces(inputs)
	run, releases := map[string]bool{}, &helmReleases{}
	for _, in := range inputs {
		label := partOf(in)
		run[label] = true
		if in.Unselected {
			continue
		}
		for _, o := range in.Objects {
			w := p.newCandidate(ctx, in, o, local)
			w.label, w.scaled, w.run, w.releases = label, sized[o.Ref()], run, releases
			w.newNamespace = namespaces[o.Namespace()]
			w.shown = in.Versions.shown[o.Ref()]
			w.shownEntry = shownEntry(in, w.shown)
			w.out.hidden = slices.Concat(w.entry.MaskRules(), w.shownEntry.MaskRules())
			w.out.hiddenUnknown = w.entry.Secrecy == state.HiddenUnknown || w.shownEntry.Secrecy == state.HiddenUnknown
			out = append(out, w)
		}
	}
	return out
}

// collectRemoved lists the record entries that are missing from the files of their manifest.
// claimed has the manifest that contains each object.
func (p Planner) collectRemoved(ctx context.Context, inputs []Input, claimed map[object.Ref][]Input) []*removedEntry {
	var out []*removedEntry
	for _, in := range inputs {
		if in.Record == nil || in.Unselected {
			continue
		}
		named := func(ref object.Ref) bool {
			return slices.ContainsFunc(claimed[ref], func(by Input) bool { return by.Manifest == in.Manifest })
		}
		for _, e := range in.entries() {
			if ref := e.Key.Ref(); named(ref) || in.Versions.Keeps(ref) {
				continue
			}
			// The original tool records cluster-scoped objects with a namespace, which the ref of
			// a removed entry doesn't have.
			if left := p.newRemovedEntry(ctx, in, e, claimed); !named(left.ref) {
				out = append(out, left)
			}
		}
	}
	return out
}

// partOf returns the value of the ApplySet label, or "" if the input has no record.
func partOf(in Input) string {
	if in.Record == nil {
		return ""
	}
	return in.Record.ApplySetID()
}

func (p Planner) newRemovedEntry(ctx context.Context, in Input, e state.Entry, claimed map[object.Ref][]Input) *removedEntry {
	left := &removedEntry{manifest: in.Manifest, entry: e, ref: e.Key.Ref(), label: partOf(in), damaged: len(in.Record.Damaged) > 0}
	left.marks = in.marksOf(left.ref)
	left.surplus = slices.Contains(in.Versions.surplus, left.ref)
	if to := claimed[left.ref]; len(to) > 0 {
		left.movedTo, left.waits = to[0].Manifest, to[0].Unselected
	}
	m, err := p.Cluster.Mapping(ctx, left.ref.GroupKind(), e.Key.Version)
	var none *cluster.ErrNoKind
	if errors.As(err, &none) && len(none.Served) > 0 {
		m, err = p.Cluster.Mapping(ctx, left.ref.GroupKind(), none.Served[0])
	}
	left.mapping, left.mappingKnown, left.unserved = m, err == nil, err
	if left.mappingKnown && !m.Namespaced {
		left.ref.Namespace = "" // the original tool records a namespace for cluster-scoped objects
	}
	return left
}

// localNamespaces returns the names of the Namespace objects in the selected manifests.
func localNamespaces(inputs []Input) map[string]bool {
	out := map[string]bool{}
	for _, in := range inputs {
		if in.Unselected {
			continue
		}
		for _, o := range in.Objects {
			if o.Ref().GroupKind() == (schema.GroupKind{Kind: "Namespace"}) {
				out[o.Name()] = true
			}
		}
	}
	return out
}
