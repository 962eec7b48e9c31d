package apply

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// markManager writes the marks of kept Secrets. Under the run's own manager, they would count as fields of the files.
const markManager = "tazuna-kept"

// markKeptSecrets must precede all deletions. If the run is killed later, only the marks show why the Secrets must stay.
func (r *recorder) markKeptSecrets(ctx context.Context) error {
	for _, m := range r.plan.Manifests {
		err := cluster.ForEach(m.KeptSecrets.ListMarked(), func(_ int, secret plan.KeptSecret) error {
			return r.writeMark(ctx, secret.Ref, plan.KeptMark{Manifest: m.Name, Claims: secret.Claims, UID: secret.UID})
		})
		if err != nil {
			return fmt.Errorf("mark the Secrets that stay with the PVCs of %s: %w", m.Name, err)
		}
	}
	return nil
}

// settleKeptSecrets takes the kept Secrets out of their records, and removes the marks of those that are back.
func (r *recorder) settleKeptSecrets(ctx context.Context, end ending) {
	for _, m := range r.plan.Manifests {
		session := r.exec.Sessions[m.Name]
		if session != nil && len(m.KeptSecrets.Keys) > 0 && end.hasDeleted(m.KeptSecrets.Users) {
			for _, key := range m.KeptSecrets.Keys {
				session.Removed(key)
			}
		}
		if len(m.KeptSecrets.TakenBack) == 0 || !end.hasSucceeded(m.Name) {
			continue
		}
		err := cluster.ForEach(m.KeptSecrets.TakenBack, func(_ int, ref object.Ref) error { return r.writeMark(ctx, ref, plan.KeptMark{}) })
		if err != nil { // the mark only keeps the Secret from a deletion
			r.events.send(Event{Type: EventWarning, Manifest: m.Name, Reason: "a Secret keeps the label " + plan.KeptLabel + ": " + err.Error()})
		}
	}
}

func (r *recorder) writeMark(ctx context.Context, ref object.Ref, mark plan.KeptMark) error {
	m, err := r.exec.Client.Mapping(ctx, ref.GroupKind(), "v1")
	if err != nil {
		return err
	}
	_, err = r.exec.Client.Patch(ctx, m, ref.Namespace, ref.Name, types.MergePatchType, mark.Patch(), cluster.WriteOptions{Manager: markManager})
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
