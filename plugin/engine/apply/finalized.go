package apply

import (
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// awaitFinalized keeps a deletion open until its finalized dependents are deleted too, since their operator goes next.
// A deletion in the foreground would remove them while the operator still finalizes their owner.
func (d *deleter) awaitFinalized(n *node) {
	n.step = stepFinalized
	if d.stopping.Load() {
		d.run.handleStopped(n)
		return
	}
	d.run.enqueue(n)
}

// checkFinalized asks for another attempt while one of these dependents exists.
func (a attempt) checkFinalized() attemptReport {
	rep := attemptReport{planned: a.planned, step: a.step, done: doneMissing}
	for _, d := range a.planned.Loss.Finalized {
		rep.err = a.checkDependent(d)
		if rep.err != nil {
			rep.done = doneTemporary
			break
		}
	}
	return rep
}

// checkDependent returns nil if an object is deleted.
func (a attempt) checkDependent(d plan.Dependent) error {
	m, err := a.exec.Client.Mapping(a.work, d.Ref().GroupKind(), "")
	if isUnserved(err) {
		return nil
	}
	if err != nil {
		return err
	}
	live, err := a.exec.Client.Get(a.work, m, d.Namespace, d.Name)
	switch {
	case apierrors.IsNotFound(err), err == nil && live.GetUID() != d.UID:
		return nil
	case err != nil:
		return fmt.Errorf("check whether its dependent is deleted: %w", err)
	}
	return errors.New("it is deleted, but its dependent " + d.Ref().Brief() + " still has a finalizer")
}
