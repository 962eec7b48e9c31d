package links

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Link is one place in an object that points to others.
type Link struct {
	*Row
	// Target has no name if the link has a Selector. For a probe, it only has the name of the container.
	Target   object.Ref
	Selector labels.Selector
	// Namespaces are those in which Selector applies. An empty name means all.
	Namespaces []string
	// Port is a name or a number. Port and Keys are empty if the link uses the whole target.
	Port       string
	Keys       []string
	IsOptional bool
	// Mapping is at the end of the row's path, Parent one step before it, and Holder after the first
	// step. In a Pod, Holder is the volume or the container.
	Mapping, Parent, Holder map[string]any
	source                  map[string]any
}

// Source returns the body of the object that has the link.
func (l Link) Source() map[string]any { return l.source }

// Keeps reports whether the link keeps its target from being deleted.
func (l Link) Keeps() bool { return !l.IsOptional && l.CanKeep(l.Target.GroupKind()) }

// Find returns the links of an object, in the order of the table. body may be nil.
func Find(ref object.Ref, body map[string]any) (found []Link) {
	read := func(kind schema.GroupKind, start map[string]any) {
		for _, row := range readIndex().from[kind] {
			walk(Link{Row: row, source: body}, start, 0, func(l Link) {
				if l.read(ref.Namespace) {
					found = append(found, l)
				}
			})
		}
	}
	if kinds.IsWorkload(ref) {
		read(kinds.Pod, kinds.PodSpec(ref, body))
	}
	if ref.GroupKind() != kinds.Pod {
		read(ref.GroupKind(), body)
	}
	return found
}

// FindInPod returns the links of a live Pod.
func FindInPod(body map[string]any) []Link {
	return Find(object.Ref{Kind: kinds.Pod.Kind, Namespace: fields.TextAt(body, "metadata", "namespace")}, body)
}

// ListTargets returns the targets of the accepted links of an object, each once.
func ListTargets(ref object.Ref, body map[string]any, accepts func(Link) bool) (targets []object.Ref) {
	seen := map[object.Ref]bool{}
	for _, l := range Find(ref, body) {
		if accepts(l) && !seen[l.Target] {
			targets = append(targets, l.Target)
			seen[l.Target] = true
		}
	}
	return targets
}

// FindSelector returns the selector of a Service or a similar object, or nil if it selects nothing.
func FindSelector(ref object.Ref, body map[string]any) labels.Selector {
	for _, l := range Find(ref, body) {
		if l.Selector != nil {
			return l.Selector
		}
	}
	return nil
}

func splitPath(path string) (steps [][]string) {
	for step := range strings.FieldsFuncSeq(path, func(r rune) bool { return r == '.' }) {
		steps = append(steps, strings.Split(step, "|"))
	}
	return steps
}

// walk follows the path of a link's row from a depth on, and visits each mapping at its end.
func walk(l Link, value any, depth int, visit func(Link)) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			walk(l, item, depth, visit)
		}
	case map[string]any:
		l.Parent = l.Mapping
		l.Mapping = v
		if depth == 1 {
			l.Holder = v
		}
		if depth == len(l.steps) {
			visit(l)
			return
		}
		for _, key := range l.steps[depth] {
			walk(l, v[key], depth+1, visit)
		}
	}
}

// read fills in a link from its mapping. It returns false if the mapping points to nothing.
func (l *Link) read(namespace string) (isLink bool) {
	l.Port = cmp.Or(readPort(l.Mapping, l.PortAt), l.DefaultPort)
	l.IsOptional = l.optionalIf != nil && l.optionalIf(*l)
	switch {
	case l.unless != nil && l.unless(*l):
		return false
	case l.NameAt != "":
		return l.readName(namespace)
	case l.PortAt != "" && l.Port == "":
		return false
	case l.SelectorAt != "":
		return l.readSelector(namespace)
	}
	l.Target.Name = fields.TextAt(l.Holder, "name")
	return true
}

func (l *Link) readName(namespace string) bool {
	name := fields.TextAt(l.Mapping, l.NameAt)
	kind := fields.TextAt(l.Mapping, "kind")
	group := fields.TextAt(l.Mapping, "group")
	group = cmp.Or(group, object.GVKOf(l.Mapping).Group)
	i := slices.IndexFunc(l.To, func(to schema.GroupKind) bool {
		return (kind == "" || kind == to.Kind) && (group == "" || group == to.Group)
	})
	if name == "" || i < 0 {
		return false
	}
	if IsClusterScoped(l.To[i]) {
		namespace = ""
	} else if l.CrossesNamespaces {
		namespace = cmp.Or(fields.TextAt(l.Mapping, "namespace"), namespace)
	}
	l.Target = object.Ref{Group: l.To[i].Group, Kind: l.To[i].Kind, Namespace: namespace, Name: name}
	for _, item := range append(fields.MapsAt(l.Mapping, "items"), l.Mapping) {
		key := fields.TextAt(item, "key")
		if key != "" {
			l.Keys = append(l.Keys, key)
		}
	}
	return true
}

func (l *Link) readSelector(namespace string) bool {
	spec := fields.MapAt(l.source, "spec")
	raw := fields.MapAt(l.Mapping, l.SelectorAt)
	if key, isOfObject := strings.CutPrefix(l.SelectorAt, "spec."); isOfObject {
		raw = fields.MapAt(spec, key)
	}
	l.Target = object.Ref{Group: l.To[0].Group, Kind: l.To[0].Kind}
	l.Namespaces = readNamespaces(fields.MapAt(spec, "namespaceSelector"), namespace)
	if l.Use == AsEndpoints {
		l.Selector = labels.SelectorFromValidatedSet(kinds.ReadLabels(raw))
		return len(raw) > 0 && spec["type"] != "ExternalName"
	}
	l.Selector = kinds.ParseSelector(raw)
	return l.Selector != nil
}

// readNamespaces reads the namespaceSelector of a Prometheus monitor, which may be nil.
func readNamespaces(selector map[string]any, own string) (all []string) {
	names, _ := selector["matchNames"].([]any)
	switch {
	case selector["any"] == true:
		return []string{""}
	case len(names) == 0:
		return []string{own}
	}
	for _, name := range names {
		all = append(all, fmt.Sprint(name))
	}
	return all
}
