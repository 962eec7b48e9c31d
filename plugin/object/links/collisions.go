package links

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Collision says that a cluster may allow a value in only one object of a row's kinds. It changes no order by itself.
type Collision struct {
	// noun names the value, and valueAt is its key in the mapping. A link needs neither: backends collide over their
	// hosts and paths, and autoscalers over their target.
	noun, valueAt  string
	isPerNamespace bool
	// reason is set if the server accepts the second object, and a condition with this reason reports the collision.
	reason string
	// scalesAtDeletionIf is the path of a switch with which the deletion of the object changes a count of replicas.
	scalesAtDeletionIf string
}

// Exclusive is a value over which two objects may collide. It can be a key of a map.
type Exclusive struct {
	// family is the first kind of the row.
	family                  schema.GroupKind
	namespace, text, reason string
}

// String returns a text such as "the host shop.example.com".
func (x Exclusive) String() string { return "the " + x.text }

// IsReported reports whether the collision only shows after the second object was written. See ReportsCollision.
func (x Exclusive) IsReported() bool { return x.reason != "" }

// ListAddedExclusives returns the exclusive values that only the second body has. Both bodies may be nil.
func ListAddedExclusives(ref object.Ref, first, second map[string]any) []Exclusive {
	return slice.Reject(ListExclusives(ref, second), sets.New(ListExclusives(ref, first)...).Has)
}

// ListExclusives returns the exclusive values of an object. body may be nil.
func ListExclusives(ref object.Ref, body map[string]any) (all []Exclusive) {
	for _, row := range readIndex().colliding[ref.GroupKind()] {
		for _, text := range row.describeValues(ref, body) {
			x := Exclusive{family: row.From[0], text: text, reason: row.Collision.reason}
			if row.Collision.isPerNamespace {
				x.namespace = ref.Namespace
			}
			all = append(all, x)
		}
	}
	return all
}

func (r *Row) describeValues(ref object.Ref, body map[string]any) (texts []string) {
	c := r.Collision
	switch r.Use {
	case AsBackend:
		return listHostsAndPaths(ref, body)
	case AsScaled:
		return listScaledTarget(ref, body)
	}
	walk(Link{Row: r}, body, 0, func(l Link) {
		switch value := l.Mapping[c.valueAt]; value {
		case nil, "", false, int64(0):
		default:
			texts = append(texts, fmt.Sprintf("%s %v", c.noun, value))
		}
	})
	return texts
}

// ReportsCollision reports whether the status of an object says that another one has its exclusive value.
func ReportsCollision(ref object.Ref, live map[string]any) bool {
	for _, row := range readIndex().colliding[ref.GroupKind()] {
		for _, condition := range fields.MapsAt(fields.MapAt(live, "status"), "conditions") {
			if row.Collision.reason != "" && condition["reason"] == row.Collision.reason {
				return true
			}
		}
	}
	return false
}

// ScalesAtDeletion reports whether the deletion of an autoscaler resets the replicas of its target.
func ScalesAtDeletion(ref object.Ref, live map[string]any) bool {
	return slices.ContainsFunc(readIndex().colliding[ref.GroupKind()], func(row *Row) bool {
		return object.Field(live, strings.Split(row.Collision.scalesAtDeletionIf, ".")...) == true
	})
}

// listHostsAndPaths returns both, since some controllers allow each host once, and others each path.
func listHostsAndPaths(ref object.Ref, body map[string]any) (texts []string) {
	for _, rule := range ListRules(ref, body) {
		host := cmp.Or(rule.Host, "*")
		texts = append(texts, "host "+host, "path "+host+rule.Path)
	}
	return texts
}

func listScaledTarget(ref object.Ref, body map[string]any) []string {
	target, scales := FindScaled(ref, body)
	if !scales {
		return nil
	}
	return []string{"target " + target.Brief()}
}
