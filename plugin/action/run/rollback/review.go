package rollback

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// blockedSetNote replaces the annotation that an apply would need.
const blockedSetNote = "a rollback reads no files, so it can't get the annotation. " +
	"Delete the StatefulSet with kubectl delete --cascade=orphan, which keeps its Pods and PVCs, and roll back again"

const timeLayout = "2006-01-02 15:04Z"

// Step is the way of one manifest from its newest revision to an earlier one.
type Step struct {
	Manifest string
	From     history.Revision
	To       history.Revision
}

// Describe returns notes on the steps of a plan, and cautions about the objects that the rollback doesn't restore.
func (r *Restoration) Describe(p *plan.Plan, steps ...Step) (notes, cautions plan.Findings) {
	var charts []history.Chart
	for _, s := range steps {
		notes.Add(plan.Note(plan.TypeRollback, "manifest %s returns from revision %d (%s) to revision %d (%s)",
			s.Manifest, s.From.Number, s.From.Result, s.To.Number, describe(s.To)).In(s.Manifest))
		charts = slices.Concat(charts, s.To.Charts, s.From.Charts)
		if !s.To.IsGood() {
			cautions.Add(plan.Caution(plan.TypeRollback, "manifest %s: revision %d didn't succeed: its result is %s",
				s.Manifest, s.To.Number, s.To.Result).In(s.Manifest))
		}
	}
	for _, s := range r.findChangedSecrets(p) {
		cautions.Add(plan.Caution(plan.TypeRollback, "%s", s).About(s.Ref))
	}
	for _, l := range r.left {
		cautions.Add(plan.Caution(plan.TypeRollback, "not rolled back: %s", l).About(l.Ref))
	}
	cautions.Add(describeRetained(p)...)
	cautions.Add(describeReturned(p)...)
	for _, o := range p.Objects {
		text := describeRecreation(o)
		if text != "" {
			cautions.Add(plan.Caution(plan.TypeRollback, "%s %s", o.Ref, text).About(o.Ref))
		}
	}
	if len(r.restored) > 0 {
		notes.Add(plan.Note(plan.TypeRollback, "the secret values of %s are restored in %s",
			r.destination.Name, wording.List(r.restored, maxNames)).About(r.restored...))
	}
	if len(r.definitions) > 0 {
		notes.Add(plan.Note(plan.TypeRollback, "%s", describeKeptDefinitions(r.definitions)).About(r.definitions...))
	}
	if len(r.unknown) > 0 {
		cautions.Add(plan.NotChecked(plan.TypeRollback,
			"not checked, because the history doesn't have their content: %s", wording.List(r.unknown, maxNames)).About(r.unknown...))
	}
	if p.Writes() {
		notes.AddEach(plan.SeverityInfo, plan.TypeRollback, describeHooks(charts))
	}
	notes.Add(r.describeJobs()...)
	notes.Add(describeKeptEdits(p)...)
	if r.destination.HasLaterHooks || len(r.listJobsThatRan()) > 0 {
		notes.Add(plan.Note(plan.TypeRollback, "a rollback doesn't undo hooks and migrations"))
	}
	return notes, cautions
}

// describeKeptEdits names the changes by others that stay.
func describeKeptEdits(p *plan.Plan) (notes plan.Findings) {
	for _, o := range p.Objects {
		var paths []string
		for _, path := range o.Diff.KeptEdits {
			paths = append(paths, strings.TrimPrefix(path.String(), "."))
		}
		if len(paths) > 0 {
			notes.Add(plan.Note(plan.TypeRollback, "%s keeps the change made in the cluster to %s, which stays drift",
				o.Ref.Brief(), o.Scrub(wording.List(paths, maxNames))).About(o.Ref))
		}
	}
	return notes
}

// Annotate returns the rule that gives left-over objects their revision, and blocked StatefulSets their way on.
func Annotate(steps []Step) planner.Rule {
	return func(_ context.Context, d *planner.Draft) (planner.Decision, error) {
		decided := planner.Decision{planner.SetLeftover(slice.Map(d.Plan.Leftover, func(l plan.Leftover) plan.Leftover {
			l.Revision = steps[slices.IndexFunc(steps, func(s Step) bool { return s.Manifest == l.Manifest })].To.Number
			return l
		}))}
		for _, o := range d.Plan.Objects {
			if o.Op == plan.OpBlocked && o.Ref.GroupKind() == kinds.StatefulSet {
				decided = append(decided, planner.Note(o, plan.Note(plan.TypeRollback, "%s", blockedSetNote)))
			}
		}
		return decided, nil
	}
}

func describe(r history.Revision) string {
	text := string(r.Result)
	if !r.Time.IsZero() {
		text += ", " + r.Time.UTC().Format(timeLayout)
	}
	if r.User != "" {
		text += ", by " + r.User
	}
	return text
}

