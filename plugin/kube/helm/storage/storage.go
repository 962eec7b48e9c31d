package storage

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
)

// Reader is the part of *cluster.Client that reads releases.
type Reader interface {
	Mapping(ctx context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error)
	List(ctx context.Context, m cluster.Mapping, o cluster.ListOptions) ([]*unstructured.Unstructured, error)
}

// ErrUnavailable marks a read of a release that may succeed later, unlike one that is forbidden or finds damage.
var ErrUnavailable = errors.New("the request for the release has failed")

// Read reads a release. If no revision was ever deployed completely, it is the newest one that
// failed.
func Read(ctx context.Context, c Reader, key helm.Key) (Release, error) {
	return readOwnedBy(ctx, c, helm.Owner, key)
}

// ReadUnlisted is Read for a release after Unlist.
func ReadUnlisted(ctx context.Context, c Reader, key helm.Key) (Release, error) {
	return readOwnedBy(ctx, c, formerOwner, key)
}

func readOwnedBy(ctx context.Context, c Reader, owner string, key helm.Key) (Release, error) {
	release, err := readFrom(ctx, c, "Secret", owner, key)
	if len(release.Objects) == 0 {
		other, readErr := readFrom(ctx, c, "ConfigMap", owner, key)
		if readErr == nil && len(other.Objects) > 0 {
			return other, nil // HELM_DRIVER=configmap
		}
		if err == nil && release.Revision == 0 && errors.Is(readErr, ErrUnavailable) {
			return Release{}, readErr
		}
	}
	return release, err
}

func readFrom(ctx context.Context, c Reader, kind, owner string, key helm.Key) (Release, error) {
	m, err := c.Mapping(ctx, schema.GroupKind{Kind: kind}, "v1")
	if err != nil {
		return Release{}, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	for _, status := range []string{"deployed", "failed"} {
		selector := labels.Set{helm.OwnerLabel: owner, helm.NameLabel: key.Name, helm.StatusLabel: status}
		list, err := c.List(ctx, m, cluster.ListOptions{
			Namespace:     key.Namespace,
			LabelSelector: selector.String(),
		})
		if apierrors.IsForbidden(err) {
			return Release{}, errors.New("no permission to read its Secret")
		}
		if err != nil {
			return Release{}, fmt.Errorf("%w: %w", ErrUnavailable, err)
		}
		newest, _ := findNewest(list)
		if newest != nil {
			return decode(newest)
		}
	}
	return Release{}, nil
}

// findNewest returns the revision with the highest number, or nil and 0.
func findNewest(revisions []*unstructured.Unstructured) (newest *unstructured.Unstructured, last int) {
	for _, u := range revisions {
		number, err := strconv.Atoi(u.GetLabels()[helm.VersionLabel])
		if err == nil && (newest == nil || number > last) {
			newest = u
			last = number
		}
	}
	return newest, last
}

// formerOwner replaces Helm in the label of a revision after a takeover.
const formerOwner = "tazuna"

// FindListed returns the last revision of those of the named releases in a namespace that Helm lists.
// It sends two requests at once.
func FindListed(ctx context.Context, c Reader, namespace string, names ...string) (map[helm.Key]int, error) {
	_, found, err := listRevisions(ctx, c, namespace, names, helm.Owner)
	revisions := map[helm.Key][]*unstructured.Unstructured{}
	for _, u := range found {
		key := helm.Key{Name: u.GetLabels()[helm.NameLabel], Namespace: namespace}
		revisions[key] = append(revisions[key], u)
	}
	listed := map[helm.Key]int{}
	for key, list := range revisions {
		newest, number := findNewest(list)
		if newest == nil || !strings.HasPrefix(newest.GetLabels()[helm.StatusLabel], "uninstall") {
			listed[key] = max(number, 1)
		}
	}
	return listed, err
}

// FindLastRevision returns the highest revision that Helm has stored for a release, or 0. The
// revisions of a release that was taken over count too.
func FindLastRevision(ctx context.Context, c Reader, key helm.Key) (int, error) {
	_, found, err := listRevisions(ctx, c, key.Namespace, []string{key.Name}, helm.Owner, formerOwner)
	_, number := findNewest(found)
	return number, err
}

// Unlist makes Helm no longer list a release. Its revisions stay, with another owner, so that this
// can be undone.
func Unlist(ctx context.Context, c *cluster.Client, key helm.Key) error {
	m, revisions, err := listRevisions(ctx, c, key.Namespace, []string{key.Name}, helm.Owner)
	if err != nil {
		return err
	}
	for _, u := range revisions {
		patch := []byte(`{"metadata":{"labels":{"owner":"` + formerOwner + `"}}}`)
		_, err := c.Patch(ctx, m, key.Namespace, u.GetName(), types.MergePatchType, patch, cluster.WriteOptions{})
		if err != nil {
			return err
		}
	}
	return nil
}

// listRevisions lists the metadata of the releases' Secrets, or of their ConfigMaps if there are no
// such Secrets.
func listRevisions(
	ctx context.Context, c Reader, namespace string, names []string, owners ...string,
) (m cluster.Mapping, found []*unstructured.Unstructured, err error) {
	selector := "owner in (" + strings.Join(owners, ",") + "),name in (" + strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ",") + ")"
	options := cluster.ListOptions{Namespace: namespace, LabelSelector: selector, MetadataOnly: true}
	type answer struct {
		mapping cluster.Mapping
		items   []*unstructured.Unstructured
		err     error
	}
	answers := cluster.Map([]string{"Secret", "ConfigMap"}, func(kind string) (a answer) {
		a.mapping, a.err = c.Mapping(ctx, schema.GroupKind{Kind: kind}, "v1")
		if a.err == nil {
			a.items, a.err = c.List(ctx, a.mapping, options)
		}
		return a
	})
	for _, a := range answers {
		if len(a.items) > 0 {
			return a.mapping, a.items, nil
		}
		err = errors.Join(err, a.err)
	}
	return m, nil, err
}
