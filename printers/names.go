package printers

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// coreKinds have no group. A kind of the same name in another group always needs its group.
var coreKinds = []string{
	"Binding", "ConfigMap", "Endpoints", "Event", "LimitRange", "Namespace", "Node", "PersistentVolume", "PersistentVolumeClaim",
	"Pod", "PodTemplate", "ReplicationController", "ResourceQuota", "Secret", "Service", "ServiceAccount",
}

// Names spells objects for people: Kind namespace/name. A kind has its group only if another kind
// has the same name. The zero value only knows the kinds of the core group.
type Names struct {
	// groups has the groups of each kind.
	groups map[string][]string
}

// With returns names that also know the kinds of the objects. Pass all objects of a screen.
func (n Names) With(refs ...object.Ref) Names {
	isCopy := false
	for _, r := range refs {
		if r.Group == "" || slices.Contains(n.groups[r.Kind], r.Group) {
			continue
		}
		if !isCopy {
			known := n.groups
			n.groups = map[string][]string{}
			isCopy = true
			maps.Copy(n.groups, known)
		}
		n.groups[r.Kind] = append(slices.Clip(n.groups[r.Kind]), r.Group)
	}
	return n
}

// NewRef identifies an object that has an API version instead of a group.
func NewRef(apiVersion, kind, namespace, name string) object.Ref {
	group, _, found := strings.Cut(apiVersion, "/")
	if !found {
		group = ""
	}
	return object.Ref{Group: group, Kind: kind, Namespace: namespace, Name: name}
}

// ListRefs returns all objects that a plan names.
func ListRefs(r *report.Plan) []object.Ref {
	refs := listAddedRefs(r.Added)
	for _, o := range r.Objects {
		refs = append(refs, NewRef(o.APIVersion, o.Kind, o.Namespace, o.Name))
	}
	for _, l := range r.Leftover {
		refs = append(refs, NewRef(l.APIVersion, l.Kind, l.Namespace, l.Name))
	}
	for _, e := range r.Effects {
		refs = append(refs, object.Ref(e.Object))
	}
	return refs
}

// Object returns the escaped name of an object.
func (n Names) Object(r object.Ref) string { return CleanCell(n.ShortenRef(r).String()) }

// ShortenRef removes the group, unless another group has the same kind.
func (n Names) ShortenRef(r object.Ref) object.Ref {
	if !n.isShared(r.Kind, r.Group) {
		r.Group = ""
	}
	return r
}

func (n Names) isShared(kind, group string) bool {
	return slices.Contains(coreKinds, kind) ||
		slices.ContainsFunc(n.groups[kind], func(other string) bool { return other != group })
}

var (
	// longName matches the text of an object.Ref with a group, up to the start of its name. The parts
	// are the text before it, the kind, the group and the namespace.
	longName     = regexp.MustCompile(`(?m)(^|\bkind |[\s(\[])([A-Z][A-Za-z0-9]*)\.([a-z0-9][a-z0-9.-]*[a-z0-9]) ([a-z0-9-]+/)?\b`)
	builtinGroup = regexp.MustCompile(`^(apps|autoscaling|batch|policy|.+\.k8s\.io)$`)
)

// Shorten respells the objects in a message, which names them as object.Ref does. It leaves words
// that only look like an object, such as "Chart.yaml is".
func (n Names) Shorten(text string) string {
	var refs []object.Ref
	var groupStarts []int
	for _, at := range longName.FindAllStringSubmatchIndex(text, -1) {
		r := object.Ref{Kind: text[at[4]:at[5]], Group: text[at[6]:at[7]]}
		isCustom := at[8] >= 0 && strings.Contains(r.Group, ".")
		isKnownGroup := isCustom || builtinGroup.MatchString(r.Group) || slices.Contains(n.groups[r.Kind], r.Group)
		if text[at[2]:at[3]] != "kind " && isKnownGroup {
			refs = append(refs, r)
			groupStarts = append(groupStarts, at[5])
		}
	}
	if refs == nil {
		return text
	}
	var b strings.Builder
	all := n.With(refs...)
	from := 0
	for i, r := range refs {
		if !all.isShared(r.Kind, r.Group) {
			b.WriteString(text[from:groupStarts[i]])
			from = groupStarts[i] + len("."+r.Group)
		}
	}
	return b.String() + text[from:]
}
