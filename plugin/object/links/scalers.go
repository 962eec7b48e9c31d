package links

import (
	"cmp"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// ListScalers returns the kinds that set the replicas of workloads.
func ListScalers() (all []schema.GroupKind) {
	for _, row := range Rows() {
		if row.Use == AsScaled {
			all = append(all, row.From...)
		}
	}
	return all
}

// FindScaled returns the object whose replicas an autoscaler sets. Unlike the target of a Link, it may be of any kind.
func FindScaled(ref object.Ref, body map[string]any) (target object.Ref, scales bool) {
	for _, row := range readIndex().from[ref.GroupKind()] {
		if row.Use != AsScaled {
			continue
		}
		walk(Link{Row: row}, body, 0, func(l Link) {
			target = object.Ref{
				Group:     row.To[0].Group,
				Kind:      cmp.Or(fields.TextAt(l.Mapping, "kind"), row.To[0].Kind),
				Namespace: ref.Namespace,
				Name:      fields.TextAt(l.Mapping, row.NameAt),
			}
			if l.Mapping["apiVersion"] != nil {
				target.Group = object.GVKOf(l.Mapping).Group
			}
		})
	}
	return target, target.Name != ""
}

// defaultMaxReplicaCount is that of KEDA.
const defaultMaxReplicaCount = 100

// ReadMaxReplicas returns the most replicas that an autoscaler may set.
func ReadMaxReplicas(autoscaler map[string]any) int64 {
	for _, key := range []string{"maxReplicas", "maxReplicaCount"} {
		if count, isSet := object.Field(autoscaler, "spec", key).(int64); isSet {
			return count
		}
	}
	return defaultMaxReplicaCount
}
