package run

import (
	"cmp"
	"context"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/secrethistory"
)

func (p *Prepared) openSecretHistory(manifest string) secrethistory.Store {
	return secrethistory.Store{
		Client: p.client,
		Record: p.records[manifest].Address(),
		Hasher: mask.Hasher{Key: p.hasher.Key},
	}
}

// keepsSecrets reports whether a run keeps the secret values that it replaces. Generated Secrets have their provider.
// A run without files follows the last revision.
func (p *Prepared) keepsSecrets(manifest string, past *history.History) bool {
	last, _ := past.Last()
	wasOff := slices.Contains(p.recordOnly, manifest) && last.Settings.KeepsNoSecrets
	return !p.dropsSecrets && !wasOff && !p.findInput(manifest).Authoritative
}

// keepSecrets copies the secret values that the run is going to overwrite or delete. A failure doesn't stop the run.
func (r *Run) keepSecrets(ctx context.Context) {
	p := r.planned
	r.secretNamespaces = map[string]sets.Set[string]{}
	for _, name := range slices.Sorted(maps.Keys(r.histories)) {
		past := r.histories[name].History()
		r.secretNamespaces[name] = past.ListNamespacesWithOldValues()
		if len(r.secretNamespaces[name]) == 0 || !p.keepsSecrets(name, past) {
			continue
		}
		err := p.openSecretHistory(name).Keep(ctx, past, p.listReplacements(ctx, name))
		if err != nil && ctx.Err() == nil {
			r.result.AddNote("manifest %s: a rollback can't restore the secret values that this run replaces: %v",
				name, err)
		}
	}
}

func (p *Planned) listReplacements(ctx context.Context, manifest string) map[object.Ref]secrethistory.Replacement {
	all := map[object.Ref]secrethistory.Replacement{}
	for _, o := range p.Plan.Objects {
		if o.Manifest != manifest || !o.Op.Writes() || o.Live == nil {
			continue
		}
		all[o.Ref] = secrethistory.Replacement{Desired: o.Desired.Body, ReadLive: func() (map[string]any, error) {
			if !o.HasOnlyMetadata() {
				return o.Live, nil
			}
			return p.client.Lookup(ctx, o.Key.APIVersion(), o.Ref.Kind, o.Ref.Namespace, o.Ref.Name)
		}}
	}
	return all
}

// trimSecrets removes the copies that no rollback needs after a run. It follows finishRevisions.
func (r *Run) trimSecrets(ctx context.Context) {
	ctx, cancel := host.NewCleanupContext(ctx)
	defer cancel()
	p := r.planned
	for _, m := range p.Plan.Manifests {
		w := r.histories[m.Name]
		if w == nil {
			continue
		}
		last, _ := w.History().Last()
		isDestroyed := r.coversRecord(m) &&
			(r.outcome.Verdict == apply.VerdictDone || r.outcome.Verdict == apply.VerdictRefused)
		switch {
		case isDestroyed || p.dropsSecrets:
			r.deleteSecrets(ctx, m.Name)
		case last.IsGood() || last.Result == history.RolledBack:
			err := p.openSecretHistory(m.Name).Trim(ctx, w.History(), r.secretNamespaces[m.Name], last.Result != history.Partial)
			if !apierrors.IsForbidden(err) { // keepSecrets has reported a missing right
				r.warnAboutLeftSecrets(m.Name, err)
			}
		}
	}
}

// deleteSecrets deletes all earlier secret values of a manifest.
func (r *Run) deleteSecrets(ctx context.Context, manifest string) {
	changed := r.secretNamespaces[manifest]
	namespaces := secrethistory.ListNamespaces(r.planned.records[manifest], nil).Union(changed)
	err := r.planned.openSecretHistory(manifest).Delete(ctx, namespaces)
	if !apierrors.IsForbidden(err) || len(changed) > 0 {
		r.warnAboutLeftSecrets(manifest, err)
	}
}

func (r *Run) warnAboutLeftSecrets(manifest string, err error) {
	if err != nil {
		r.result.AddNote("manifest %s: earlier secret values may be left in %v", manifest, err)
	}
}

// dropUnchangedSecrets obeys --secret-history=false for the manifests that the run doesn't write.
func (r *Run) dropUnchangedSecrets(ctx context.Context) {
	p := r.planned
	for _, m := range p.Plan.Manifests {
		if !p.dropsSecrets || m.Record == nil || !m.Record.Exists || r.histories[m.Name] != nil || r.options.Plan.Destroys {
			continue
		}
		err := p.openSecretHistory(m.Name).Delete(ctx, secrethistory.ListNamespaces(m.Record, p.readHistory(ctx, m.Record)))
		r.warnAboutLeftSecrets(m.Name, err)
	}
}

// readEarlierValues returns the kept secret values of namespaces. It notes those that it can't read.
func (p *Prepared) readEarlierValues(
	ctx context.Context, manifest string, namespaces sets.Set[string], remarks *plan.Remarks,
) map[string]mask.Originals {
	found := map[string]mask.Originals{}
	for _, namespace := range sets.List(namespaces) {
		values, err := p.openSecretHistory(manifest).Read(ctx, namespace)
		if err != nil {
			remarks.AddNote("earlier secret values can't be read: %v", err)
			continue
		}
		found[namespace] = values
	}
	return found
}

// dropsSecrets reports whether the user has turned off the history of secret values.
func dropsSecrets(flag, setting *bool) bool { return !*cmp.Or(flag, setting, new(true)) }
