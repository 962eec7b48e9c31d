package state

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/klog/v2"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Holder is a record that lists an object.
type Holder struct {
	Address
	// ContentHash is empty unless the record has applied the object.
	ContentHash string
	// IsUnclear is as for a Record.
	IsUnclear bool
}

// Holders maps every recorded object of the cluster to the records that list it, in order. Entries whose
// value can't be read count too. own are the records of the caller. It costs one list, and a read for
// each of their manifests that was last written in formats 1 to 3.
func (s *Store) Holders(ctx context.Context, own []Address) (map[object.Ref][]Holder, error) {
	list, err := s.Client.List(ctx, configMaps(), cluster.ListOptions{Namespace: s.RecordNamespace.String()})
	if err != nil {
		return nil, fmt.Errorf("reading all records: %w", err)
	}
	byManifest := map[string]Address{}
	for _, at := range own {
		byManifest[at.Manifest] = at
	}
	out := map[object.Ref][]Holder{}
	for name, parts := range sortByRecord(list) {
		g := s.parseGroup(ctx, name, parts, byManifest[name] != Address{})
		at := byManifest[g.manifest]
		if at.Name() == name {
			g = g.open(at).group
		}
		for _, rec := range g.records {
			for _, e := range rec.Entries {
				out[e.Key.Ref()] = append(out[e.Key.Ref()], Holder{rec.Address(), e.ContentHash, rec.IsUnclear})
			}
			for _, d := range rec.Damaged {
				if d.Key.Kind != "" {
					out[d.Key.Ref()] = append(out[d.Key.Ref()], Holder{Address: rec.Address()})
				}
			}
		}
	}
	for _, holders := range out {
		slices.SortFunc(holders, func(a, b Holder) int { return compareAddresses(a.Address, b.Address) })
	}
	return out, nil
}

// parseGroup returns the records in listed ConfigMaps. With isExact, it reads the bodies if only they know
// the environments of the entries.
func (s *Store) parseGroup(ctx context.Context, name string, parts []*unstructured.Unstructured, isExact bool) *group {
	shards := make([]*shard, len(parts))
	for i, u := range parts {
		shards[i] = readShard(i, u)
		if err := s.convertOriginal(ctx, name, shards[i]); err != nil { // its entries count as damaged, and stop no other manifest
			klog.V(2).InfoS("a record can't be converted", "error", err)
		}
	}
	d, damaged := newDraft(name, shards)
	whole := newRecord(d, damaged)
	bodies := storedBodies{}
	if isExact && whole.LastRun.Format < currentFormat {
		bodies = s.readBodies(ctx, whole)
	}
	return s.newGroup(whole, d, bodies)
}
