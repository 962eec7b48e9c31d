package apply

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// nameObstacles names the objects that left the files if they may hold the node port or the quota that
// a write needs. They are only deleted after all writes. It returns "" for other errors.
func (x *explainer) nameObstacles(o *plan.Object, err error) string {
	isPort := apierrors.IsInvalid(err) && strings.Contains(err.Error(), "provided port is already allocated")
	isQuota := apierrors.IsForbidden(err) && strings.Contains(err.Error(), "exceeded quota")
	if !isPort && !isQuota {
		return ""
	}
	var names []string
	add := func(ref object.Ref, live map[string]any) {
		sharesQuota := isQuota && ref.Namespace == o.Ref.Namespace
		mayHoldPort := isPort && (live == nil || sharesNodePort(live, o.Request.Send))
		if ref.Kind == o.Ref.Kind && (sharesQuota || mayHoldPort) {
			names = append(names, ref.String())
		}
	}
	for _, other := range x.plan.Objects {
		if other.IsRemovedFromFiles() && !other.Handover.StopsFirst() && !other.Handover.GoesFirst() {
			add(other.Ref, other.Live)
		}
	}
	for _, l := range x.plan.Leftover {
		add(object.Ref{
			Group:     schema.FromAPIVersionAndKind(l.APIVersion, l.Kind).Group,
			Kind:      l.Kind,
			Namespace: l.Namespace,
			Name:      l.Name,
		}, nil)
	}
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf(". Objects that left the files may be in the way (%s), and are deleted last. To delete them first, use --prune --only delete",
		strings.Join(names[:min(len(names), 3)], ", "))
}

func sharesNodePort(a, b map[string]any) bool {
	return slices.ContainsFunc(fields.MapsAt(fields.MapAt(a, "spec"), "ports"), func(one map[string]any) bool {
		hasSamePort := func(other map[string]any) bool {
			return one["nodePort"] != nil && object.Equal(one["nodePort"], other["nodePort"])
		}
		return slices.ContainsFunc(fields.MapsAt(fields.MapAt(b, "spec"), "ports"), hasSamePort)
	})
}
