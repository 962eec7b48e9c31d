package planner

import (
	"context"

	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// noteHeadless adds a note if "clusterIP: None" has left the files. No update gives such a Service an address.
func noteHeadless(_ context.Context, s *subject) error {
	if s.Ref.GroupKind() != kinds.Service || !staysHeadless(s) {
		return nil
	}
	step := "apply again"
	if s.planner.Restores {
		step = "restore the same revision again with rollback --to"
	}
	note := plan.Note(plan.TypeComparison,
		"%s stays headless, because an update can't remove clusterIP: None. To give it an address, delete it with kubectl, and %s",
		s.Ref.Brief(), step)
	s.addPlanFinding(note.In(s.Manifest).About(s.Ref))
	// An object with an ignored difference isn't cached, so later runs repeat the note.
	s.Hidden = append(s.Hidden, plan.Difference{
		At:      clusterIPPath(),
		Path:    clusterIPPath().String(),
		Verdict: plan.VerdictLeft,
		Because: "an update can't give a headless Service an address",
		Live:    "None",
		HasLive: true,
	})
	return nil
}

func staysHeadless(s *subject) bool {
	c := s.comparison
	after := s.Live
	if s.Op.Writes() {
		after = s.PredictResult()
	}
	wantsAddress := !isHeadless(c.files) && fields.TextAt(c.files, "spec", "type") != "ExternalName"
	if !wantsAddress || !isHeadless(after) {
		return false
	}
	// Later updates send the live value, so this tool still owns it when the record no longer has it.
	return isHeadless(c.last) || compare.Holds(c.ownership.Owned(), clusterIPPath())
}

func isHeadless(service map[string]any) bool {
	return fields.TextAt(service, "spec", "clusterIP") == "None" ||
		object.Equal(object.Field(service, "spec", "clusterIPs"), []any{"None"})
}

func clusterIPPath() fieldpath.Path { return fieldpath.MakePathOrDie("spec", "clusterIP") }
