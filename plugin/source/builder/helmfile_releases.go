package builder

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/helmfile"
)

// helmfilePart is a release of a helmfile with its content. The built-in engine and the program
// helmfile both create it.
type helmfilePart struct {
	helmfile.Release
	content
}

// joinReleases returns the content of the releases that are for the context of the run, after the
// Namespaces that helmfile creates for them.
func (b Builder) joinReleases(
	o *helmfileOptions, m Manifest, file *helmfile.File, parts []helmfilePart,
) (content, error) {
	var all content
	var kept []helmfile.Release
	var keptParts []helmfilePart
	var others []string
	for _, part := range parts {
		warn := func(text string) {
			all.Warnings = append(all.Warnings, object.Warning{
				Origin: object.Origin{File: file.Path, Line: part.Line},
				Text:   "release " + part.Name + text,
			})
		}
		isKept, text := judgeContext(part.Release, b.Context, kept)
		if text != "" {
			warn(text)
		}
		if !isKept {
			all.otherContexts = append(all.otherContexts, part.releases...)
			others = append(others, "release "+part.Name+text)
			continue
		}
		for _, mistake := range part.Mistakes {
			all.Warnings = append(all.Warnings, mistake.Warning())
		}
		if o.includeCRDs == nil {
			part.Objects = markCRDsIfMissing(part.Objects, part.releases[0].Definitions)
		}
		keptParts = append(keptParts, part)
		kept = append(kept, part.Release)
	}
	if len(kept) == 0 && len(others) > 0 && !m.AllowEmpty {
		return all, fmt.Errorf("no release is for this context: use --context to select another one\n  %s",
			strings.Join(others, "\n  "))
	}
	sorted, err := sortByNeeds(keptParts)
	if err != nil {
		return all, fmt.Errorf("%s: %w", file.Path, err)
	}
	for _, part := range sorted {
		part.Objects = withoutKnownCRDs(all.Objects, part.Objects)
		all.add(part.content)
	}
	all.rules = b.orderByNeeds(m, file.Path, all.releases)
	all.Objects = append(listNamespaces(file, kept, m), all.Objects...)
	return all, nil
}

// judgeContext decides whether a release is built for a context, which is empty without a cluster.
// text continues a sentence about the release. It is empty if the user needn't know.
func judgeContext(r helmfile.Release, context string, kept []helmfile.Release) (isKept bool, text string) {
	isCopyForOtherContext := func(other helmfile.Release) bool {
		return other.Name == r.Name && other.Namespace == r.Namespace && other.Context != r.Context
	}
	switch {
	case r.Context == "" || r.Context == context:
		return true, ""
	case context != "":
		return false, fmt.Sprintf(" is left out: its kubeContext is %q, and the context of this run is %q",
			r.Context, context)
	case slices.ContainsFunc(kept, isCopyForOtherContext):
		return false, fmt.Sprintf(" for the kubeContext %q is left out: this run has no context, and an earlier release has the same name",
			r.Context)
	}
	return true, fmt.Sprintf(" is only for the kubeContext %q. It is included because this run has no context",
		r.Context)
}

// listNamespaces returns the Namespaces that helmfile creates for releases.
func listNamespaces(file *helmfile.File, releases []helmfile.Release, m Manifest) []object.Object {
	var all []object.Object
	for _, r := range releases {
		name := cmp.Or(r.Namespace, m.DefaultNamespace)
		isKnown := func(o object.Object) bool { return o.Name() == name }
		if name == "" || !file.CreatesNamespace(r) || inEveryCluster(name) || slices.ContainsFunc(all, isKnown) {
			continue
		}
		made := newNamespace(name, file.Path)
		made[0].Origin.Line = r.Line
		all = append(all, made...)
	}
	return all
}

// inEveryCluster reports whether Kubernetes itself creates the namespace.
func inEveryCluster(namespace string) bool {
	return namespace == "default" || strings.HasPrefix(namespace, "kube-")
}

// markCRDsIfMissing makes the named CRDs of crds/ behave as in Helm, which only creates missing ones.
func markCRDsIfMissing(objects []object.Object, names []string) []object.Object {
	objects = slices.Clone(objects)
	for i, o := range objects {
		objects[i].IfMissing = kinds.IsDefinition(o.Ref()) && slices.Contains(names, o.Name())
	}
	return objects
}

// withoutKnownCRDs removes the CustomResourceDefinitions that an earlier release provides. Two releases of one chart
// have the same CRDs.
func withoutKnownCRDs(known, objects []object.Object) []object.Object {
	return slices.DeleteFunc(objects, func(o object.Object) bool {
		isProvider := func(k object.Object) bool {
			return k.Ref() == o.Ref() && (o.IfMissing || (!k.IfMissing && object.Equal(k.Body, o.Body)))
		}
		return kinds.IsDefinition(o.Ref()) && slices.ContainsFunc(known, isProvider)
	})
}
