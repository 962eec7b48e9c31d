package apply

import (
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

var errReplan = errors.New("the object must be compared again")

// join confirms an unchanged object that its record lists for the first time. The record names the
// object by now, so other runs no longer decide to delete it. An earlier deletion may still be in
// flight.
func (a attempt) join() attemptReport {
	rep := attemptReport{planned: a.planned, step: a.step, done: doneUnchanged}
	for again := 0; ; again++ {
		err := a.addLabel(&rep)
		outdated := errors.Is(err, errReplan) ||
			(apierrors.IsConflict(err) && !isFieldConflict(err)) ||
			apierrors.IsNotFound(err)
		switch {
		case err == nil:
			return rep
		case errors.Is(err, errStopped):
			return a.reportFailure(rep, err)
		case !outdated || again == maxReplans:
			rep.warnings = append(rep.warnings, "the object is recorded, but the record's label can't be added: "+a.texts.describeError(rep.planned, err))
			return rep
		}
		if over := a.replan(&rep, err); !over {
			a.planned = rep.planned
			a.step = stepWrite
			written := a.write()
			written.warnings = append(rep.warnings, written.warnings...)
			return written
		}
		rep.notes = nil
		if rep.done != doneUnchanged {
			return rep
		}
	}
}

// addLabel adds the record's label to the planned version of an object, so that a deletion in flight
// fails. If the object has a label, it only checks the version.
func (a attempt) addLabel(rep *attemptReport) error {
	o := *rep.planned
	manager := a.exec.Policy.FieldManager
	if applySetID(o.Live) != "" || o.Mapping.SupportsOnlyPut() {
		live, err := a.exec.Client.Get(a.requests, o.Mapping, o.Ref.Namespace, o.Ref.Name)
		if err == nil && live.GetResourceVersion() != o.ResourceVersion {
			return errReplan
		}
		return err
	}
	if o.Request.Send == nil { // only its metadata was read
		return errReplan
	}
	body := withPreconditions(labelBody(&o, manager), string(o.UID), o.ResourceVersion)
	live, err := a.exec.Client.Apply(a.requests, o.Mapping, body, cluster.ApplyOptions{Manager: manager})
	if err != nil {
		return err
	}
	o.Live = live.Object
	o.ResourceVersion = live.GetResourceVersion()
	rep.planned = &o
	return nil
}

// labelBody returns the smallest apply that adds the label. If the manager owns fields of the
// object, that is the complete desired object, since an apply removes the fields that it omits.
func labelBody(o *plan.Object, manager string) map[string]any {
	for _, entry := range (&unstructured.Unstructured{Object: o.Live}).GetManagedFields() {
		if entry.Manager == manager {
			return o.Request.Send
		}
	}
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(o.Mapping.GVK)
	u.SetNamespace(o.Ref.Namespace)
	u.SetName(o.Ref.Name)
	u.SetLabels(map[string]string{state.PartOfLabel: applySetID(o.Request.Send)})
	return u.Object
}
