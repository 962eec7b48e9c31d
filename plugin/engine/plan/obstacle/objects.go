package obstacle

import (
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxNames limits the objects in one message.
const maxNames = 5

func findInObjects(p *plan.Plan, facts Facts) (found plan.Obstacles) {
	for _, o := range p.Objects {
		if o.Handover.ReadErr != nil { // its traffic might move before the new Pods are ready
			found = append(found, about(o, plan.Obstacle{Type: plan.ObstacleFailedCheck, Message: o.Handover.ReadErr.Error(), Remedy: repeat}))
		}
		switch {
		case awaitsOwnAPI(p, o):
			found = append(found, about(o, plan.Obstacle{Type: plan.ObstacleUnavailableAPI, Message: o.Failure().Error()}))
		case o.Err != nil:
			found = append(found, about(o, describeFailure(o, p.FailOn, facts)))
		case o.Op.IsRefusal():
			found = append(found, about(o, describeRefusal(o, facts)))
		}
	}
	return found
}

// awaitsOwnAPI reports whether the API of an object is down, and belongs to the same files. The run may repair it.
func awaitsOwnAPI(p *plan.Plan, o *plan.Object) bool {
	down, isDown := errors.AsType[*cluster.ErrUnavailable](o.Err)
	return isDown && slices.ContainsFunc(p.Objects, func(other *plan.Object) bool {
		return other.Ref.GroupKind() == kinds.APIService && fields.TextAt(other.Desired.Body, "spec", "group") == down.GroupVersion.Group
	})
}

// repeat is the remedy for a failed request.
const repeat = "A request has failed, so run the command again."

func about(o *plan.Object, found plan.Obstacle) plan.Obstacle {
	found.Objects = []plan.EffectObject{plan.EffectObject(o.Ref)}
	if o.Manifest != "" {
		found.Manifests = []string{o.Manifest}
	}
	return found
}

// describeFailure is for an object that couldn't be planned.
func describeFailure(o *plan.Object, failOn failon.List, facts Facts) plan.Obstacle {
	needsChanges := facts.IsPartial && failOn.HasNamedCheck() // --fail-on must see all changes
	found := plan.Obstacle{Type: plan.ObstacleFailed, Message: o.Failure().Error()}
	_, isInvalid := errors.AsType[*plan.InvalidError](o.Err)
	switch {
	case isInvalid, plan.IsUnserved(o.Err):
		found.Type = plan.ObstacleInvalid
	case errors.Is(o.Err, plan.ErrUnreadable):
		found.Type = plan.ObstacleUnreadable
	case needsChanges && !o.IsRejected() && cluster.IsFailedRead(o.Err):
		found.Type = plan.ObstacleFailedCheck
		found.Remedy = "--fail-on can't check such a plan."
	case o.DryRun.HasTimedOut && facts.IsPartial:
		found.Remedy = repeat
	case o.DryRun.HasTimedOut:
		found.Type = plan.ObstacleFailedCheck
		found.Remedy = repeat
	}
	return found
}

func describeRefusal(o *plan.Object, facts Facts) plan.Obstacle {
	found := plan.Obstacle{Type: plan.ObstacleRefused, Message: fmt.Sprintf("%s: %s", o.Ref, o.DescribeRefusal())}
	if o.Remedy != "" {
		found.Flags = []plan.Remedy{o.Remedy}
	}
	switch {
	case o.IsRemovedFromFiles():
		found.Type = plan.ObstacleRefusedDeletion
		found.Remedy = "To keep an object that isn't deleted, put it back into the files."
	case o.Ownership.HasRival:
		found.Type = plan.ObstacleRival
	case o.HasConflict() && len(plan.OwnersToAdopt(o.Differences)) > 0 && slices.Contains(facts.Flags, plan.Adopt):
		found.Type = plan.ObstacleConflict
		found.Flags = []plan.Remedy{plan.Adopt} // it overwrites no change of a person
	case o.HasConflict():
		found.Type = plan.ObstacleConflict
		found.Remedy = "To keep the live values of a conflict, copy them into the files."
	case o.Remedy == plan.Recreate && plan.RunsOnce(o.Ref.GroupKind()) && !facts.IsPartial:
		found.Type = plan.ObstacleImmutable
		found.Flags = nil // in a pipeline, --recreate would also let later runs replace Deployments
		found.Remedy = fmt.Sprintf("To run a changed %s again, give it the annotation %s: \"true\" in your files.", o.Ref.Kind, plan.RecreateAnnotation)
	case o.Op == plan.OpBlocked && len(o.Differences) > 0:
		found.Type = plan.ObstacleImmutable
		found.Remedy = "To keep an object that can't be updated, restore its live values in the files."
	}
	if facts.IsPartial { // such a run has no files
		found.Remedy = ""
	}
	return found
}

func findInLeftovers(p *plan.Plan, facts Facts) (found plan.Obstacles) {
	unchecked := slice.Filter(p.Leftover, func(l plan.Leftover) bool { return l.Unchecked })
	if len(unchecked) > 0 {
		o := aboutLeftovers(unchecked, plan.Obstacle{Type: plan.ObstacleUncheckedDeletion, Message: plan.UncheckedError(unchecked).Error()})
		if slices.ContainsFunc(unchecked, func(l plan.Leftover) bool { return l.IsHeld && !canWait(p, l, facts) }) {
			o.Type = plan.ObstacleFailedCheck
		}
		found = append(found, o)
	}
	unpruned := slice.Filter(p.Leftover, func(l plan.Leftover) bool { return l.HasEmptyFile })
	if len(unpruned) > 0 {
		o := aboutLeftovers(unpruned, plan.Obstacle{
			Type:   plan.ObstacleEmptyFile,
			Remedy: "Restore the content of the empty file, or delete the file.",
			Flags:  []plan.Remedy{plan.AllowEmptyFiles},
		})
		o.Message = "not deleted, because a file is empty: " + wording.List(o.Objects, maxNames)
		found = append(found, o)
	}
	return found
}

// canWait reports whether a run can leave a deletion to the next one, after a failed read. --fail-on may need its
// effects. The next run can't find an object that no record lists, such as one of a Helm release.
func canWait(p *plan.Plan, l plan.Leftover, facts Facts) bool {
	needsEffects := p.FailOn.Has(failon.Warning, failon.DataEffect, failon.BrokenLinkEffect)
	return !facts.IsAtomic && !needsEffects && isRecorded(p, l.Manifest, l.Ref())
}

func isRecorded(p *plan.Plan, manifest string, ref object.Ref) bool {
	return slices.ContainsFunc(p.Manifests, func(m plan.Manifest) bool {
		if m.Name != manifest || m.Record == nil {
			return false
		}
		_, isFound := m.Record.Find(ref)
		return isFound
	})
}

func aboutLeftovers(all []plan.Leftover, found plan.Obstacle) plan.Obstacle {
	for _, l := range all {
		found.Objects = append(found.Objects, plan.EffectObject(l.Ref()))
		if !slices.Contains(found.Manifests, l.Manifest) {
			found.Manifests = append(found.Manifests, l.Manifest)
		}
	}
	return found
}
