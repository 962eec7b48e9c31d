package storage

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
)

// Header has the labels of a stored revision.
type Header struct {
	// Key has the namespace that stores the revision.
	helm.Key
	Revision int
	// Status is Helm's word, such as deployed, failed or pending-upgrade.
	Status string

	kind, name, resourceVersion string
}

// IsPending reports whether a status says that Helm is still at work on a revision, or was killed.
func IsPending(status string) bool {
	return strings.HasPrefix(status, "pending") || status == "uninstalling"
}

// IsUninstalled reports whether Helm only keeps the history of the release.
func (h Header) IsUninstalled() bool { return h.Status == "uninstalled" }

// Index has the revisions of releases, the oldest first.
type Index map[helm.Key][]Header

// Keys returns the releases, sorted by name and namespace.
func (x Index) Keys() []helm.Key {
	return slices.SortedFunc(maps.Keys(x), func(a, b helm.Key) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Namespace, b.Namespace))
	})
}

// ReadIndex lists the metadata of revisions with two lists. An empty namespace, or no names, select all. If the user may
// not list Secrets, it returns that error together with the releases in ConfigMaps.
func ReadIndex(ctx context.Context, c Reader, namespace string, names ...string) (Index, error) {
	o := cluster.ListOptions{Namespace: namespace, LabelSelector: helm.OwnerLabel + "=" + helm.Owner, MetadataOnly: true}
	if len(names) > 0 {
		o.LabelSelector += "," + helm.NameLabel + " in (" + strings.Join(names, ",") + ")"
	}
	readConfigMaps := cluster.ReadAhead(func() (Index, error) { return readHeaders(ctx, c, "ConfigMap", o) })
	inSecrets, err := readHeaders(ctx, c, "Secret", o)
	inConfigMaps, configMapErr := readConfigMaps() // HELM_DRIVER=configmap
	if apierrors.IsForbidden(err) {
		return inConfigMaps, err
	}
	if err != nil {
		return nil, err
	}
	if cluster.IsFailedRead(configMapErr) {
		return nil, configMapErr
	}
	all := Index{}
	maps.Copy(all, inConfigMaps)
	maps.Copy(all, inSecrets)
	return all, nil
}

func readHeaders(ctx context.Context, c Reader, kind string, o cluster.ListOptions) (Index, error) {
	m, err := c.Mapping(ctx, schema.GroupKind{Kind: kind}, "v1")
	if err != nil {
		return nil, err
	}
	list, err := c.List(ctx, m, o)
	if err != nil {
		return nil, err
	}
	index := Index{}
	for _, u := range list {
		marks := u.GetLabels()
		number, err := strconv.Atoi(marks[helm.VersionLabel])
		if err != nil || number < 1 || marks[helm.NameLabel] == "" {
			continue // other tools use the label owner too
		}
		key := helm.Key{Name: marks[helm.NameLabel], Namespace: u.GetNamespace()}
		index[key] = append(index[key], Header{
			Key:             key,
			Revision:        number,
			Status:          marks[helm.StatusLabel],
			kind:            kind,
			name:            u.GetName(),
			resourceVersion: u.GetResourceVersion(),
		})
	}
	for _, headers := range index {
		slices.SortFunc(headers, func(a, b Header) int { return cmp.Compare(a.Revision, b.Revision) })
	}
	return index, nil
}

// ReadRevision reads one revision with one request.
func ReadRevision(ctx context.Context, c *cluster.Client, h Header) (Release, error) {
	m, err := c.Mapping(ctx, schema.GroupKind{Kind: h.kind}, "v1")
	if err != nil {
		return Release{}, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	stored, err := c.Get(ctx, m, h.Namespace, h.name)
	if cluster.IsFailedRead(err) {
		return Release{}, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	if err != nil {
		return Release{}, err
	}
	return decode(stored)
}
