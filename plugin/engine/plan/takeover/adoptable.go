package takeover

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// Adoptables reduces live objects to the fields that another tool applied. It keeps the live
// values, so applying the result changes nothing. It is not safe for concurrent use.
type Adoptables struct {
	Reader   Reader
	releases Releases
}

// AppliedFields returns the fields of a live object that another tool applied, without that tool's marks and
// history. It tries kapp's annotation, kubectl's last-applied annotation, the Helm release and the
// managedFields of adopted managers, in this order. It fails if all of them are missing.
func (a *Adoptables) AppliedFields(
	ctx context.Context, m cluster.Mapping, live *unstructured.Unstructured,
) (map[string]any, error) {
	s, err := a.Reader.Schema(ctx, m.GVK)
	if err != nil {
		return nil, fmt.Errorf("read the schema of kind %s: %w", m.GVK.Kind, err)
	}
	ref := object.RefOf(live.Object)
	asked, ok := compare.LastApplied(live.Object, compare.KappOriginal)
	if !ok {
		asked, ok = compare.LastApplied(live.Object, compare.KubectlLastApplied)
	}
	if !ok {
		asked, err = a.releases.LastApplied(ctx, a.Reader, ref, live.Object)
		if err != nil {
			return nil, err
		}
	}
	whole := WithoutMarksExcept(compare.WithoutStatus(compare.Normalize(live.Object)), nil)
	if asked == nil {
		return extractAdopted(whole, live.Object, s)
	}
	asked = withKindAndName(asked, live.Object)
	body, _ := compare.Sides(whole, whole, WithoutMarksExcept(asked, nil), nil, s, false)
	return body, nil
}

// AppliedFieldsWithoutHelmLabel is AppliedFields for an object of a Helm release. It omits the
// label that Helm adds to the rendered object.
func (a *Adoptables) AppliedFieldsWithoutHelmLabel(
	ctx context.Context, m cluster.Mapping, live *unstructured.Unstructured, rendered object.Object,
) (map[string]any, error) {
	body, err := a.AppliedFields(ctx, m, live)
	if err != nil {
		return body, err
	}
	if fields.TextAt(rendered.Body, "metadata", "labels", helm.ManagedByLabel) != "" {
		return body, nil
	}
	return compare.WithoutMetadata(body, "labels", helm.ManagedByLabel), nil
}

// withKindAndName copies apiVersion, kind, name and namespace from the live object. Objects
// rendered by Helm may have no namespace.
func withKindAndName(body, live map[string]any) map[string]any {
	out := fields.Copy(body)
	meta := fields.Copy(fields.MapAt(body, "metadata"))
	out["apiVersion"] = live["apiVersion"]
	out["kind"] = live["kind"]
	for _, k := range []string{"name", "namespace"} {
		v := fields.MapAt(live, "metadata")[k]
		if v != nil {
			meta[k] = v
		}
	}
	out["metadata"] = meta
	return out
}

// extractAdopted returns the part of an object that this tool and adopted managers own.
func extractAdopted(whole, live map[string]any, s *openapi.Schema) (map[string]any, error) {
	entries, err := compare.Owners(live)
	if err != nil {
		return nil, err
	}
	adopted := func(a compare.Author) bool { return IsEarlierTool(a) || a.IsServerSideTool() }
	set := compare.Ownership{Manager: plan.DefaultFieldManager, Adopted: adopted, Entries: entries}.OwnedOrAdopted()
	if set.Empty() {
		return nil, fmt.Errorf("%s: the applied fields are unknown: found no last-applied annotation, Helm release or known field manager",
			object.RefOf(live))
	}
	body, _ := extract(s, whole, set).(map[string]any)
	return withKindAndName(body, live), nil
}