// describeRecreation returns the surprising effect of creating an object again, or "".
func describeRecreation(o *plan.Object) string {
	spec := o.Desired.Body["spec"]
	hasSource := object.Field(spec, "volumeName") != nil ||
		object.Field(spec, "dataSource") != nil ||
		object.Field(spec, "dataSourceRef") != nil
	switch {
	case o.Op != plan.OpCreate && o.Op != plan.OpReplace:
	case isClaim(o.Ref) && hasSource:
		return "is recreated from its volume or data source, and may be empty: a rollback doesn't restore data"
	case isClaim(o.Ref):
		return "is recreated empty: a rollback doesn't restore data"
	case isJob(o.Ref):
		return "is recreated, so it runs again"
	}
	return ""
}

func describeHooks(charts []history.Chart) (notes []string) {
	for _, c := range charts {
		if len(c.RollbackHooks) > 0 {
			notes = appendOnce(notes, fmt.Sprintf("the rollback hooks of release %s don't run: %s",
				c.Release, strings.Join(c.RollbackHooks, ", ")))
		}
	}
	return notes
}

func appendOnce(lines []string, line string) []string {
	if slices.Contains(lines, line) {
		return lines
	}
	return append(lines, line)
}

// findChangedSecrets returns the objects with other secret values, except those that aren't selected.
func (r *Restoration) findChangedSecrets(p *plan.Plan) []IrreversibleChange {
	return slice.Filter(r.secrets, func(s IrreversibleChange) bool {
		return !slices.ContainsFunc(p.Omitted, func(o *plan.Object) bool { return o.Ref == s.Ref })
	})
}

// SecretAdvice says which flags a rollback needs for the secret values that differ from the revision.
type SecretAdvice struct {
	// Restorable are the objects that --restore-secrets would roll back. Kept are those that need --keep-current-secrets.
	Restorable, Kept []object.Ref
	// LostImages are the objects of Kept that would keep their current image.
	LostImages []object.Ref
}

// AdviseOnSecrets returns the advice for the selected objects of a plan.
func (r *Restoration) AdviseOnSecrets(p *plan.Plan) (advice SecretAdvice) {
	for _, s := range r.findChangedSecrets(p) {
		if r.restorable[s.Ref] {
			advice.Restorable = append(advice.Restorable, s.Ref)
			continue
		}
		advice.Kept = append(advice.Kept, s.Ref)
		if r.keepsImage(s.Ref) {
			advice.LostImages = append(advice.LostImages, s.Ref)
		}
	}
	for _, o := range p.Objects {
		if r.Refused[o.Ref] != "" && r.restorable[o.Ref] {
			advice.Restorable = append(advice.Restorable, o.Ref)
		}
	}
	return advice
}

func (r *Restoration) keepsImage(ref object.Ref) bool {
	return slices.ContainsFunc(r.keptFields[ref], func(f KeptField) bool { return f.isImage })
}

// Check returns the reasons not to start a planned rollback, or nil. Half a rollback would be a
// combination of objects that has never run.
func (r *Restoration) Check(p *plan.Plan, keepsSecrets bool) error {
	var lost []string
	canKeep := true
	for _, o := range p.Objects {
		reason := r.Refused[o.Ref]
		canKeep = canKeep && reason == ""
		if reason != "" && !r.restorable[o.Ref] {
			lost = append(lost, fmt.Sprintf("%s can't be rolled back: %s", o.Ref, reason))
		}
	}
	var all []error
	advice := r.AdviseOnSecrets(p)
	if len(advice.LostImages) > 0 && !keepsSecrets {
		return fmt.Errorf("a rollback can't restore the image of %s, because %s has only its hash: apply the earlier files instead",
			wording.List(advice.LostImages, maxNames), r.destination.Name)
	}
	if len(advice.Restorable) > 0 && (!keepsSecrets || !canKeep) {
		text := fmt.Sprintf("%s needs earlier secret values for %s: use --restore-secrets, unless they were revoked since",
			r.destination.Name, wording.List(advice.Restorable, maxNames))
		if canKeep && !slices.ContainsFunc(advice.Restorable, r.keepsImage) {
			text += ". --keep-current-secrets rolls back everything else"
		}
		all = append(all, errors.New(text))
	}
	for _, line := range wording.Shorten(lost, maxNames) {
		all = append(all, errors.New(line))
	}
	if len(lost) > 0 {
		all = append(all, fmt.Errorf("only the files of %s have the lost values. The next command rolls back the other objects",
			r.destination.Name))
	}
	if len(advice.Kept) > 0 && !keepsSecrets {
		all = append(all, fmt.Errorf("a rollback can't restore the secret values of %s: use --keep-current-secrets to roll back everything else",
			wording.List(advice.Kept, maxNames)))
	}
	return errors.Join(all...)
}
