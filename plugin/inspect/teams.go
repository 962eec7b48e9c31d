package inspect

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/target"
)

// addTeams adds the readable records that teams keep in their own namespaces. It looks in one namespace, or in
// all. Without names, it adds every manifest.
func (r *Set) addTeams(ctx context.Context, namespace string, names []string) error {
	headers, err := r.ListOtherHomes(ctx, namespace)
	current, _ := r.Client.Namespace()
	if apierrors.IsForbidden(err) && namespace == "" {
		r.Loader.Note("not checked: the records that teams keep outside the namespaces %s and %s. Use -n for each namespace",
			r.Store.Home, current)
		headers, err = r.ListOtherHomes(ctx, current)
	}
	if err != nil && !apierrors.IsForbidden(err) {
		return err
	}
	for _, h := range headers {
		if (len(names) > 0 && !slices.Contains(names, h.Manifest)) || !r.hasSelectedEnvironment(h) || r.IsOfOtherProject(h) {
			continue
		}
		if _, err := r.ReaderAt(h.Home).Read(ctx, h.Address); err != nil { // every team can write such a record
			r.Loader.Warn("the record of manifest %s in namespace %s isn't shown: %v", h.Address, h.Home, err)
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
	qualifier := r.Loaded.Source.Qualifier
	if qualifier != nil {
		return target.FormatName(h) == h.Manifest+"/"+*qualifier
	}
	return r.environment == "" || r.environment == h.Qualifier
}

// IsOfTeam reports whether a record is outside the namespace in which the command keeps its records.
func (r *Set) IsOfTeam(at state.Address) bool { return at.Home != r.Store.Home }

// clusterFlagsAt returns the flags that select the cluster and the namespace of a record.
func (r *Set) clusterFlagsAt(at state.Address) string {
	if r.IsOfTeam(at) {
		return r.Store.ClusterFlags + " --record-namespace " + at.Home.String()
	}
	return r.Store.ClusterFlags
}
