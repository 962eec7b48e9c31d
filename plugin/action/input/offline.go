package input

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// PrintOptions select what Print returns.
type PrintOptions struct {
	// ShowSecrets leaves secret values unmasked.
	ShowSecrets bool
	// IncludeHooks adds the hooks of charts. Otherwise a note counts them.
	IncludeHooks bool
}

// Print builds the selected manifests and returns their masked objects.
func (loader *Loader) Print(ctx context.Context, s Source, o PrintOptions) ([]map[string]any, error) {
	l, err := loader.Load(s)
	if err != nil {
		return nil, err
	}
	l.Manifests = slices.DeleteFunc(l.Manifests, func(m builder.Manifest) bool { return !l.Selected[m.Name] })
	client, err := loader.connectForCharts(ctx, l)
	if err != nil {
		return nil, err
	}
	built, err := loader.Build(ctx, l, BuildOptions{Client: client, Unresolved: !o.ShowSecrets})
	if err != nil {
		return nil, err
	}
	namespace := ""
	if l.Defaults().Namespace != "" {
		namespace, err = loader.Namespace(l.Defaults())
		if err != nil {
			return nil, err
		}
	}
	results, err := loader.FinishOffline(ctx, built.Results, namespace)
	if err != nil {
		return nil, err
	}
	hooks, err := finishHooks(ctx, results)
	if err != nil {
		return nil, err
	}
	if o.IncludeHooks {
		results = append(results, hooks...)
	} else if len(hooks) > 0 {
		loader.Note("the output leaves out %s: use --include-hooks to print the hooks of charts",
			wording.Count(len(hooks), "hook"))
	}
	masker := loader.Masker(o.ShowSecrets).WithoutRandomTexts()
	masker = masker.WithSecrets(builder.FindInSecrets(results))
	return maskObjects(results, masker, &built.Rules), nil
}

// maskObjects reads no schemas, so it hides all strings in the settings of an Application.
func maskObjects(results []builder.Result, masker mask.Masker, config *rules.Config) (out []map[string]any) {
	for _, r := range results {
		for _, one := range r.Objects {
			planned := plan.Object{Ref: one.Ref(), Desired: one}
			masked := masker.WithRules(planned.MaskRules(config)).One(one.Body)
			out = append(out, mask.PreventApply(one.Body, masked))
		}
	}
	return out
}

// finishHooks returns a result for each hook, with its namespace. A hook may have the name of another object.
func finishHooks(ctx context.Context, results []builder.Result) (all []builder.Result, err error) {
	for _, r := range results {
		for _, release := range r.Releases {
			for _, hook := range release.Hooks {
				alone := builder.Result{Manifest: r.Manifest, Objects: []object.Object{hook.Object}}
				finished, err := builder.Finish(ctx, []builder.Result{alone}, builder.Builtin{}, r.DefaultNamespace)
				if err != nil {
					return nil, err
				}
				all = append(all, finished...)
			}
		}
	}
	return all, nil
}

// FinishOffline sets the default namespaces of objects: that of their manifest, or the given one.
// It only knows the scopes of built-in kinds. An object in two manifests is an error.
func (loader *Loader) FinishOffline(
	ctx context.Context, results []builder.Result, namespace string,
) ([]builder.Result, error) {
	results, err := builder.Finish(ctx, results, builder.Builtin{}, namespace)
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
	for i, r := range results {
		// Only the cluster tells whether such a CRD is needed, and "helmfile template" leaves it out too.
		results[i].Objects = slice.Reject(r.Objects, func(o object.Object) bool { return o.IfMissing && kinds.IsDefinition(o.Ref()) })
		for _, w := range r.Warnings {
			loader.report(plan.NewInputFinding(w))
		}
	}
	return results, nil
}

// CheckTogether builds the manifests without a cluster. It refuses two manifests with an object of one name, even in
// two namespaces, since they are probably variants of each other.
func (loader *Loader) CheckTogether(ctx context.Context, s Source) error {
	l, err := loader.Load(s)
	if err != nil {
		return err
	}
	built, err := loader.Build(ctx, l, BuildOptions{Unresolved: true})
	if err != nil {
		return err
	}
	owners := map[object.Ref]string{}
	for _, r := range built.Results {
		for _, o := range r.Objects {
			ref := object.Ref{Kind: o.Ref().Kind, Name: o.Name()}
			owners[ref] = cmp.Or(owners[ref], r.Manifest)
			if owners[ref] != r.Manifest && !o.IfMissing {
				return fmt.Errorf("the manifests %s and %s both have %s", owners[ref], r.Manifest, ref)
			}
		}
	}
	_, err = loader.FinishOffline(ctx, built.Results, "default")
	return err
}
