package plan

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

// Adoptables reduces live objects to the fields that another tool applied. It keeps the live
// values, so applying the result changes nothing. It is not safe for concurrent use.
type Adoptables struct {
	Reader   Reader
	releases helmReleases
}

// Of returns the fields of a live object that another tool applied, without that tool's marks and
// history. It tries kapp's annotation, kubectl's last-applied annotation, the Helm release and the
// managedFields of adopted managers, in this order. It fails if all of them are missing.
func (a *Adoptables) Of(ctx context.Context, m cluster.Mapping, live *unstructured.Unstructured) (map[string]any, error) {
	s, err := a.Reader.Schema(ctx, m.GVK)
	if err != nil {
		return nil, fmt.Errorf("read the schema of kind %s: %w", m.GVK.Kind, err)
	}
	ref := object.RefOf(live.Object)
	asked, ok := annotated(live.Object, kappOriginal)
	if !ok {
		asked, ok = annotated(live.Object, lastAppliedAnnotation)
	}
	if !ok {
		if asked, err = a.releases.applied(ctx, a.Reader, ref, live.Object); err != nil {
			return nil, err
		}
	}
	whole := withoutMarks(withoutStatus(comparable(live.Object)), nil)
	if asked == nil {
		return ofManagers(whole, live.Object, s)
	}
	asked = withKindAndName(asked, live.Object)
	body, _ := compare.Sides(whole, whole, withoutMarks(asked, nil), nil, s, false)
	return body, nil
}

// OfRelease is Of for an object of a Helm release, without the label that Helm adds to the rendered
// object.
func (a *Adoptables) OfRelease(ctx context.Context, m cluster.Mapping, live *unstructured.Unstructured, rendered object.Object) (map[string]any, error) {
	body, err := a.Of(ctx, m, live)
	if err != nil || labelsOf(rendered.Body)[managedByLabel] != "" {
		return body, err
	}
	return withoutMetadata(body, "labels", managedByLabel), nil
}

// withKindAndName copies apiVersion, kind, name and namespace from the live object. Objects
// rendered by Helm may have no namespace.
func withKindAndName(body, live map[string]any) map[string]any {
	out, meta := fields.Copy(body), fields.Copy(fields.MapAt(body, "metadata"))
	out["apiVersion"], out["kind"] = live["apiVersion"], live["kind"]
	for _, k := range []string{"name", "namespace"} {
		if v := fields.MapAt(live, "metadata")[k]; v != nil {
			meta[k] = v
		}
	}
	out["metadata"] = meta
	return out
}

// ofManagers returns the part of an object that this tool and adopted managers own.
func ofManagers(whole, live map[string]any, s *cluster.Schema) (map[string]any, error) {
	entries, err := compare.Owners(live)
	if err != nil {
		return nil, err
	}
	policy := ManifestPolicy()
	policy.AdoptApplied = true
	own := compare.Ownership{Manager: policy.FieldManager, Adopted: policy.adopts, Entries: entries}
	set := own.Wanted()
	if set.Empty() {
		return nil, fmt.Errorf("%s: the applied fields are unknown: found no last-applied annotation, Helm release or known field manager", object.RefOf(live))
	}
	body, _ := extract(s, whole, set).(map[string]any)
	return withKindAndName(body, live), nil
}

// extract reduces a value to the fields of a set. A leaf of the set is kept completely, unless it
// is a map whose keys may have other owners.
func extract(s *cluster.Schema, v any, set *fieldpath.Set) any {
	switch t := v.(type) {
	case map[string]any:
		out := map[string]any{}
		for k, sub := range t {
			if kept, ok := extractAt(s.Field(k), sub, set, fields.Name(k)); ok {
				out[k] = kept
			}
		}
		return out
	case []any:
		return extractElements(s, t, set)
	}
	return v
}

// extractAt reduces one field or element. It returns false if the set has no path at or below it.
func extractAt(s *cluster.Schema, v any, set *fieldpath.Set, e fieldpath.PathElement) (any, bool) {
	below, member := set.WithPrefix(e), set.Members.Has(e)
	switch {
	case !below.Empty():
		return extract(s, v, below), true
	case !member:
		return nil, false
	}
	if _, isMap := v.(map[string]any); isMap && s.Known() && !s.MapAtomic() {
		return map[string]any{}, true
	}
	return v, true
}

// extractElements reduces a list and keeps its order. If the set has an element but none of its
// fields, only the element's keys are kept.
func extractElements(s *cluster.Schema, list []any, set *fieldpath.Set) []any {
	named := map[int]fieldpath.PathElement{}
	note := func(e fieldpath.PathElement) {
		if i := fields.IndexOf(list, e); i >= 0 {
			named[i] = e
		}
	}
	set.Members.Iterate(note)
	set.Children.Iterate(note)
	out := []any{}
	for i, v := range list {
		e, ok := named[i]
		if !ok {
			continue
		}
		kept, _ := extractAt(s.Item(), v, set, e)
		if m, isMap := kept.(map[string]any); isMap && len(m) == 0 {
			for _, key := range s.ListMapKeys() {
				if have := fields.Lookup(mapOf(v), fieldpath.MakePathOrDie(key)); have.OK {
					m[key] = have.V
				}
			}
		}
		out = append(out, kept)
	}
	return out
}

func mapOf(v any) map[string]any {
	m, _ := v.(map[string]any)
	return m
}
