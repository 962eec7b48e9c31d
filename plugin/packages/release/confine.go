package release

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/confine"
)

// maxIgnoredNames limits how many ignored objects a warning names.
const maxIgnoredNames = 20

// confine removes objects that the release must not change from the relevant revisions.
// These are all objects outside the release's namespace, even if the revision is signed.
// For a revision without a valid signature, they are also live objects without the
// release's annotations. If a revision is missing, the live objects with these annotations
// replace it.
func (r *record) confine(ctx context.Context) error {
	for _, one := range possiblyLive(r.revisions) {
		if err := r.dropOutside(ctx, one); err != nil {
			return err
		}
		var err error
		switch {
		case one.Status == statusMissing:
			err = r.byMarks(ctx, one)
		case one.trust != proven:
			err = r.onlyMarked(ctx, one)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// dropOutside removes cluster-scoped objects, and objects and hooks of other namespaces.
func (r *record) dropOutside(ctx context.Context, one *Revision) error {
	space := confine.Space{Namespace: r.id.namespace, Kinds: confine.Served(ctx, r.cluster)}
	var outside []object.Ref
	var mappingErr error
	seen := map[object.Ref]bool{}
	leaves := func(o object.Object) bool {
		faults, err := space.Faults([]object.Object{o})
		if err != nil {
			mappingErr = err
		} else if ref := o.Ref(); len(faults) > 0 && !seen[ref] {
			outside = append(outside, ref)
			seen[ref] = true
		}
		return len(faults) > 0
	}
	one.Objects = slices.DeleteFunc(one.Objects, leaves)
	one.Hooks = slices.DeleteFunc(one.Hooks, func(h helm.Hook) bool { return leaves(h.Object) })
	if len(outside) > 0 {
		r.warnings = append(r.warnings, fmt.Sprintf("revision %d lists objects outside of namespace %s, which are left alone: %s",
			one.Number, r.id.namespace, joinRefs(outside, maxIgnoredNames)))
	}
	return mappingErr
}

// onlyMarked keeps only objects that exist and have the release's annotations. Its hooks
// don't run at all: see startUninstall.
func (r *record) onlyMarked(ctx context.Context, one *Revision) error {
	kinds := map[schema.GroupVersionResource]cluster.Mapping{}
	for _, o := range one.Objects {
		gvk := o.GVK()
		if m, err := r.cluster.Mapping(ctx, gvk.GroupKind(), gvk.Version); err == nil {
			kinds[m.GVR] = m
		}
	}
	live, unlisted, err := r.listLive(ctx, slices.Collect(maps.Values(kinds)))
	if err != nil {
		return err
	}
	if len(unlisted) > 0 {
		r.warnings = append(r.warnings, fmt.Sprintf("revision %d isn't signed, and the controller may not list these kinds, so their objects are left alone: %s",
			one.Number, strings.Join(unlisted, ", ")))
	}
	var foreign []object.Ref
	one.Objects = slices.DeleteFunc(one.Objects, func(o object.Object) bool {
		ref := o.Ref()
		ref.Namespace = r.id.namespace
		u, there := live[ref]
		if there && !r.id.has(u) {
			foreign = append(foreign, ref)
		}
		return !there || !r.id.has(u)
	})
	if len(foreign) > 0 {
		r.warnings = append(r.warnings, fmt.Sprintf("revision %d isn't signed, and lists objects without the release's annotations, which are left alone: %s",
			one.Number, joinRefs(foreign, maxIgnoredNames)))
	}
	return nil
}

// byMarks adds all live objects with the release's annotations.
func (r *record) byMarks(ctx context.Context, one *Revision) error {
	kinds, _, err := r.cluster.Kinds(ctx)
	if err != nil {
		return err
	}
	live, _, err := r.listLive(ctx, slices.DeleteFunc(kinds, func(m cluster.Mapping) bool {
		return !m.Namespaced || !m.Can("list") || !m.Can("delete")
	}))
	if err != nil {
		return err
	}
	for _, u := range live {
		if r.id.has(u) {
			one.Objects = append(one.Objects, object.Object{Body: u.Object})
		}
	}
	slices.SortFunc(one.Objects, func(a, b object.Object) int {
		return strings.Compare(a.Ref().String(), b.Ref().String())
	})
	r.warnings = append(r.warnings, fmt.Sprintf(
		"revision %d of the release is missing: it was deleted or changed, or the controller was killed before it wrote it. The %d live objects with the release's annotations are used instead", one.Number, len(one.Objects)))
	return nil
}

// listLive returns the metadata of all objects of the given kinds in the namespace. unlisted
// are kinds that can't be listed.
func (r *record) listLive(
	ctx context.Context, kinds []cluster.Mapping,
) (out map[object.Ref]*unstructured.Unstructured, unlisted []string, err error) {
	out = map[object.Ref]*unstructured.Unstructured{}
	for _, m := range kinds {
		list, err := r.cluster.List(ctx, m, cluster.ListOptions{Namespace: r.id.namespace, MetadataOnly: true})
		var unserved *cluster.ErrNoKind // its definition was deleted in the meantime
		cannotList := errors.As(err, &unserved) ||
			apierrors.IsForbidden(err) ||
			apierrors.IsNotFound(err) ||
			apierrors.IsMethodNotSupported(err)
		if cannotList {
			unlisted = append(unlisted, m.GVK.Kind)
			continue
		}
		if err != nil {
			return nil, nil, fmt.Errorf("list the objects of release %s: %w", r.id.name, err)
		}
		for _, u := range list {
			u.SetGroupVersionKind(m.GVK)
			out[object.RefOf(u.Object)] = u
		}
	}
	slices.Sort(unlisted)
	return out, unlisted, nil
}

// has reports whether an object has the annotations of the release. Objects that a
// controller owns don't count: that controller may have copied the annotations from the
// owner.
func (id identity) has(u *unstructured.Unstructured) bool {
	annotations := u.GetAnnotations()
	for key, value := range id.marks() {
		if annotations[key] != value {
			return false
		}
	}
	for _, owner := range u.GetOwnerReferences() {
		if owner.Controller != nil && *owner.Controller {
			return false
		}
	}
	return true
}
