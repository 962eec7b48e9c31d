package effects

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const (
	secondWriterOutcomes = "On the same node, both write and can corrupt the data. On another node, the new Pod waits in vain"
	secondWriterConsent  = "If the application can share the directory, add the annotation " + plan.AcceptAnnotation + ": " + failon.SecondWriterEffect
	secondWriterRemedy   = "Set spec.strategy.type: Recreate. " + secondWriterConsent
	secondWriterWait     = "Without --wait=false, the run stops the old Pod first. " + secondWriterConsent
)

// findSecondWriters reports the workloads that start a second Pod on a ReadWriteOnce PVC. That mode only keeps out the
// Pods of other nodes.
func findSecondWriters(ctx context.Context, cv *clusterView) (out []finding) {
	for _, c := range cv.ListChanges() {
		if c.Is(kinds.Deployment, kinds.StatefulSet) && c.After != nil {
			out = append(out, cv.checkSecondWriter(ctx, c)...)
		}
	}
	out = append(out, cv.findScaledWriters(ctx)...)
	reloads := cv.listReloads(ctx)
	for _, ref := range sortRefs(reloads) {
		if cv.FindChange(ref).EndsAllPods() {
			continue
		}
		body, _ := cv.FindAfter(ctx, ref) // listReloads has read it
		reloaded := &plan.Object{Ref: ref, Live: body}
		for _, f := range cv.warnAboutOverlap(ctx, ref, reloaded.ListOverlappedClaims(), "is restarted by a reloader, and starts", secondWriterRemedy) {
			out = append(out, f.causedBy(reloads[ref]...))
		}
	}
	return out
}

func (cv *clusterView) checkSecondWriter(ctx context.Context, c *view.Change) []finding {
	written := listSharedWrittenClaims(c.Ref, c.After)
	replicas := kinds.CountReplicas(c.After)
	isNew := func(claim object.Ref) bool { return !slices.Contains(listSharedWrittenClaims(c.Ref, c.Before), claim) }
	switch {
	case len(written) == 0:
		return nil
	case startsSharing(c):
		return cv.reportExclusiveClaim(ctx, c.Ref, written, func(claim string) finding {
			return warn(c.Ref, "gets more replicas, which all write to the ReadWriteOnce PVC %s. %s. Keep one replica. %s",
				claim, secondWriterOutcomes, secondWriterConsent)
		})
	case c.IsEdit() && c.RestartsPods() && c.CountPodsBefore() > 0 && len(c.ListOverlappedClaims()) > 0:
		return cv.warnAboutRollout(ctx, c)
	case replicas <= 1 || slices.Contains(readAccepted(c.Object), failon.SecondWriterEffect):
		return nil
	}
	notes := cv.reportExclusiveClaim(ctx, c.Ref, slice.Filter(written, isNew), func(claim string) finding {
		return inform(c.Ref, "has %d replicas, which all write to the ReadWriteOnce PVC %s. %s. Use one replica. %s",
			replicas, claim, secondWriterOutcomes, secondWriterConsent)
	})
	return slice.Reject(notes, func(f finding) bool { return f.severity == plan.SeverityNotChecked }) // a note needs no permission
}

// warnAboutRollout reports a rolling update that the planner has left in place.
func (cv *clusterView) warnAboutRollout(ctx context.Context, c *view.Change) []finding {
	remedy := secondWriterWait
	switch {
	case cv.comparesFiles: // an apply chooses the strategy Recreate
		return nil
	case cv.plan.IsOfHelm, cv.plan.FailOn.HasException(failon.SecondWriterEffect):
		remedy = secondWriterRemedy
	}
	return cv.warnAboutOverlap(ctx, c.Ref, c.ListOverlappedClaims(), "starts", remedy)
}

// findScaledWriters reports the workloads with one Pod whose autoscaler may now start more. For a new workload, that
// is a note, as it is for several replicas.
func (cv *clusterView) findScaledWriters(ctx context.Context) (out []finding) {
	for _, c := range cv.ListChanges() {
		target, scales := links.FindScaled(c.Ref, c.After)
		earlier, _ := links.FindScaled(c.Ref, c.Before)
		isScaledAlready := earlier == target && links.ReadMaxReplicas(c.Before) > 1
		if !scales || links.ReadMaxReplicas(c.After) <= 1 || isScaledAlready {
			continue
		}
		workload, err := cv.FindAfter(ctx, target)
		if err != nil {
			out = append(out, notChecked(c.Ref, "a second writer", err))
			continue
		}
		isAccepted := slices.Contains(plan.ListAccepted(workload), failon.SecondWriterEffect)
		if kinds.CountReplicas(workload) > 1 || isAccepted { // checkSecondWriter judges several replicas
			continue
		}
		out = append(out, cv.reportExclusiveClaim(ctx, target, listSharedWrittenClaims(target, workload), func(claim string) finding {
			return warn(target, "may get more replicas from %s %s, which all write to the ReadWriteOnce PVC %s. %s. Keep one replica. %s",
				c.Ref.Kind, c.Ref.Name, claim, secondWriterOutcomes, secondWriterConsent).causedBy(c).noteIf(cv.Creates(target))
		})...)
	}
	return out
}

// startsSharing reports whether a workload goes from at most one replica to several. If a user has only stopped the
// applied replicas, they have shared their PVCs before.
func startsSharing(c *view.Change) bool {
	before := kinds.CountReplicas(c.Before)
	isScaledByHand := func(d plan.Difference) bool { return d.Verdict == plan.VerdictDrift && d.Under("spec.replicas") }
	if before == 0 && slices.ContainsFunc(c.Differences, isScaledByHand) {
		return false
	}
	return c.ScalesUp() && before <= 1 && kinds.CountReplicas(c.After) > 1
}

// listSharedWrittenClaims leaves out the PVCs that each Pod of a StatefulSet has for itself.
func listSharedWrittenClaims(ref object.Ref, body map[string]any) (claims []object.Ref) {
	for _, use := range kinds.ListClaimUses(ref, body) {
		if use.Writes && use.Template == nil {
			claims = append(claims, kinds.NewClaimRef(ref.Namespace, use.Name))
		}
	}
	return claims
}

func (cv *clusterView) warnAboutOverlap(ctx context.Context, workload object.Ref, claims []object.Ref, verb, remedy string) []finding {
	return cv.reportExclusiveClaim(ctx, workload, claims, func(claim string) finding {
		return warn(workload, "%s a new Pod while the old one writes to the ReadWriteOnce PVC %s. %s. %s",
			verb, claim, secondWriterOutcomes, remedy)
	})
}

// reportExclusiveClaim describes the first ReadWriteOnce PVC. With ReadWriteOncePod, no second Pod starts.
func (cv *clusterView) reportExclusiveClaim(
	ctx context.Context, workload object.Ref, claims []object.Ref, describe func(claim string) finding,
) (out []finding) {
	for _, ref := range claims {
		claim, err := cv.FindAfter(ctx, ref)
		switch {
		case err != nil:
			out = []finding{notChecked(workload, "a second writer", err)}
		case kinds.FindExclusiveMode(claim) == kinds.ReadWriteOnce:
			return []finding{describe(ref.Name)}
		}
	}
	return out
}
