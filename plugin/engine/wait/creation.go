package wait

import (
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// classGrace lets an operator or a driver of the same run create a storage class. It also lets a claim bind to
// a new volume, which the cluster only retries every 15 seconds.
const classGrace = time.Minute

// watchCreation fails a new object if the cluster keeps refusing what it needs: Pods because of a quota, or a
// volume because its class is missing. Such an object has no Pod with a fault. It needs the policy FailIfStuck.
func watchCreation(t *step, s *subject) {
	o := s.Planned
	isNew := o.Op == plan.OpCreate || (o.Past.Awaited && !o.Op.Writes())
	canGetStuck := o.Ref.GroupKind() == kinds.PersistentVolumeClaim || kinds.FindWorkload(o.Ref.GroupKind()).RollsOut
	if t.Stuck == FailIfStuck && isNew && canGetStuck {
		s.refusedSince = time.Time{}
		readCreationAfter(t, s, podsAfter)
	}
}

func readCreationAfter(t *step, s *subject, d time.Duration) {
	t.whileWaiting(s, d, func(t *step) { t.request(ReadCreation{ID: s.ID, Live: s.latest}) })
}

// judgeCreation needs a fault at two looks in a row.
func judgeCreation(t *step, s *subject, found Creation) {
	t.withRefusals[s] = false
	switch {
	case found.Fault == "":
		s.refusedSince = time.Time{}
	case s.refusedSince.IsZero(), s.refusedSince.Before(t.findLastRecovery(s)):
		s.refusedSince = t.now
	case found.LacksClass && slices.ContainsFunc(t.Plan.Objects, mayProvideVolume) && t.since(s.refusedSince) < classGrace:
	case t.mustKeepWaiting(s):
		t.withRefusals[s] = true
	default:
		s.isStuck = true
		t.failWithCause(s, plainReason(s.scrub(found.Fault)))
		return
	}
	readCreationAfter(t, s, podsEvery)
}

// mayProvideVolume reports whether an object is a volume, or may lead to a storage class.
func mayProvideVolume(o *plan.Object) bool {
	mayCreateClasses := o.Op == plan.OpCreate && (o.Ref.Group == kinds.StorageClass.Group || !kinds.IsBuiltIn(o.Ref.Group))
	return mayCreateClasses || (o.Ref.Kind == kinds.PersistentVolume.Kind && isWrite(o))
}
