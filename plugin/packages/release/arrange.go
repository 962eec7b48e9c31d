package release

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/drift"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
)

// identity identifies a release.
type identity struct{ namespace, instance, name string }

// marks returns the annotations that identify the objects of the release.
func (id identity) marks() map[string]string {
	return map[string]string{helm.ReleaseNameAnnotation: id.name, helm.ReleaseNamespaceAnnotation: id.namespace}
}

// part is an object of a release with the rules from its annotations.
type part struct {
	object object.Object
	rules  nelm.Rules
	hook   *helm.Hook // the rendered hook; nil for other objects
}

// arranged is a request whose objects are ready for planning.
type arranged struct {
	parts    []part
	warnings []string
}

// arrange reads the annotations of all objects and sets their namespaces. Objects that
// belong to the release get its annotations. The error lists all faults at once.
func (s *Service) arrange(
	ctx context.Context, id identity, objects []object.Object, hooks []helm.Hook,
) (arranged, error) {
	var out arranged
	var faults []error
	add := func(o object.Object, rules nelm.Rules, hook *helm.Hook, err error) {
		if err == nil {
			o, err = s.withNamespace(ctx, id, o)
		}
		if err != nil {
			faults = append(faults, err)
			return
		}
		if rules.Ownership == nelm.Release {
			withHelmMarks(o.Body, id)
		}
		for _, w := range rules.Warnings {
			out.warnings = append(out.warnings, o.Ref().String()+": "+w)
		}
		out.parts = append(out.parts, part{object: o, rules: rules, hook: hook})
	}
	for _, o := range objects {
		rules, err := nelm.Read(o)
		add(o, rules, nil, err)
	}
	for _, h := range hooks {
		rules, err := nelm.ReadHook(h)
		add(h.Object, rules, &h, err)
	}
	for i, p := range out.parts {
		out.parts[i].rules = p.rules.WithOutside(func(d nelm.Dependency) bool {
			return slices.ContainsFunc(out.parts, func(other part) bool {
				return d.Matches(other.object.GVK(), other.object.Namespace(), other.object.Name())
			})
		})
	}
	return out, errors.Join(faults...)
}

// withNamespace returns a copy of an object with its namespace set. If the cluster doesn't serve
// the kind, the plan reports that.
func (s *Service) withNamespace(ctx context.Context, id identity, o object.Object) (object.Object, error) {
	o = o.DeepCopy()
	gvk := o.GVK()
	m, err := s.Cluster.Mapping(ctx, gvk.GroupKind(), gvk.Version)
	if err != nil && ctx.Err() != nil {
		return o, fmt.Errorf("%s: %w", o.Ref(), context.Cause(ctx))
	}
	u := o.Unstructured()
	switch {
	case err == nil && !m.Namespaced:
		u.SetNamespace("")
	case u.GetNamespace() == "":
		u.SetNamespace(id.namespace)
	}
	return o, nil
}

// withHelmMarks adds Helm's annotations and label to an object.
func withHelmMarks(body map[string]any, id identity) {
	u := object.Object{Body: body}.Unstructured()
	annotations := u.GetAnnotations()
	labels := u.GetLabels()
	if annotations == nil {
		annotations = map[string]string{}
	}
	if labels == nil {
		labels = map[string]string{}
	}
	for key, value := range id.marks() {
		annotations[key] = value
	}
	labels[helm.ManagedByLabel] = helm.ManagedBy
	u.SetAnnotations(annotations)
	u.SetLabels(labels)
}

// partsAt returns the parts that are deployed at a stage of an action.
func (a arranged) partsAt(action nelm.Action, stage nelm.Stage) []part {
	var out []part
	for _, p := range a.parts {
		if p.rules.At(action, stage) {
			out = append(out, p)
		}
	}
	return out
}

// hooks returns all hooks, also those of other actions. An object that has become a hook is never
// deleted as one that the release no longer has.
func (a arranged) hooks() map[object.Ref]bool {
	out := map[object.Ref]bool{}
	for _, p := range a.parts {
		if p.hook != nil {
			out[p.object.Ref()] = true
		}
	}
	return out
}

// objectsToRecord returns the objects to list in the revision: those that belong to the release
// and are deployed by the action.
func (r Request) objectsToRecord(a arranged, action nelm.Action) []object.Object {
	during := map[object.Ref]bool{}
	for _, p := range a.parts {
		if p.hook == nil && p.rules.During(action) {
			ref := p.object.Ref()
			during[ref] = true
			during[object.Ref{Group: ref.Group, Kind: ref.Kind, Name: ref.Name}] = true
		}
	}
	var out []object.Object
	for _, o := range r.Objects {
		if during[o.Ref()] {
			out = append(out, o)
		}
	}
	return out
}

// listExpected returns the objects that must always exist, and that an upgrade restores if they
// are missing. It omits hooks, objects that an upgrade doesn't deploy or create, and
// objects that are deleted after they have finished.
func (a arranged) listExpected() []drift.Object {
	var out []drift.Object
	for _, p := range a.parts {
		switch {
		case p.hook != nil, !p.rules.During(nelm.Upgrade), p.rules.Passing(), p.rules.Has(nelm.SkipCreate):
		case readiness.HasTTL(p.object.Body):
		default:
			out = append(out, drift.Object{Ref: p.object.Ref(), Version: p.object.GVK().Version})
		}
	}
	return out
}

// withDeletionHooks turns objects that only an uninstall deploys into hooks. A revision keeps all
// hooks, but only the objects that it has deployed.
func (r Request) withDeletionHooks() Request {
	all := r.Objects
	r.Objects = nil
	r.Hooks = slices.Clone(r.Hooks)
	for _, o := range all {
		rules, err := nelm.Read(o)
		switch {
		case err != nil || !rules.During(nelm.Uninstall) || rules.During(nelm.Install) || rules.During(nelm.Upgrade):
			r.Objects = append(r.Objects, o)
		case rules.At(nelm.Uninstall, nelm.After):
			r.Hooks = append(r.Hooks, asHook(o, helm.PostDelete))
		default:
			r.Hooks = append(r.Hooks, asHook(o, helm.PreDelete))
		}
	}
	return r
}

func asHook(o object.Object, e helm.Event) helm.Hook {
	o = o.DeepCopy()
	annotations := map[string]string{}
	maps.Copy(annotations, o.Unstructured().GetAnnotations())
	annotations[helm.HookAnnotation] = string(e)
	o.Unstructured().SetAnnotations(annotations)
	return helm.Hook{Object: o, Events: []helm.Event{e}, DeletePolicies: []helm.DeletePolicy{helm.BeforeCreation}}
}
