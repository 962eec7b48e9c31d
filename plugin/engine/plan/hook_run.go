package plan

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// HookRun is a hook of a chart at one of the two events of a run.
type HookRun struct {
	helm.Hook
	// Ref has the namespace in which the hook runs.
	Ref               object.Ref
	Manifest, Release string
	// Event is empty for the hook of an application, whose order depends on further rules.
	Event helm.Event
	// IsLost is set if the hook's object is deleted before the run ends.
	IsLost bool
	// IsDetached is set if the run doesn't wait for the end of the hook.
	IsDetached bool
}

// IsEarly reports whether the hook runs before the objects of its release are written.
func (h HookRun) IsEarly() bool { return h.Event == helm.PreInstall || h.Event == helm.PreUpgrade }

// IsRunnable reports whether the hook is a Job or a Pod, whose end a run waits for.
func (h HookRun) IsRunnable() bool {
	return h.Ref.GroupKind() == kinds.Job || h.Ref.GroupKind() == kinds.Pod
}

// Name identifies the hook in messages. A generated name differs in each rendering.
func (h HookRun) Name() object.Ref {
	ref := h.Ref
	if HasGeneratedName(h.Object) {
		ref.Name = GeneratedValue
	}
	return ref
}

// IndexHooks returns the object of each hook. If two hooks have one name, the later one counts.
func IndexHooks(runs []HookRun) map[object.Ref]map[string]any {
	bodies := map[object.Ref]map[string]any{}
	for _, h := range runs {
		bodies[h.Ref] = h.Object.Body
	}
	return bodies
}
