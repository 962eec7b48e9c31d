package plan

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// decideUpdate compares an object that exists.
func (p Planner) decideUpdate(ctx context.Context, w *candidate, ready prepared) error {
	o := w.out
	e, err := p.gather(ctx, w, &ready)
	if err != nil {
		return err
	}
	o.evidence = &e
	claim := Claim{}
	if !w.recorded {
		if claim, err = p.claimOnNew(ctx, w); err != nil {
			return err
		}
	}
	if w.claimant = claim.Manifest; claim.Manifest == "" {
		o.Notes = append(o.Notes, untracked(w, e.ownership)...)
	}
	defer func() { o.refuseClaimed(claim, p.Policy.ForceConflicts) }()
	e.takesOver = !o.Mapping.OnlyPut() && takesOver(o, e)
	e.adopts = w.tracked && (e.takesOver || !o.Mapping.OnlyPut() && w.joins(e.ownership, claim))
	if len(e.cmp.Findings) == 0 && !e.cmp.Suspect && !e.adopts {
		o.Hidden = e.hiddenByRules()
		return nil
	}
	if o.Mapping.OnlyPut() {
		o.Send = merged(o.Live, o.Send, e)
		o.Notes = append(o.Notes, "its kind does not support patches: the whole object is sent")
	} else if err := p.moveUnservedOwners(ctx, o, &e); err != nil {
		return err
	}
	e.result, err = p.dryRun(ctx, o, &e)
	if apierrors.IsConflict(err) {
		return fmt.Errorf("%w: %s", errChangedMeanwhile, o.scrub(err))
	}
	e.cmp.Findings = withoutGuesses(e)
	o.conclude(decide(e), e)
	o.dropUnusedPatch(e)
	if err != nil && ctx.Err() == nil && w.awaitsDefinition(err) {
		o.Unverified = "the server can't check it before this run has updated its CustomResourceDefinition"
		o.Status = statusPatch(e, ready)
		return nil
	}
	if err != nil {
		defer p.locateFaults(w)
		return p.dryRunFailed(ctx, o, ready, err)
	}
	o.Status = statusPatch(e, ready)
	return nil
}

// gather collects the evidence about one existing object. It also updates ready so that fields left
// to the cluster keep their live values.
func (p Planner) gather(ctx context.Context, w *candidate, ready *prepared) (evidence, error) {
	o := w.out
	entries, err := compare.Owners(o.Live)
	if err != nil {
		return evidence{}, fmt.Errorf("%s: %w", o.Ref, err)
	}
	own := compare.Ownership{Manager: p.Policy.FieldManager, Adopted: p.Policy.adopts, Entries: entries, Puts: o.Mapping.OnlyPut()}
	p.keepKappLabels(w.schema, ready, o.Live)
	a, basis := applied(*ready, o, w.entry, w.recorded, p.Hasher)
	if basis == BasisFields && !w.recorded {
		a, basis = p.appliedByHelm(ctx, w)
	}
	named := marksIn(ready.desired)
	if basis != BasisKapp {
		named = marksIn(ready.desired, a)
	}
	live := withoutMarks(comparable(o.Live), named)
	if a != nil {
		a = rules.WithInjected(p.Policy.Rules, w.schema, withoutMarks(a, named), live)
	}
	files := ready.desired
	byRules := rules.Rebase(p.Policy.Rules, w.schema, ready.desired, live)
	for _, path := range byRules.Removed {
		ready.desired, ready.send = fields.Remove(ready.desired, path), fields.Remove(ready.send, path)
	}
	left := p.leftToCluster(w, *ready, own, byRules.Left)
	unchanged, differing := p.ignoredFields(w, ready.desired, a, live)
	last := a
	if kept := slices.Concat(left, differing); len(kept) > 0 {
		ready.desired, ready.send = handOver(ready.desired, live, own, kept), handOver(ready.send, live, own, kept)
		if a != nil {
			a = handOver(a, live, own, kept)
		}
	}
	o.Send, o.left = ready.send, slices.Concat(left, byRules.Copied, unchanged)
	e := evidence{
		ownership: own,
		live:      live, schema: w.schema, custom: !object.BuiltIn(o.Ref.Group),
		desired: ready.desired, applied: a, policy: p.policyFor(o), basis: basis, left: left, marks: named,
		files: files, last: last, byRules: byRules, ignored: differing,
	}
	e.excluded = p.excludedFor(w, *ready, a, live)
	e.cmp = compare.Bodies(ready.desired, a, live, w.schema, e.custom, e.excluded)
	if basis == BasisFields {
		e.cmp.Findings = append(e.cmp.Findings, ownedFindings(ready.desired, live, e.ownership)...)
	} else {
		e.cmp.Findings = append(e.cmp.Findings, appliedByOthers(ready.desired, live, e.ownership, e.cmp.Findings)...)
	}
	return e, nil
}

