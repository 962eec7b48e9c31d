package run

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// findObstacle returns the reason why a run must end after the plan was shown, or nil.
func (r *Run) findObstacle() error {
	p := r.planned.Plan
	refusalErr := cmp.Or(refusalError(p), plan.UncheckedError(p.Leftover))
	unwritableErr := unwritableError(p)
	movesErr := r.planned.refuseMoves()
	findingsErr := cmp.Or(r.planned.restoreErr, r.planned.refuseFindings())
	switch {
	case findingsErr != nil:
		return findingsErr
	case movesErr != nil:
		return movesErr
	case r.isStoppedByHolds():
		return fmt.Errorf("%w\nnothing was written", plan.UncheckedError(p.Leftover))
	case r.options.Atomic && refusalErr != nil:
		return host.Refuse("%w\n--atomic needs a plan that can be applied completely: nothing was written", refusalErr)
	case r.options.DryRun:
		return refusalErr
	case unwritableErr != nil:
		return unwritableErr
	case r.planned.areAllWritesHeld():
		return fmt.Errorf("%w\nnothing was written", refusalErr)
	case isUncheckable(p):
		return fmt.Errorf("%w\n--fail-on can't check such a plan: nothing was written", refusalErr)
	case p.OrderErr != nil && r.hasWork():
		return p.OrderErr
	}
	return nil
}

// areAllWritesHeld reports whether known failures leave nothing of a plan's writes.
func (p *Planned) areAllWritesHeld() bool {
	holds := p.releases().FindHolds(p.Plan)
	return len(holds) > 0 &&
		!slices.ContainsFunc(p.Plan.Objects, func(o *plan.Object) bool { return o.Op.Writes() && holds[o].By == nil })
}

// isStoppedByHolds reports whether the run can't leave its held deletions to the next one. Either it must be
// complete, or --fail-on needs their effects, or no record lists them, as for the objects of a Helm release.
func (r *Run) isStoppedByHolds() bool {
	p := r.planned.Plan
	needsAll := r.options.Atomic || sets.New(p.FailOn...).HasAny(plan.FailOnWarning, "data", "broken-link")
	return slices.ContainsFunc(p.Leftover, func(l plan.Leftover) bool {
		return l.IsHeld && (needsAll || !isRecorded(r.planned.records[l.Manifest], l.Ref()))
	})
}

// isUncheckable reports whether --fail-on lacks the changes of an object, for another reason than a missing right.
func isUncheckable(p *plan.Plan) bool {
	hasFailed := func(o *plan.Object) bool { return o.Unverified == "" && cluster.IsFailedRead(o.Err) }
	return sets.New(p.FailOn...).HasAny(config.FailOnValues()...) && slices.ContainsFunc(p.Objects, hasFailed)
}

// resumesWaiting reports whether an earlier run ended while it waited for an object that still
// isn't ready. Then this run waits for it too, although it writes nothing. Otherwise a repeated job
// would succeed just because it was repeated. If an object has failed, waiting is useless.
func (r *Run) resumesWaiting(p *plan.Plan) bool {
	if r.options.Apply.NoWait || r.options.Plan.Destroys {
		return false
	}
	unready := p.NotReady()
	return !slices.ContainsFunc(unready, func(u plan.Unready) bool { return u.Failed }) &&
		slices.ContainsFunc(unready, func(u plan.Unready) bool { return u.Awaited })
}

// maxRefusals limits the number of refused objects in an error.
const maxRefusals = 5

// refusalError returns an error with all objects that can't be compared or that the plan refuses to
// write. Without such objects it returns nil.
func refusalError(p *plan.Plan) error {
	failed := p.Failed()
	if len(failed) > 0 {
		return joinFailures(failed)
	}
	var full, brief []string
	for _, o := range p.Objects {
		if o.Op.IsRefusal() {
			full = append(full, fmt.Sprintf("%s: %s", o.Ref, strings.ReplaceAll(o.DescribeRefusal(), "\n", "\n    ")))
			brief = append(brief, fmt.Sprintf("%s: %s", o.Ref, SeeAbove))
		}
	}
	if len(full) == 0 {
		return nil
	}
	join := func(lines []string) string { return strings.Join(wording.Shorten(lines, maxRefusals), "\n  ") }
	return host.Refuse("refused: %d of %s\n  %w", len(full), wording.Count(len(p.Objects), "object"), &host.RepeatError{
		Err:   errors.New(join(full)),
		Brief: join(brief),
	})
}

// SeeAbove replaces a reason that the plan has shown.
const SeeAbove = "see the diff above"

func joinFailures(failures []error) error {
	return &host.RepeatError{
		Err:   errors.Join(failures...),
		Brief: fmt.Sprintf("%s can't be applied: %s", wording.Count(len(failures), "object"), SeeAbove),
	}
}

// unwritableError returns an error with all objects that the cluster would refuse in any case, or nil. The
// cluster doesn't serve their kind or version, or a new object is invalid. The run ends before its
// first write, so that it doesn't stop half-way. The same holds for a workload with a rival, since half a
// rename would point the other objects to a workload that doesn't run.
func unwritableError(p *plan.Plan) error {
	if slices.ContainsFunc(p.Objects, func(o *plan.Object) bool { return o.HasRival }) {
		return fmt.Errorf("%w\nnothing was written", refusalError(p))
	}
	var all []error
	for _, o := range p.Objects {
		if o.Handover.ReadErr != nil { // its traffic might move before the new Pods are ready
			return fmt.Errorf("%w\nnothing was written: run the command again", o.Handover.ReadErr)
		}
		var invalid *plan.InvalidError
		if plan.IsUnserved(o.Err) || errors.As(o.Err, &invalid) {
			all = append(all, o.Err)
		}
	}
	if len(all) == 0 {
		return nil
	}
	return fmt.Errorf("%w\nnothing was written", joinFailures(all))
}
