package inspect

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/inspect/helmrecords"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// FindInHelm is Find for the releases of Helm. A name is RELEASE or RELEASE/NAMESPACE, and -n selects releases with
// all their objects. It reads no file.
func FindInHelm(ctx context.Context, loader *input.Loader, names []string, scope Scope) (*Set, error) {
	r, err := newSet(ctx, loader, input.Source{}.WithoutFiles())
	if err != nil {
		return nil, err
	}
	r.scope = scope
	r.isOfHelm = true
	r.hasNames = len(names) > 0
	if !scope.IgnoresNamespace {
		r.namespace = loader.TypedNamespace
	}
	if scope.FiltersObjects {
		r.Filter.Namespace = r.namespace
	}
	source, err := r.openReleases(ctx, names)
	if err != nil {
		return nil, err
	}
	r.source = source

	if source.LacksSecrets {
		loader.Note("not checked: Helm's releases in Secrets, which you may not list")
	}
	selected := r.selectReleases(source, names)
	failures := make([]error, len(selected))
	if !scope.HasOnlyHistories {
		failures = source.ReadAhead(ctx, selected)
	}
	for i, at := range selected {
		if failures[i] != nil {
			r.gaps = append(r.gaps, failures[i])
			continue
		}
		r.Records = append(r.Records, at)
		r.targets[at] = r.NewRequest(targeting.Show, at.Manifest).DescribeHelmRelease(at)
	}
	return r, ctx.Err()
}

// openReleases falls back to the context's namespace, if the user may not list the Secrets of all.
func (r *Set) openReleases(ctx context.Context, words []string) (*helmrecords.Source, error) {
	o := helmrecords.Options{Client: r.Client, Host: &r.Loader.Host}
	namespaces := sets.New[string]()
	for _, word := range words {
		name, namespace, _ := strings.Cut(word, "/")
		if name == "" || len(content.IsLabelValue(name)) > 0 {
			return nil, fmt.Errorf("wanted the name of a Helm release, found %q", word)
		}
		contradictsFlag := namespace != "" && r.namespace != "" && namespace != r.namespace
		if contradictsFlag && !r.scope.FiltersObjects {
			return nil, fmt.Errorf("release %s isn't in namespace %s: check -n, or omit it", word, r.namespace)
		}
		o.Names = append(o.Names, name)
		namespaces.Insert(cmp.Or(namespace, r.namespace))
	}
	if len(namespaces) <= 1 {
		only, _ := namespaces.PopAny()
		o.Namespace = cmp.Or(only, r.namespace)
	}
	source, err := helmrecords.Open(ctx, o)
	isLimited := apierrors.IsForbidden(err) || source.LacksSecrets
	if o.Namespace != "" || !isLimited || r.scope.IgnoresNamespace {
		return source, err
	}
	o.Namespace, _ = r.Client.Namespace()
	near, err := helmrecords.Open(ctx, o)
	if source.LacksSecrets && (apierrors.IsForbidden(err) || near.LacksSecrets) {
		return source, nil // it has the ConfigMaps of all namespaces
	}
	if len(words) == 0 {
		r.Loader.Note("not checked: Helm's releases outside namespace %s. Use -n for each namespace", o.Namespace)
	}
	return near, err
}

// selectReleases returns the named releases, or all without names. As for Helm, a name means the release in the
// context's namespace, if that has one.
func (r *Set) selectReleases(source *helmrecords.Source, words []string) (selected []state.Address) {
	all := source.List()
	if !r.scope.HasOnlyHistories {
		all = slice.Filter(all, source.IsInstalled)
	}
	if len(words) == 0 && len(all) == 0 && r.namespace != "" {
		r.gaps = append(r.gaps, fmt.Errorf("namespace %s has no Helm release: check -n, or use -A", r.namespace))
	}
	if len(words) == 0 {
		return all
	}
	current, _ := r.Client.Namespace()
	for _, word := range words {
		name, namespace, _ := strings.Cut(word, "/")
		namespace = cmp.Or(namespace, source.Namespace, r.namespace)
		isInContext := slices.Contains(all, state.Address{Manifest: name, Qualifier: current})
		if namespace == "" && isInContext && !r.scope.IgnoresNamespace {
			namespace = current
		}
		isNamed := func(at state.Address) bool {
			return at.Manifest == name && at.Qualifier == cmp.Or(namespace, at.Qualifier)
		}
		found := slice.Filter(all, isNamed)
		missing := state.Address{Manifest: name, Qualifier: namespace}
		switch {
		case len(found) > 0:
		case slices.ContainsFunc(source.List(), isNamed):
			r.gaps = append(r.gaps, fmt.Errorf("release %s is uninstalled, and Helm only keeps its history", missing))
		default:
			r.gaps = append(r.gaps, fmt.Errorf("found no Helm release %s: check its name and -n", missing))
		}
		selected = append(selected, found...)
	}
	return slice.Filter(all, func(at state.Address) bool { return slices.Contains(selected, at) })
}

// IsHelmRelease reports whether an argument A/B is RELEASE/NAMESPACE, and not KIND/NAME. It reads no revision.
func IsHelmRelease(ctx context.Context, loader *input.Loader, word string) bool {
	r, err := FindInHelm(ctx, loader, []string{word}, Scope{HasOnlyHistories: true, IgnoresNamespace: true})
	return err == nil && len(r.Records) > 0 // the search for an object reports the errors of the cluster
}
