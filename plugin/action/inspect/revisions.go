package inspect

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// ReadHistory returns the history of a manifest without the hash key. It ignores the Filter.
func (r *Set) ReadHistory(ctx context.Context, at state.Address) (*history.History, error) {
	return r.source.ReadHistory(ctx, at)
}

// ReadHistories is ReadHistory for all Records. It returns the readable histories, and the errors of the others.
func (r *Set) ReadHistories(ctx context.Context) (histories []*history.History, failed []error) {
	all, errs := r.source.ReadHistories(ctx, r.Records)
	for i, err := range errs {
		if err != nil {
			failed = append(failed, err)
		} else {
			histories = append(histories, all[i])
		}
	}
	return histories, failed
}

// CompareRevisions returns a revision, and the changes from another revision to it. If against is 0,
// they are the changes that the revision's own run made.
func (r *Set) CompareRevisions(
	ctx context.Context, at state.Address, number, against int,
) (history.Revision, *plan.Review, error) {
	h, err := r.source.ReadRevisions(ctx, at, number, against)
	if err != nil {
		return history.Revision{}, nil, err
	}
	revision, err := h.Find(number)
	if err != nil {
		return revision, nil, err
	}
	readBase := h.Objects
	base := against
	if against == 0 {
		readBase = h.Before
		base = number
	}
	before, beforeErr := readBase(base)
	after, afterErr := h.Objects(number)
	changes := compareEntries(ctx, &plan.SettingsSchemas{Cluster: r.Client}, &r.Rules, h.FindInSecrets(before, after), before, after)
	return revision, changes, errors.Join(beforeErr, afterErr)
}

// compareEntries returns the changes between two versions of a record.
func compareEntries(
	ctx context.Context, schemas *plan.SettingsSchemas, config *rules.Config, secrets *mask.Secrets, before, after []state.Entry,
) *plan.Review {
	versions := map[object.Ref][]state.Entry{}
	for _, e := range slices.Concat(before, after) {
		versions[e.Key.Ref()] = append(versions[e.Key.Ref()], e)
	}
	isUnknown := func(ref object.Ref) bool {
		return slices.ContainsFunc(versions[ref], func(e state.Entry) bool { return e.Body == nil })
	}
	compared := *planner.Against(toObjects(after, isUnknown), toObjects(before, isUnknown), config, secrets)
	changes := plan.NewReview(&compared)
	compared.Objects = slice.Map(compared.Objects, func(planned *plan.Object) *plan.Object {
		o := *planned
		found := versions[o.Ref]
		o.Manifest = found[0].Key.Manifest
		for _, e := range found {
			o.Masking.Recorded = append(o.Masking.Recorded, e.MaskRules()...)
		}
		if o.Op == plan.OpNone && isUnknown(o.Ref) && !isSameHash(found[0].ContentHash, found[1].ContentHash) {
			o.SetOp(plan.OpUpdate, "")
		}
		if o.Op != plan.OpNone && isUnknown(o.Ref) {
			changes.Findings.Add(plan.Caution(plan.TypeHistory,
				"%s: its fields are not shown, because a revision has only its hash", o.Ref).About(o.Ref))
		}
		return new(schemas.WithMasking(ctx, o))
	})
	return changes
}

// isSameHash allows for a hash that the history has cut short.
func isSameHash(a, b string) bool { return strings.HasPrefix(a, b) || strings.HasPrefix(b, a) }

// toObjects returns the bodies of entries. An object with an unknown body has only its name.
func toObjects(entries []state.Entry, isUnknown func(object.Ref) bool) []object.Object {
	objects := make([]object.Object, len(entries))
	for i, e := range entries {
		objects[i].Body = e.Unfold()
		if isUnknown(e.Key.Ref()) {
			objects[i].Body = e.Key.NewBareBody()
		}
	}
	return objects
}

// ListNewestFirst returns the records that an argument selects. Of those that share their objects, the one with the
// oldest revision is last.
func ListNewestFirst(ctx context.Context, k *records.Lookup, word string) ([]state.Address, error) {
	all, err := k.FindRecorded(ctx, k.ParseRequest(targeting.Show, word))
	first := map[state.Address]history.Revision{}
	for _, at := range all {
		rec, err := k.Reader.Read(ctx, at)
		if err != nil {
			return nil, err
		}
		first[at] = (history.Revision{Time: k.Store.Clock.Now()})
		if !rec.NeedsMigration() {
			continue
		}
		h, err := history.Read(ctx, k.Store, rec, mask.Hasher{})
		if err == nil && len(h.Revisions) > 0 { // otherwise any order works
			first[at] = h.Revisions[0]
		}
	}
	slices.SortStableFunc(all, func(a, b state.Address) int {
		return cmp.Or(first[b].Time.Compare(first[a].Time), cmp.Compare(first[b].Number, first[a].Number))
	})
	return all, err
}
