package records

import (
	"cmp"
	"context"
	"os"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/target"
)

// listing is the answer to a list of records.
type listing struct {
	headers []state.Header
	err     error
}

// listOtherHomes is Store.ListOtherHomes, with one request for each namespace.
func (k *Lookup) listOtherHomes(ctx context.Context, namespace string) ([]state.Header, error) {
	found, isListed := k.elsewhere[namespace]
	if !isListed {
		found.headers, found.err = k.Store.ListOtherHomes(ctx, namespace)
		k.elsewhere[namespace] = found
	}
	return found.headers, found.err
}

// listLasting returns the declared environments that aren't previews.
func (k *Lookup) listLasting() ([]config.Environment, error) {
	if len(k.loaded.File.Declared) == 0 {
		return nil, nil
	}
	data, err := os.ReadFile(k.loaded.Path)
	return config.LastingEnvironments(data), err
}

// findEnvironmentsElsewhere returns the records that the file's other environments have outside the
// namespace of the Lookup. A run with files only looks if the file names such a place: it prunes nothing
// without -e, and an unchanged run must stay cheap.
func (k *Lookup) findEnvironmentsElsewhere(ctx context.Context, q target.Request, local []state.Header) ([]state.Header, error) {
	declared := q.File.Declared
	hasOwnHome := func(e config.Environment) bool { return e.RecordNamespace != "" }
	if len(declared) == 0 || (q.Use == target.Build && !slices.ContainsFunc(declared, hasOwnHome)) {
		return nil, nil
	}
	all, err := k.listOtherHomes(ctx, "")
	if apierrors.IsForbidden(err) {
		all, err = k.listDeclaredHomes(ctx, q.Manifest)
	}
	return slice.Filter(all, func(h state.Header) bool {
		_, isDeclared := config.FindEnvironment(declared, h.Environment)
		isLocal := slices.ContainsFunc(local, func(own state.Header) bool { return own.Environment == h.Environment })
		return h.Manifest == q.Manifest && isDeclared && !isLocal && !h.IsInstallation && !k.isOfOtherProject(h)
	}), err
}

func (k *Lookup) isOfOtherProject(h state.Header) bool {
	return k.loaded.File.DescribesProject && h.Project != "" && h.Project != k.loaded.Project()
}

// listDeclaredHomes looks in the namespaces that the file names. If the user may not read the recordNamespace
// of an environment, that environment counts as recorded.
func (k *Lookup) listDeclaredHomes(ctx context.Context, manifest string) ([]state.Header, error) {
	environments, err := k.listLasting()
	if err != nil {
		return nil, err
	}
	var all []state.Header
	for _, e := range environments {
		home := state.NewHome(cmp.Or(e.RecordNamespace, e.Namespace))
		if home == k.Store.Home {
			continue
		}
		found, err := k.listOtherHomes(ctx, home.String())
		switch {
		case err == nil:
			all = append(all, found...)
		case !apierrors.IsForbidden(err):
			return nil, err
		case e.RecordNamespace != "":
			all = append(all, state.Header{Address: state.Address{Manifest: manifest, Environment: e.Name, Home: home}})
		}
	}
	return all, nil
}

// addTeams adds the readable records that teams keep in their own namespaces. It looks in one namespace, or in
// all. Without names, it adds every manifest.
func (r *Set) addTeams(ctx context.Context, namespace string, names []string) error {
	headers, err := r.listOtherHomes(ctx, namespace)
	current, _ := r.Client.Namespace()
	if apierrors.IsForbidden(err) && namespace == "" {
		r.host.Note("not checked: the records that teams keep outside the namespaces %s and %s. Use -n for each namespace", r.Store.Home, current)
		headers, err = r.listOtherHomes(ctx, current)
	}
	if err != nil && !apierrors.IsForbidden(err) {
		return err
	}
	for _, h := range headers {
		if (len(names) > 0 && !slices.Contains(names, h.Manifest)) || !r.hasSelectedEnvironment(h) || r.isOfOtherProject(h) {
			continue
		}
		if _, err := r.readerAt(h.Home).Read(ctx, h.Address); err != nil { // every team can write such a record
			r.host.Warn("the record of manifest %s in namespace %s isn't shown: %v", h.Address, h.Home, err)
			continue
		}
		isMissing := func(at state.Address) bool {
			return at.Home == r.Store.Home && at.Manifest == h.Manifest && !r.isRecorded(at)
		}
		r.Records = append(slices.DeleteFunc(r.Records, isMissing), h.Address)
	}
	return nil
}

func (r *Set) hasSelectedEnvironment(h state.Header) bool {
	suffix := r.loaded.Source.Suffix
	if suffix != nil {
		return target.FormatName(h) == h.Manifest+"/"+*suffix
	}
	return r.environment == "" || r.environment == h.Environment
}

// IsOfTeam reports whether a record is outside the namespace in which the command keeps its records.
func (r *Set) IsOfTeam(at state.Address) bool { return at.Home != r.Store.Home }

func (k *Lookup) readerAt(home state.Home) *state.Reader {
	if home == k.Store.Home {
		return k.Reader
	}
	if k.others[home] == nil {
		k.others[home] = k.Store.At(home).NewReader()
	}
	return k.others[home]
}

// clusterFlagsAt returns the flags that select the cluster and the namespace of a record.
func (r *Set) clusterFlagsAt(at state.Address) string {
	if r.IsOfTeam(at) {
		return r.Store.ClusterFlags + " --record-namespace " + at.Home.String()
	}
	return r.Store.ClusterFlags
}
