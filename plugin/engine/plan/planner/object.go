package planner

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// maxRereads limits the retries for an object that changes between the read and the dry-run, usually
// because of a controller.
const maxRereads = 5

// errChangedMeanwhile means that the object changed after it was read.
var errChangedMeanwhile = errors.New("the object kept changing during the comparison")

// planObjects plans the subjects concurrently. It returns as soon as ctx ends, even during a long
// step, such as a rule that matches every item of a large list. No step starts after that.
func planObjects(ctx context.Context, d *Draft) error {
	done := make(chan error, 1)
	go func() {
		done <- cluster.RunUntilError(ctx, d.planner.concurrency(), d.subjects, func(_ int, s *subject) error {
			return planObject(ctx, s, d.live[s.Ref])
		})
	}()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// planObject fills in the plan of one object. live is nil if it doesn't exist. An object that
// changes meanwhile is read and planned again.
func planObject(ctx context.Context, s *subject, live *unstructured.Unstructured) error {
	if s.Op != plan.OpNone {
		return nil // it failed or was refused before the comparison
	}
	start := *s.Object
	for tries := 0; ; tries++ {
		err := planAgainstLive(ctx, s, live)
		if !errors.Is(err, errChangedMeanwhile) {
			addFacts(s.Object)
			if s.Op == plan.OpCreate || s.refusalErr != nil || mayRestart(s) || len(s.planner.RuleList.Revise) > 0 {
				s.unplanned = new(start)
			}
			return err
		}
		if tries == maxRereads {
			s.failAtOrigin(err)
			return nil
		}
		live, err = s.readAgain(ctx, s.Mapping)
		if err != nil {
			return fmt.Errorf("read %s again: %w", s.Ref, err)
		}
		*s.Object = start
	}
}

func planAgainstLive(ctx context.Context, s *subject, live *unstructured.Unstructured) error {
	s.found = live
	s.lesson = nil
	if err := follow(ctx, s, s.planner.RuleList.start); err != nil {
		return err
	}
	if s.Past.Finished {
		return nil
	}
	if live != nil {
		setLive(s.Object, live)
	}
	switch {
	case s.proven:
		s.Past.Admitted = s.entry.Admitted
		rememberProven(s)
	case s.Strategy.LeftAlone():
		if live == nil && !s.Strategy.Noop {
			s.SetOp(plan.OpExists, "it doesn't exist yet: another user or a controller must create it (kapp.k14s.io/exists)")
		}
	case live == nil:
		return runSteps(ctx, s, []step{planNew, phase(s.planner.RuleList.guard)})
	case isRemovedByTTL(s, live):
		return planAfterRemoval(ctx, s)
	case live.GetDeletionTimestamp() != nil:
		s.SetOp(plan.OpBlocked, describeTerminating(live))
	default:
		return planExisting(ctx, s)
	}
	return nil
}

func (p ownProcedure) listStages(l *RuleList) []step {
	return []step{
		prepareDesired, findAdded, compareWithLive, planTakeover, checkNoSchemaNeeded, p.predict, p.keepAdmitted,
		findOverwrittenAdded, removeAdded, decideOp, markUnverified, blockRejected, phase(l.adjust), phase(l.guard),
	}
}

// planExisting runs the stages for an object that exists.
func planExisting(ctx context.Context, s *subject) error {
	if err := compareWithRetry(ctx, s); err != nil {
		return err
	}
	rememberUnchanged(s)
	if s.planner.Explain {
		s.Diff.Explanation = explain(s.comparison)
	}
	if !s.planner.WriteUnchanged {
		s.comparison = nil // it would take most of a large plan's memory
	}
	return nil
}

// lesson is what a first comparison has shown. The zero value only drops a Recreate that an earlier run has chosen.
type lesson struct {
	needsRecreate bool
	policyTypes   []any
}

// compareWithRetry runs the stages, and repeats them once if a rule has learnt a lesson from their result.
func compareWithRetry(ctx context.Context, s *subject) error {
	l := &s.planner.RuleList
	stages := l.procedure.listStages(l)
	start := *s.Object
	findings := s.planFindings
	if err := runWithSchemaIfNeeded(ctx, s, stages); err != nil {
		return err
	}
	if err := follow(ctx, s, l.retry); err != nil {
		return err
	}
	if s.lesson == nil {
		return nil
	}
	*s.Object = start
	s.planFindings = findings
	return runWithSchemaIfNeeded(ctx, s, stages)
}

// planAgain plans an object from its start. It keeps the waits, which a later phase has found.
func planAgain(ctx context.Context, s *subject, start plan.Object, live *unstructured.Unstructured) error {
	handover := s.Handover
	*s.Object = start
	s.proven = false
	s.planFindings = nil
	err := planObject(ctx, s, live)
	s.Handover = handover
	return err
}

// step is one part of planning an existing object. An error ends the whole plan. A problem of the
// object is its operation instead.
type step func(ctx context.Context, s *subject) error

func runSteps(ctx context.Context, s *subject, steps []step) error {
	for _, run := range steps {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := run(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

func setLive(o *plan.Object, live *unstructured.Unstructured) {
	o.Live = live.Object
	o.UID = live.GetUID()
	o.ResourceVersion = live.GetResourceVersion()
}

// describeTerminating returns the reason why a terminating object is blocked. A write wouldn't stop its
// deletion.
func describeTerminating(live *unstructured.Unstructured) string {
	held := ""
	f := live.GetFinalizers()
	if live.GetKind() == kinds.Namespace.Kind { // a Namespace also has spec.finalizers
		own, _, _ := unstructured.NestedStringSlice(live.Object, "spec", "finalizers")
		f = append(f, own...)
	}
	if len(f) > 0 {
		held = " (held by finalizers " + strings.Join(f, ", ") + ")"
	}
	return "it is being deleted" + held + ": apply again after its deletion"
}
