package run

import (
	"context"
	"errors"
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/check"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// Check loads and builds all manifests without a cluster, compiles their tests, and checks
// that their objects have an order. It returns the built manifests, and adds its warnings to remarks. skipsTypes leaves
// the fields of built-in kinds to a server, or to a later check.
func Check(ctx context.Context, loader *input.Loader, s input.Source, skipsTypes bool, remarks *plan.Findings) ([]builder.Result, error) {
	s.FindUnusedValues = true
	l, err := loader.Load(s)
	if err != nil {
		return nil, err
	}
	built, err := loader.Build(ctx, l, input.BuildOptions{Unresolved: true})
	if err := errors.Join(err, checkFile(remarks, l.File)); err != nil {
		return nil, err
	}
	results, err := loader.FinishOffline(ctx, built.Results, "")
	if err != nil {
		return nil, err
	}
	remarks.Add(loader.Findings...)
	remarks.Add(input.ListUnusedValues(results, nil)...)
	for _, r := range results {
		remarks.AddCautions(plan.TypeInput, check.Names(r.Objects))
	}
	if !skipsTypes {
		if err := l.CheckTypes(results, remarks); err != nil {
			return nil, err
		}
	}
	return results, checkOrder(remarks, l, results, &built.Rules)
}

// checkOrder refuses objects that wait for each other in a cycle, as a first apply of the
// selected manifests would. It warns about change rules without an effect.
func checkOrder(remarks *plan.Findings, l *input.Loaded, results []builder.Result, changes *rules.Config) error {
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
	remarks.AddCautions(plan.TypeOrder, graph.Warnings)
	stages := arrangeStages(l, stageOptions{hooked: hooked, results: results})
	_, err = graph.WithStages(toOrder(stages))
	return err
}

// bodyInAnyNamespace gives an object the default namespace if a run would give it the one of its
// context. Rules for the order may refer to the namespace.
func bodyInAnyNamespace(o object.Object) map[string]any {
	namespaced, _, err := builder.Builtin{}.Namespaced(o.Ref().GroupKind(), o.GVK().Version)
	if err != nil || !namespaced || o.Namespace() != "" {
		return o.Body
	}
	return fields.Set(o.Body, fieldpath.MakePathOrDie("metadata", "namespace"), "default")
}

// checkFile compiles all tests of a tazuna.yaml. It warns about patterns for contexts that match
// more than they seem to.
func checkFile(remarks *plan.Findings, file *config.File) error {
	for _, f := range file.Unanchored() {
		remarks.Add(plan.Caution(plan.TypeInput, "%s", f))
	}
	tests := slices.Clone(file.Tazuna.Spec.Tests)
	for _, m := range file.Tazuna.Spec.Manifests {
		tests = append(tests, m.Tests...)
	}
	_, err := compileTests(tests)
	return err
}
