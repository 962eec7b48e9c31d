package plan

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// RestartsPods reports whether writing a difference starts a rollout. after is the object with the
// change, or the part of it that the diff shows.
func RestartsPods(after map[string]any, d Difference) bool {
	workload := kinds.FindWorkload(object.GVKOf(after).GroupKind())
	template := fields.Path(workload.Template)
	return workload.RollsOut &&
		len(d.At) > len(template) &&
		fields.AreRelated(d.At, template) &&
		d.Verdict != VerdictRelease &&
		FollowsTemplate(after)
}

// FollowsTemplate reports whether the settings of a workload let a new template replace its Pods.
func FollowsTemplate(workload map[string]any) bool {
	return object.Field(workload, "spec", "paused") != true &&
		object.Field(workload, "spec", "updateStrategy", "type") != "OnDelete"
}

// RestartsPods reports whether one of the object's differences starts a rollout.
func (o *Object) RestartsPods() bool {
	return slices.ContainsFunc(o.Differences, func(d Difference) bool { return d.RestartsPods })
}

// HoldsData reports whether replacing an object of a kind loses data or contained objects.
// --recreate doesn't cover these kinds. They need an annotation on the object.
func HoldsData(gk schema.GroupKind) bool {
	switch gk {
	case kinds.CustomResourceDefinition, kinds.StatefulSet:
		return true
	case kinds.PersistentVolumeClaim, kinds.PersistentVolume, kinds.Namespace:
		return true
	default:
		return false
	}
}

// RunsOnce reports whether objects of a kind run to completion. Such an object must be replaced to
// run its new version.
func RunsOnce(gk schema.GroupKind) bool {
	return gk == kinds.Job || gk == kinds.Pod
}

// RecreateAnnotation allows replacing an object if the server refuses to update it.
const RecreateAnnotation = "tazuna.pepabo.com/recreate"
