package planner

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/check"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// skipOlderDefinition leaves a CustomResourceDefinition alone that the record doesn't list yet, if the
// desired one would drop a field or version that stored objects use. Charts often carry an old copy
// of a definition that others have installed.
func skipOlderDefinition(ctx context.Context, s *subject) (objectDecision, error) {
	isTakeover := kinds.IsDefinition(s.Ref) && !s.recorded && s.Op != plan.OpNone && s.Op != plan.OpAdopt
	if !isTakeover || s.Op == plan.OpError || s.planner.Policy.ForceConflicts {
		return nil, nil
	}
	loss, err := findDefinitionLoss(ctx, s)
	switch {
	case cluster.IsFailedRead(err):
		return nil, fmt.Errorf("check its stored objects: %w", err)
	case err != nil:
		const text = "not checked: whether stored objects use fields that this definition drops, because they can't be listed"
		return objectDecision{note(plan.NotChecked(plan.TypeComparison, text))}, nil
	case loss != "":
		f := plan.Note(plan.TypeComparison, "it is left alone, because it would drop %s. --force-conflicts overwrites it", loss)
		return objectDecision{setOp(plan.OpSkip, ""), note(f)}, nil
	}
	return nil, nil
}

// findDefinitionLoss names a field or version that the desired definition lacks, or returns "".
func findDefinitionLoss(ctx context.Context, s *subject) (string, error) {
	kind := kinds.ReadDefinition(s.Live).GroupKind
	versions, _ := object.Field(s.Live, "status", "storedVersions").([]any)
	for _, version := range versions {
		name, _ := version.(string)
		m, err := s.planner.Cluster.Mapping(ctx, kind, name)
		if plan.IsUnserved(err) {
			continue
		}
		if err != nil {
			return "", err
		}
		stored, err := s.planner.Cluster.List(ctx, m, cluster.ListOptions{})
		if err != nil {
			return "", err
		}
		loss := findLoss(s.Desired.Body, name, stored)
		if loss != "" {
			return loss, nil
		}
	}
	return "", nil
}

func findLoss(definition map[string]any, version string, stored []*unstructured.Unstructured) string {
	isVersion := func(v map[string]any) bool { return v["name"] == version }
	if len(stored) > 0 && !slices.ContainsFunc(fields.MapsAt(fields.MapAt(definition, "spec"), "versions"), isVersion) {
		return "version " + version + ", in which objects are stored"
	}
	desired := openapi.DefinedSchema(definition, version)
	for _, u := range stored {
		for _, fault := range check.Fields(u.Object, desired, false) {
			if fault.Undeclared && fault.Path[0] != "metadata" {
				return fmt.Sprintf("the field %s, which %s uses", strings.Join(fault.Path, "."), object.RefOf(u.Object))
			}
		}
	}
	return ""
}
