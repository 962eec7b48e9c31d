package inspect

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// ownedPod is a Pod that the user has named, and that a recorded object owns.
type ownedPod struct {
	key    state.Key
	owner  object.Ref
	record state.Address
}

// readShown reads the entries that a status shows. A Pod of a recorded object gets an entry of its own.
func (r *Set) readShown(ctx context.Context) ([]*state.Record, error) {
	var whole, shown []*state.Record
	for _, at := range r.Records {
		rec, err := r.readWhole(ctx, at)
		if err != nil {
			return nil, err
		}
		whole = append(whole, r.withoutOthers(rec))
		shown = append(shown, r.Filter.Of(ctx, r.Client, whole[len(whole)-1]))
	}
	isRecorded := slices.ContainsFunc(shown, func(rec *state.Record) bool { return len(rec.Entries) > 0 })
	if !isRecorded && r.pod == nil {
		var err error
		r.pod, err = r.findOwnedPod(ctx, whole)
		if err != nil {
			return nil, err
		}
	}
	for i, rec := range shown {
		if r.pod != nil && r.pod.record == rec.Address() {
			shown[i] = rec.WithEntries([]state.Entry{{Key: r.pod.key}})
		}
	}
	return shown, nil
}

// findOwnedPod returns the Pod that the Filter names, or nil. It prefers the namespace of the context.
func (r *Set) findOwnedPod(ctx context.Context, records []*state.Record) (found *ownedPod, readErr error) {
	_, name, _ := strings.Cut(r.Filter.Object, "/")
	ref := object.Ref{Kind: kinds.Pod.Kind, Name: name}
	if name == "" || !inventory.IsNamedBy(ctx, r.Client, r.Filter.Object, ref) {
		return nil, nil
	}
	owners, namespaces := r.indexOwners(records)
	reader := pods.NewReader(r.Client)
	for _, ref.Namespace = range namespaces {
		body, err := reader.Get(ctx, ref)
		var chain []object.Ref
		if body != nil {
			chain, err = reader.FindChain(ctx, ref, &unstructured.Unstructured{Object: body}, func(o object.Ref, _ labels.Set) bool {
				return owners[o] != nil
			})
		}
		if chain != nil {
			owner := chain[len(chain)-1]
			key := state.Key{
				Manifest:  owners[owner].Manifest,
				Version:   "v1",
				Kind:      ref.Kind,
				Namespace: ref.Namespace,
				Name:      name,
			}
			return &ownedPod{key, owner, owners[owner].Address()}, nil
		}
		if readErr == nil {
			readErr = err
		}
	}
	return nil, readErr
}

// indexOwners returns the objects that may own Pods, and their namespaces. That of the context comes first.
func (r *Set) indexOwners(records []*state.Record) (map[object.Ref]*state.Record, []string) {
	owners := map[object.Ref]*state.Record{}
	namespaces := sets.New[string]()
	for _, rec := range records {
		for _, e := range rec.Entries {
			ref := e.Key.Ref()
			if kinds.MayOwnPods(ref) && (r.Filter.Namespace == "" || r.Filter.Namespace == ref.Namespace) {
				owners[ref] = rec
				namespaces.Insert(ref.Namespace)
			}
		}
	}
	preferred, _ := r.Client.Namespace()
	if namespaces.Has(preferred) {
		return owners, append([]string{preferred}, sets.List(namespaces.Delete(preferred))...)
	}
	return owners, sets.List(namespaces)
}

// describePods adds the masked trouble of each Pod in a tree, or else its last restart.
func describePods(ctx context.Context, l statusReader, all []facts.Dependent) error {
	for i, d := range all {
		if d.PodFacts == nil || (d.Status == inventory.Ready && d.Restarts == 0) {
			continue
		}
		finder, err := l.newFinder()
		if err != nil {
			return err
		}
		all[i].Reason = finder.DescribePod(ctx, d.Live)
	}
	return nil
}
