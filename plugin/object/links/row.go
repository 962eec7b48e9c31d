package links

import (
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Row says that some kinds, at a path, point to other kinds. Rows must not be changed.
//
// A path has keys with dots between them. It passes through lists, and a|b stands for both keys.
type Row struct {
	// From has Pod for all workloads. Path then begins at the spec of their Pods.
	From []schema.GroupKind
	// Path leads to the mappings that hold one link each.
	Path string
	// To has the default first. The mapping may choose another one with its field kind. To is empty if a
	// container points to its own port.
	To []schema.GroupKind
	// Purpose completes the words "loses …".
	Purpose string
	// NameAt, SelectorAt and PortAt are paths in the mapping. SelectorAt begins at the object if it begins with spec.
	NameAt, SelectorAt, PortAt string
	DefaultPort                string
	Use                        Use
	// CrossesNamespaces is set if the link may name the namespaces of its targets.
	CrossesNamespaces bool
	// Orders is set if the target is written before the source.
	Orders bool
	// MayDangle is set if sources often work without their target.
	MayDangle bool
	// Collision is nil unless two objects may collide over the mapping. A row without a Purpose has only this
	// property, and is no link.
	Collision *Collision
	// optionalIf and unless may be nil. unless is true for mappings that are no link.
	optionalIf, unless func(Link) bool
	steps              [][]string
}

// Use tells apart the links that some readers treat in their own way.
type Use int

// The uses of a target.
const (
	AsAccount Use = iota + 1
	AsPullSecret
	AsVolume
	AsVariable // one key, by env
	AsEnvFrom  // all keys
	AsClass
	AsEndpoints
	AsSubject
	AsScaled  // an autoscaler sets its replicas
	AsBackend // of an Ingress or a route
	AsCertificate
	AsAllowedPort // of a NetworkPolicy
)

// IsOfPod reports whether the source is a Pod or a Pod template.
func (r *Row) IsOfPod() bool { return r.From[0] == kinds.Pod }

// IsContent reports whether containers can read the content of the target.
func (r *Row) IsContent() bool { return r.Use == AsVolume || r.Use == AsVariable || r.Use == AsEnvFrom }

// CanKeep reports whether a link of this row keeps an object of a kind from being deleted, unless the link is optional.
func (r *Row) CanKeep(kind schema.GroupKind) bool {
	return r.Use != AsSubject && slices.Contains(keptKinds, kind)
}

// Scope is the list of a kind that may have sources of links to a target.
type Scope struct {
	Kind schema.GroupKind
	// Namespace is empty if the source or the target is cluster-scoped.
	Namespace string
	// IsWider is set if other namespaces may have sources too.
	IsWider bool
}

// ListScopes returns where to look for sources whose target is in a namespace. It omits Pods, Jobs and ReplicaSets.
func (r *Row) ListScopes(namespace string) (scopes []Scope) {
	sources := r.From
	if r.IsOfPod() {
		sources = kinds.ListLastingWorkloads()
	}
	for _, kind := range sources {
		s := Scope{Kind: kind}
		if namespace != "" && !IsClusterScoped(kind) {
			s.Namespace = namespace
			s.IsWider = r.CrossesNamespaces
		}
		scopes = append(scopes, s)
	}
	return scopes
}

// IsClusterScoped reports whether a kind of the table has no namespace.
func IsClusterScoped(kind schema.GroupKind) bool { return slices.Contains(clusterScoped, kind) }

type index struct {
	all                 []*Row
	from, to, colliding map[schema.GroupKind][]*Row
}

var readIndex = sync.OnceValue(func() index {
	x := index{from: map[schema.GroupKind][]*Row{}, to: map[schema.GroupKind][]*Row{}, colliding: map[schema.GroupKind][]*Row{}}
	for _, r := range slices.Concat(listPodRows(), listTrafficRows(), listPolicyRows(), listValueRows()) {
		r.steps = splitPath(r.Path)
		if r.Collision != nil {
			addRow(x.colliding, r.From, r)
		}
		if r.Purpose != "" {
			x.all = append(x.all, r)
			addRow(x.from, r.From, r)
			addRow(x.to, r.To, r)
		}
	}
	return x
})

func addRow(byKind map[schema.GroupKind][]*Row, keys []schema.GroupKind, r *Row) {
	for _, kind := range keys {
		byKind[kind] = append(byKind[kind], r)
	}
}

// Rows returns all rows that are links.
func Rows() []*Row { return readIndex().all }

// RowsTo returns the rows that can point to a kind.
func RowsTo(kind schema.GroupKind) []*Row { return readIndex().to[kind] }

// IsSource reports whether a row names a kind as its source.
func IsSource(kind schema.GroupKind) bool { return len(readIndex().from[kind]) > 0 }
