package run

import (
	"context"
	"errors"
	"slices"

	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/releases"
)

// Check loads and builds all manifests without a cluster, compiles their tests, and checks
// that their objects have an order. It returns the built manifests.
func (h *Host) Check(ctx context.Context, s Source) ([]build.Result, error) {
	s.FindUnusedValues = true
	l, err := h.Load(s)
	if err != nil {
		return nil, err
	}
	built, err := h.Build(ctx, l, BuildOptions{Unresolved: true})
	if err := errors.Join(err, h.checkFile(l.File)); err != nil {
		return nil, err
	}
	results, err := h.finishOffline(ctx, built.Results, "")
	if err != nil {
		return nil, err
	}
	for _, text := range listUnusedValues(results) {
		h.Warn("%s", text)
	}
	return results, h.checkOrder(l, results, &built.Rules)
}

// checkOrder refuses objects that wait for each other in a cycle, as a first apply of the
// selected manifests would. It warns about change rules without an effect.
func (h *Host) checkOrder(l *Loaded, results []build.Result, changes *rules.Config) error {
	var objects []*order.Object
	var hooked []releases.Hooked
	for _, r := range results {
		if !l.Selected[r.Manifest] {
			continue
		}
		for _, o := range r.Objects {
			objects = append(objects, &order.Object{Ref: o.Ref(), Manifest: r.Manifest, Body: bodyInAnyNamespace(o)})
		}
		for _, release := range r.Releases {
			hooked = append(hooked, releases.ForInstallation(r.Manifest, release))
		}
	}
	graph, err := order.New(objects, changes)
	if err != nil {
		return err
	}
	for _, w := range graph.Warnings {
		h.Warn("%s", w)
	}
	_, err = graph.WithStages(l.stages(hooked))
	return err
}

// bodyInAnyNamespace gives an object the default namespace if a run would give it the one of its
// context. Rules for the order may refer to the namespace.
func bodyInAnyNamespace(o object.Object) map[string]any {
	namespaced, _, err := build.Builtin{}.Namespaced(o.Ref().GroupKind(), o.GVK().Version)
	if err != nil || !namespaced || o.Namespace() != "" {
		return o.Body
	}
	return fields.Set(o.Body, fieldpath.MakePathOrDie("metadata", "namespace"), "default")
}

// checkFile compiles all tests of a tazuna.yaml. It warns about patterns for contexts that match
// more than they seem to.
func (h *Host) checkFile(file *config.File) error {
	if file == nil {
		return nil
	}
	for _, f := range file.Unanchored() {
		h.Warn("%s", f)
	}
	tests := slices.Clone(file.Tazuna.Spec.Tests)
	for _, m := range file.Tazuna.Spec.Manifests {
		tests = append(tests, m.Tests...)
	}
	_, err := compileTests(tests)
	return err
}

// Print builds the selected manifests and returns their objects. It masks values of Secrets unless
// showSecrets is set.
func (h *Host) Print(ctx context.Context, s Source, showSecrets bool) ([]map[string]any, error) {
	l, err := h.Load(s)
	if err != nil {
		return nil, err
	}
	l.Manifests = slices.DeleteFunc(l.Manifests, func(m build.Manifest) bool { return !l.Selected[m.Name] })
	client, err := h.connectForCharts(ctx, l)
	if err != nil {
		return nil, err
	}
	built, err := h.Build(ctx, l, BuildOptions{Client: client, Unresolved: !showSecrets})
	if err != nil {
		return nil, err
	}
	namespace := ""
	if l.Target().Namespace != "" {
		if namespace, err = h.Namespace(l.Target()); err != nil {
			return nil, err
		}
	}
	results, err := h.finishOffline(ctx, built.Results, namespace)
	if err != nil {
		return nil, err
	}
	secrets := build.SecretsOf(results)
	var out []map[string]any
	for _, r := range results {
		for _, o := range r.Objects {
			masker := mask.Default()
			masker.Secrets = secrets
			masker.Rules, masker.Show = append(masker.Rules, rules.MaskRulesFor(&built.Rules, o.Body)...), showSecrets
			out = append(out, masker.One(o.Body))
		}
	}
	return out, nil
}

// finishOffline sets the default namespaces of objects: that of their manifest, or the given one.
// It only knows the scopes of built-in kinds. An object in two manifests is an error.
func (h *Host) finishOffline(ctx context.Context, results []build.Result, namespace string) ([]build.Result, error) {
	results, err := build.Finish(ctx, results, build.Builtin{}, namespace)
	if err != nil {
		return nil, err
	}
	var disputes []error
	for _, r := range results {
		disputes = append(disputes, r.Disputes())
	}
	if err := errors.Join(disputes...); err != nil {
		return nil, err
	}
	for _, r := range results {
		for _, w := range r.Warnings {
			h.Warn("%s", w)
		}
	}
	return results, nil
}
