package planner

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// maxRereads limits the retries for an object that changes between the read and the dry-run, usually
// because of a controller.
const maxRereads = 5

// errChangedMeanwhile means that the object changed after it was read.
var errChangedMeanwhile = errors.New("the object kept changing during the comparison")

// planObjects plans the targets concurrently. It returns as soon as ctx ends, even during a long
// step, such as a rule that matches every item of a large list. No step starts after that.
func planObjects(ctx context.Context, d *draft) error {
	done := make(chan error, 1)
	go func() {
		done <- forEach(ctx, d.planner.Concurrency, len(d.targets), func(i int) error {
			return planObject(ctx, d.targets[i], d.live[d.targets[i].Ref])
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
func planObject(ctx context.Context, t *target, live *unstructured.Unstructured) error {
	if t.Op != plan.OpNone {
		return nil // it failed or was refused before the comparison
	}
	start := *t.Object
	for tries := 0; ; tries++ {
		err := planAgainstLive(ctx, t, live)
		if !errors.Is(err, errChangedMeanwhile) {
			addFacts(t.Object)
			return err
		}
		if tries == maxRereads {
			t.failAtOrigin(err)
			return nil
		}
		live, err = getOne(ctx, t.planner.Cluster, t.Mapping, t.Ref)
		if err != nil {
			return fmt.Errorf("read %s again: %w", t.Ref, err)
		}
		*t.Object = start
	}
}

func planAgainstLive(ctx context.Context, t *target, live *unstructured.Unstructured) error {
	if live != nil && live.GetDeletionTimestamp() != nil && hasFinished(t) && readiness.Of(live).State == readiness.Ready {
		live = nil // the Job is complete, and Kubernetes deletes its Pods first
	}
	if live != nil {
		setLive(t.Object, live)
	}
	switch {
	case t.proven:
		t.Admitted = t.entry.Admitted
		rememberProven(t)
	case t.Strategy.LeftAlone():
		if live == nil && !t.Strategy.Noop {
			t.SetOp(plan.OpExists, "it doesn't exist yet: another user or a controller must create it (kapp.k14s.io/exists)")
		}
	case live == nil && hasFinished(t):
		t.Finished = true
		t.note("the Job finished and was deleted (ttlSecondsAfterFinished); change it to run it again")
	case live == nil:
		return runSteps(ctx, t, []step{planNew, respectEnvironments})
	case live.GetDeletionTimestamp() != nil:
		t.SetOp(plan.OpBlocked, describeTerminating(live))
	default:
		return planExisting(ctx, t)
	}
	return nil
}

// planExisting runs the stages for an object that exists.
func planExisting(ctx context.Context, t *target) error {
	stages := []step{
		prepareDesired, findAdded, compareWithLive, planTakeover, dryRunUpdate, keepAdmitted,
		findOverwrittenAdded, removeAdded, decideOp, adjustOp,
	}
	if err := runSteps(ctx, t, stages); err != nil {
		return err
	}
	rememberUnchanged(t)
	if t.planner.Explain {
		t.Diff.Explanation = explain(t.comparison)
	}
	if !t.planner.WriteUnchanged {
		t.comparison = nil // it would take most of a large plan's memory
	}
	return nil
}

// step is one part of planning an existing object. An error ends the whole plan. A problem of the
// object is its operation instead.
type step func(ctx context.Context, t *target) error

func runSteps(ctx context.Context, t *target, steps []step) error {
	for _, run := range steps {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := run(ctx, t); err != nil {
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

// hasFinished reports whether a deleted Job was applied with the desired content and has
// ttlSecondsAfterFinished. Recreating such a Job would run it again.
func hasFinished(t *target) bool {
	return t.recorded && readiness.CleansUp(t.Desired.Unstructured()) && t.hasRecordedContent()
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
