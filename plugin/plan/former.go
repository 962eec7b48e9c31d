package plan

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Former is an object that another tool deployed for a manifest and that the files no longer
// contain. The planner treats it like an entry of the manifest's record.
type Former struct {
	Entry state.Entry
	// Marks are the annotations that the other tool uses to find the object.
	Marks map[string]string
}

// HelmMarks returns the annotations that Helm sets on every object of a release.
func HelmMarks(name, namespace string) map[string]string {
	return map[string]string{helmReleaseName: name, helmReleaseNamespace: namespace}
}

// HelmRelease returns the Helm release that has installed the live object. The name is empty for
// other objects.
func (o *Object) HelmRelease() (name, namespace string) {
	annotations := fields.MapAt(o.Live, "metadata", "annotations")
	return fields.TextAt(annotations, helmReleaseName), fields.TextAt(annotations, helmReleaseNamespace)
}

// IsOfRelease reports whether an object has the annotations of a release.
func IsOfRelease(annotations map[string]string, name, namespace string) bool {
	return annotations[helmReleaseName] == name && annotations[helmReleaseNamespace] == namespace
}

// entries returns the entries of the record, the last applied ones first, and the former objects
// that it doesn't list.
func (in Input) entries() []state.Entry {
	out := lastFirst(in.Record.Entries)
	for _, f := range in.Former {
		if _, listed := in.Record.Find(f.Entry.Key.Ref()); !listed {
			out = append(out, f.Entry)
		}
	}
	return out
}

// marksOf returns the annotations that show that an object belongs to the manifest.
func (in Input) marksOf(ref object.Ref) map[string]string {
	i := slices.IndexFunc(in.Former, func(f Former) bool { return f.Entry.Key.Ref() == ref })
	if i < 0 {
		return in.Marks
	}
	return in.Former[i].Marks
}

// AsLeftover reports an object of the plan as left over.
func (o *Object) AsLeftover() Leftover {
	return Leftover{
		Manifest: o.Manifest, APIVersion: apiVersion(o.Key.Group, o.Key.Version), Kind: o.Key.Kind,
		Namespace: o.Key.Namespace, Name: o.Key.Name,
	}
}