// excludedFor returns the paths that the rules and the policy exclude. It returns nil for a desired
// status without a last-applied object, so that the status is compared with the live one.
func (p Planner) excludedFor(w *candidate, ready prepared, a, live map[string]any) []fieldpath.Path {
	if a == nil && ready.desired["status"] != nil {
		return nil
	}
	return append(rules.ExcludedPaths(p.Policy.Rules, w.schema, ready.desired, a, live), p.Policy.Excluded...)
}

// conclude stores the decision and both sides of the text diff in the object.
func (o *Object) conclude(d decision, e evidence) {
	o.Op, o.Force, o.Differences, o.Hidden = d.op, d.force, d.shown, append(d.hidden, e.hiddenByRules()...)
	o.Overridden = d.overridden
	if o.Op == OpNone {
		return
	}
	o.live, o.result = e.live, e.result
	after, verified := e.result, e.result != nil
	if !verified {
		after = e.desired
	}
	o.before, o.after = compare.Sides(withoutStatus(e.live), withoutStatus(after), e.desired, e.applied, e.schema, verified)
	showStatus(o.before, e.applied)
	showStatus(o.after, e.desired)
}

func withoutStatus(body map[string]any) map[string]any {
	out := fields.Copy(body)
	delete(out, "status")
	return out
}

// showStatus copies the desired or last-applied status to one side of the diff. The diff never
// shows the status that controllers wrote.
func showStatus(side, from map[string]any) {
	if status, ok := from["status"]; ok {
		side["status"] = status
	}
}

// statusPatch returns the desired status if it changed since the last apply, or nil.
func statusPatch(e evidence, ready prepared) map[string]any {
	if ready.status == nil || object.Equal(ready.status, e.applied["status"]) {
		return nil
	}
	return ready.status
}

// dryRunFailed turns a failed dry-run into a verdict. If the server couldn't check the object, it
// sets Unverified.
func (p Planner) dryRunFailed(ctx context.Context, o *Object, ready prepared, err error) error {
	if o.Unverified = o.unanswered(err); o.Unverified != "" {
		return nil
	}
	switch {
	case errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded):
		return err
	case apierrors.IsInvalid(err) && p.onlyAsUpdate(ctx, o, err):
		p.blocked(ctx, o, ready, err)
	case apierrors.IsInvalid(err):
		o.Op, o.Err = OpError, fmt.Errorf("%s: the object is invalid: %s", o.Desired.Origin, o.reason(err, causesOf(err)))
	default:
		o.Op, o.Err = OpError, fmt.Errorf("%s: %s%s", o.Desired.Origin, o.scrub(err), Oversized(err, o.Send))
	}
	return nil
}

// unanswered returns the reason why the server can't judge a dry-run, or "" if it can.
func (o *Object) unanswered(err error) string {
	switch {
	case errors.Is(err, errDryRunSkipped):
		return err.Error()
	case noDryRun(err):
		return "a webhook of the kind doesn't support dry-run"
	case apierrors.IsForbidden(err) && lacksPermission(err):
		return "no permission for a dry-run: " + o.scrub(err)
	default:
		return ""
	}
}

func noDryRun(err error) bool {
	return apierrors.IsBadRequest(err) && strings.Contains(err.Error(), "dry run")
}

// lacksPermission distinguishes a missing permission from a refusal by admission. Both return 403.
func lacksPermission(err error) bool { return strings.Contains(err.Error(), " cannot ") }

// scrub removes the object's secret values from a server error.
func (o *Object) scrub(err error) string { return o.scrubText(err.Error()) }

// scrubText hides both desired and live secret values, because an admission policy may quote
// either.
func (o *Object) scrubText(text string) string {
	return o.masker().ScrubAnswer(text, o.Desired.Body, o.Live)
}

// masker hides the values of the object that are secret.
func (o *Object) masker() mask.Masker {
	masker := mask.Default()
	masker.Rules, masker.Secrets = append(masker.Rules, o.recordRules()...), o.secrets
	return masker
}

func (p Planner) policyFor(o *Object) Policy {
	policy := p.Policy
	policy.ForceConflicts = policy.ForceConflicts || o.Strategy.Authoritative
	return policy
}
