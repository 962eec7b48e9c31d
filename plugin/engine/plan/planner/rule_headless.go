package planner

import (
	"context"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// The server keeps clusterIP: None if an update omits it. So only a new Service gets an address.

// releaseHeadless omits the cluster IPs if "clusterIP: None" has left the files. A default rule has copied them from
// the live Service.
func releaseHeadless(_ context.Context, s *subject) (objectDecision, error) {
	if !needsAddress(s) {
		return nil, nil
	}
	inDesired := []fields.Edit{{Path: clusterIPPath()}, {Path: fieldpath.MakePathOrDie("spec", "clusterIPs")}}
	return objectDecision{edit(inDesired, []fields.Edit{{Path: clusterIPPath(), To: fields.Some("None")}})}, nil
}

// blockHeadless treats the address of a headless Service like any other change of an immutable field.
func blockHeadless(_ context.Context, s *subject) (objectDecision, error) {
	if !needsAddress(s) || s.Op == plan.OpRefuse || s.Op == plan.OpError {
		return nil, nil
	}
	isAddress := func(d plan.Difference) bool { return d.Under("spec.clusterIP") || d.Under("spec.clusterIPs") }
	d := objectDecision{showImmutable(plan.Difference{
		At:      clusterIPPath(),
		Path:    clusterIPPath().String(),
		Verdict: plan.VerdictImmutable,
		Live:    "None",
		HasLive: true,
	}, isAddress)}
	if s.Op != plan.OpBlocked {
		d = append(d, setOp(plan.OpBlocked, "spec.clusterIP is immutable: an update can't give a headless Service an address"))
	}
	return d, nil
}

// needsAddress reports whether the files have dropped the clusterIP: None of a live Service.
func needsAddress(s *subject) bool {
	c := s.comparison
	if s.Ref.GroupKind() != kinds.Service || !isHeadless(s.Live) || !leavesAddressOpen(c.files) {
		return false
	}
	// A run may have sent the live value back, so this tool may own it although the record lacks it.
	return isHeadless(c.last) || compare.Holds(c.ownership.Owned(), clusterIPPath())
}

// leavesAddressOpen reports whether the server would choose the address of a new Service.
func leavesAddressOpen(service map[string]any) bool {
	return fields.TextAt(service, "spec", "clusterIP") == "" &&
		compare.HoldsNothing(object.Field(service, "spec", "clusterIPs")) &&
		fields.TextAt(service, "spec", "type") != "ExternalName"
}

func isHeadless(service map[string]any) bool {
	return fields.TextAt(service, "spec", "clusterIP") == "None" ||
		object.Equal(object.Field(service, "spec", "clusterIPs"), []any{"None"})
}

func clusterIPPath() fieldpath.Path { return fieldpath.MakePathOrDie("spec", "clusterIP") }
