package journal

import (
	"context"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/secrethistory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// keepSecrets copies the secret values that the run is going to overwrite or delete. A failure doesn't stop the run.
func (j *Journal) keepSecrets(ctx context.Context, intents map[string]*Intent) {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(j.histories)) {
		j.secretNamespaces[name] = j.histories[name].History().ListNamespacesWithOldValues()
		if len(j.secretNamespaces[name]) > 0 && !intents[name].Revision.Settings.KeepsNoSecrets {
			names = append(names, name)
		}
	}
	failed := cluster.TryEach(names, func(_ int, name string) error {
		return j.run.Keepers[name].Keep(ctx, j.histories[name].History(), j.run.listReplacements(ctx, name), j.run.listOverwritten(name))
	})
	for i, name := range names {
		if failed[i] != nil && ctx.Err() == nil {
			j.remarks.Add(plan.Note(plan.TypeSecret,
				"manifest %s: a rollback can't restore the secret values that this run replaces: %v",
				name, failed[i]).In(name))
		}
		if failed[i] == nil {
			j.remarks.Add(j.run.locateOverwritten(name)...)
		}
	}
}

// hashLoss returns the value that a plan overwrites. It is empty without the key for hashes.
func (r Run) hashLoss(loss plan.SecretLoss) mask.Originals {
	secret := map[string]any{"apiVersion": "v1", "kind": "Secret", "data": map[string]any{loss.Key: loss.Value}}
	return r.Hasher.FindOriginals(secret, nil, nil)
}

func (r Run) listLosses(manifest string) []plan.SecretLoss {
	return slice.Filter(r.Plan.ListSecretLosses(), func(loss plan.SecretLoss) bool { return loss.Secret.Manifest == manifest })
}

// listOverwritten returns the secret values of others that the run overwrites, by namespace.
func (r Run) listOverwritten(manifest string) map[string]mask.Originals {
	all := map[string]mask.Originals{}
	for _, loss := range r.listLosses(manifest) {
		values := r.hashLoss(loss)
		maps.Copy(values, all[loss.Secret.Ref.Namespace])
		all[loss.Secret.Ref.Namespace] = values
	}
	return all
}

// listOverwrittenHashes returns history.Settings.Overwritten.
func (r Run) listOverwrittenHashes(manifest string) map[string][]string {
	hashes := map[string][]string{}
	for namespace, values := range r.listOverwritten(manifest) {
		hashes[namespace] = slices.Sorted(maps.Keys(values))
	}
	return hashes
}

// locateOverwritten says where the copies are. No revision has these values, so no rollback restores them.
func (r Run) locateOverwritten(manifest string) (notes plan.Findings) {
	name := state.SecretHistoryName(r.Records[manifest].Address().Name())
	for _, loss := range r.listLosses(manifest) {
		for hash := range r.hashLoss(loss) {
			notes.Add(plan.Note(plan.TypeSecret, "Secret %s/%s keeps the overwritten %s of Secret %s for one more release, under the key %s",
				loss.Secret.Ref.Namespace, name, loss.Key, loss.Secret.Ref.Name, hash).In(manifest))
		}
	}
	return notes
}

// trimSecrets removes the copies that no rollback needs after a run. It then stores those that had to give way.
func (j *Journal) trimSecrets(ctx context.Context) {
	ctx, cancel := cluster.NewCleanupContext(ctx)
	defer cancel()
	names := slices.Sorted(maps.Keys(j.run.Keepers))
	failed := j.forEachManifest(names, func(name string, remarks *plan.Findings) error {
		past := &history.History{}
		if written, ok := j.histories[name]; ok {
			past = written.History()
		}
		last, hasRevisions := past.Last()
		switch {
		case hasRevisions && j.run.DropsSecrets:
			j.deleteSecrets(ctx, name, remarks)
			return nil
		case last.IsGood() || last.Result == history.RolledBack:
			err := j.run.Keepers[name].Trim(ctx, past, j.secretNamespaces[name], last.Result != history.Partial)
			if !apierrors.IsForbidden(err) { // keepSecrets has reported a missing right
				NoteLeftSecrets(remarks, name, err)
			}
		}
		return j.run.Keepers[name].StoreWaiting(ctx, past)
	})
	for i, name := range names {
		if failed[i] != nil {
			j.remarks.Add(plan.Note(plan.TypeSecret,
				"manifest %s: a rollback can't restore all earlier secret values: %v", name, failed[i]).In(name))
		}
	}
}

// DeleteSecrets deletes all earlier secret values of a manifest. Finish then stores none.
func (j *Journal) DeleteSecrets(ctx context.Context, manifest string) {
	j.deleteSecrets(ctx, manifest, j.remarks)
	delete(j.run.Keepers, manifest)
}

func (j *Journal) deleteSecrets(ctx context.Context, manifest string, remarks *plan.Findings) {
	keeper, ok := j.run.Keepers[manifest]
	if !ok {
		return
	}
	changed := j.secretNamespaces[manifest]
	namespaces := secrethistory.ListNamespaces(j.run.Records[manifest], nil).Union(changed)
	err := keeper.Delete(ctx, namespaces)
	if !apierrors.IsForbidden(err) || len(changed) > 0 {
		NoteLeftSecrets(remarks, manifest, err)
	}
}

func (r Run) listReplacements(ctx context.Context, manifest string) map[object.Ref]secrethistory.Replacement {
	all := map[object.Ref]secrethistory.Replacement{}
	for _, o := range r.Plan.Objects {
		if o.Manifest != manifest || !o.Op.Writes() || o.Live == nil {
			continue
		}
		all[o.Ref] = secrethistory.Replacement{Desired: o.Desired.Body, ReadLive: func() (map[string]any, error) {
			if !o.HasOnlyMetadata() {
				return o.Live, nil
			}
			return r.Cluster.Lookup(ctx, o.Key.APIVersion(), o.Ref.Kind, o.Ref.Namespace, o.Ref.Name)
		}}
	}
	return all
}

// NoteLeftSecrets adds a note if the deletion of earlier secret values has failed. err may be nil.
func NoteLeftSecrets(remarks *plan.Findings, manifest string, err error) {
	if err != nil {
		remarks.Add(plan.Note(plan.TypeSecret, "manifest %s: earlier secret values may be left in %v",
			manifest, err).In(manifest))
	}
}
