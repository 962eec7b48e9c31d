package apply

import (
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// errChanged reports that the live object has another version than in the plan.
var errChanged = errors.New("it has another resourceVersion")

// join confirms an unchanged object that its record lists for the first time. The record names the
// object by now, so other runs no longer decide to delete it. But they may have done so before.
func (a attempt) join() report {
	rep := report{planned: a.planned, step: a.step, done: doneUnchanged}
	for again := 0; ; again++ {
		err := a.label(&rep)
		outdated := errors.Is(err, errChanged) || apierrors.IsConflict(err) || apierrors.IsNotFound(err)
		switch {
		case err == nil:
			return rep
		case errors.Is(err, errStopped):
			return a.refusal(rep, err)
		case !outdated || again == maxReplans:
			rep.warnings = append(rep.warnings, "it is recorded, but the record's label can't be added: "+a.text(rep.planned, err))
			return rep
		}
		if over := a.replan(&rep, err); !over {
			a.planned, a.step = rep.planned, stepWrite
			written := a.write()
			written.warnings = append(rep.warnings, written.warnings...)
			return written
		}
		if rep.notes = nil; rep.done != doneUnchanged {
			return rep
		}
	}
}

// label adds the record's label to the planned version of an object, so that a deletion in flight
// fails. If the object has a label, it only checks the version.
func (a attempt) label(rep *report) error {
	o := *rep.planned
	live, err := a.exec.Client.Get(a.requests, o.Mapping, o.Ref.Namespace, o.Ref.Name)
	if err != nil {
		return err
	}
	if live.GetResourceVersion() != o.ResourceVersion {
		return errChanged
	}
	o.Live = live.Object
	o.Patch, err = plan.LabelPatch(&o, a.exec.Policy.FieldManager, a.records[o.Manifest].ApplySetID())
	if err != nil || o.Patch == nil || o.Mapping.OnlyPut() {
		return err
	}
	if live, err = a.patch(&o); err != nil {
		return err
	}
	o.Patch, o.Live, o.ResourceVersion = nil, live.Object, live.GetResourceVersion()
	rep.planned = &o
	return nil
}
