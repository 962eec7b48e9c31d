package inspect

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// addTeams adds the readable records that teams keep in their own namespaces. It looks in one namespace, or in
// all. Without names, it adds every manifest.
func (r *Set) addTeams(ctx context.Context, names []string) error {
	headers, err := r.ListOtherNamespaces(ctx, r.namespace)
	current, _ := r.Client.Namespace()
	if apierrors.IsForbidden(err) && r.namespace == "" {
		r.Loader.Note("not checked: the records that teams keep outside the namespaces %s and %s. Use -n for each namespace",
			r.Store.RecordNamespace, current)
		headers, err = r.ListOtherNamespaces(ctx, current)
	}
	if err != nil && !apierrors.IsForbidden(err) {
		return err
	}
	r.addFromOtherNamespaces(ctx, headers, names)
	return nil
}

// addFromOtherNamespaces adds the records that the command selects among some headers.
func (r *Set) addFromOtherNamespaces(ctx context.Context, headers []state.Header, names []string) {
	for _, h := range headers {
		hasName := len(names) == 0 || slices.Contains(names, h.Manifest) || r.isOfProject(h)
		if !hasName || r.IsOfOtherProject(h) || slices.Contains(r.Records, h.Address) || r.isOverruled(h) {
			continue
		}
		t, isSelected := r.resolveInOtherNamespace(h)
		if !isSelected {
			continue
		}
		if _, err := r.ReaderAt(h.RecordNamespace).Read(ctx, h.Address); err != nil { // every team can write such a record
			r.Loader.Warn("the record of manifest %s in namespace %s isn't shown: %v", h.Address, h.RecordNamespace, err)
			continue
		}
		isMissing := func(at state.Address) bool {
			return at.RecordNamespace == r.Store.RecordNamespace && at.Manifest == h.Manifest && !r.isRecorded(at)
		}
		r.Records = append(slices.DeleteFunc(r.Records, isMissing), h.Address)
		r.targets[h.Address] = t
	}
}

// isOverruled reports whether a name and -n have already selected a record, which wins over that of a team.
func (r *Set) isOverruled(h state.Header) bool {
	return r.hasNames && r.namespace != "" && slices.ContainsFunc(r.Records, func(at state.Address) bool {
		return !r.IsOfTeam(at) && at.Manifest == h.Manifest && r.isRecorded(at)
	})
}

func (r *Set) resolveInOtherNamespace(h state.Header) (t targeting.Target, isSelected bool) {
	q := r.newRequest(h.Manifest)
	q.RecordNamespace = h.RecordNamespace
	q.HasAllRecords = true // a namespace has only one installation
	targets, err := targeting.Resolve(q, []state.Header{h})
	if err != nil { // the user has named another record
		return t, false
	}
	if len(targets) == 0 {
		return t, false
	}
	return targets[0], targets[0].Record == h.Address
}

// IsOfTeam reports whether a record is outside the namespace in which the command keeps its records.
func (r *Set) IsOfTeam(at state.Address) bool { return at.RecordNamespace != r.Store.RecordNamespace }
