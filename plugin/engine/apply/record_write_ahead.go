package apply

import (
	"context"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// writeAhead records every object that the run is going to write, before the first write. So a
// killed run leaves no unknown object. Entries leave a record only with the last save, so an object
// that moves to another manifest is always in one of the two records.
func (r *recorder) writeAhead(ctx context.Context) error {
	defer cluster.Start(r.exec.BesideWriteAhead)()
	keys := keysToWrite(r.plan)
	err := cluster.ForEach(r.plan.Manifests, func(_ int, m plan.Manifest) error {
		session := r.exec.Sessions[m.Name]
		if session != nil && (len(keys[m.Name]) > 0 || r.exec.Announces) {
			if err := session.WriteAhead(ctx, keys[m.Name]); err != nil {
				return fmt.Errorf("record the objects to be written for manifest %s: %w", m.Name, err)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := r.markKeptSecrets(ctx); err != nil {
		return err
	}
	stuck := findUnwritable(r.plan)
	for _, m := range r.plan.Manifests {
		session := r.exec.Sessions[m.Name]
		if session != nil {
			for _, key := range m.Gone {
				if !stuck[key.Ref()] {
					session.Removed(key)
				}
			}
			for _, e := range m.LeftJobs {
				session.Applied(e)
			}
		}
	}
	return nil
}

// findUnwritable returns the objects that the run won't write. If such an object moves to another manifest,
// its old entry is its only one.
func findUnwritable(p *plan.Plan) map[object.Ref]bool {
	out := map[object.Ref]bool{}
	for _, o := range p.Objects {
		if o.Op != plan.OpNone && !o.Op.Writes() {
			out[o.Ref] = true
		}
	}
	return out
}

// keysToWrite lists, by manifest, the objects to write and unchanged ones that are new to their
// record.
func keysToWrite(p *plan.Plan) map[string][]state.Key {
	leaving := map[object.Ref]bool{}
	for _, m := range p.Manifests {
		for _, key := range m.Gone {
			leaving[key.Ref()] = true
		}
	}
	keys := map[string][]state.Key{}
	for _, o := range p.Objects {
		writes := o.Op.Writes() && o.Op != plan.OpDelete && !o.Hook.IsRestored
		if writes || o.Ownership.IsNewToRecord || (o.Op == plan.OpNone && !o.Strategy.LeftAlone() && leaving[o.Ref] && !o.Ownership.IsReturned) {
			keys[o.Manifest] = append(keys[o.Manifest], o.Key)
		}
	}
	return keys
}
