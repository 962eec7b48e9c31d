package journal

import (
	"cmp"
	"context"
	"errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// DeleteRecords deletes the empty ones of some records. left names those that still have objects.
func (j *Journal) DeleteRecords(ctx context.Context, manifests []string) (deleted, left []string, err error) {
	empty := slice.Filter(manifests, func(name string) bool { return j.run.Sessions[name].IsEmpty() })
	errs := j.forEachManifest(manifests, func(name string, remarks *plan.Findings) error {
		return j.deleteRecord(ctx, name, remarks)
	})
	for _, name := range empty {
		delete(j.run.Keepers, name)
		delete(j.histories, name)
	}
	for i, name := range manifests {
		switch {
		case errors.Is(errs[i], state.ErrRecordNotEmpty):
			left = append(left, name)
		case errors.Is(errs[i], state.ErrFrozen):
			j.remarks.Add(plan.Note(plan.TypeHistory, "manifest %s keeps its empty record, because %v", name, errs[i]).In(name))
		case errs[i] != nil:
			err = cmp.Or(err, errs[i])
		default:
			deleted = append(deleted, name)
		}
	}
	return deleted, left, err
}

// deleteRecord first deletes the history and the earlier secret values, since only the record leads to them.
func (j *Journal) deleteRecord(ctx context.Context, manifest string, remarks *plan.Findings) error {
	session := j.run.Sessions[manifest]
	if session.IsEmpty() {
		j.deleteSecrets(ctx, manifest, remarks)
		j.deleteHistory(ctx, manifest, remarks)
	}
	return session.Delete(ctx)
}

func (j *Journal) deleteHistory(ctx context.Context, manifest string, remarks *plan.Findings) {
	past, ok := j.histories[manifest]
	if !ok {
		return
	}
	if err := past.Delete(ctx); err != nil {
		remarks.Add(plan.Warning(plan.TypeHistory, "manifest %s: %v", manifest, err).In(manifest))
	}
}
