package planner

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/version"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// FingerprintReader is the cluster access that ClusterFingerprint needs.
type FingerprintReader interface {
	Reader
	OptionalMapping(ctx context.Context, gk schema.GroupKind) (cluster.Mapping, error)
	ServerVersion(ctx context.Context) (*version.Info, error)
}

const webhookKind = "MutatingWebhookConfiguration"

// mutatingKinds lists the kinds that configure mutating admission. They can change the verdict for an
// otherwise unchanged object.
func mutatingKinds() []schema.GroupKind {
	const group = "admissionregistration.k8s.io"
	return []schema.GroupKind{
		{Group: group, Kind: webhookKind},
		{Group: group, Kind: "MutatingAdmissionPolicy"},
		{Group: group, Kind: "MutatingAdmissionPolicyBinding"},
	}
}

// VerdictScope returns the cache key for the verdicts of these records, this user and these
// circumstances. The UIDs of the records are unique across clusters.
func VerdictScope(records []string, user, circumstances string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q", user, records, circumstances))
	return hex.EncodeToString(sum[:16])
}

// ClusterFingerprint returns a fingerprint of the server's version and its mutating admission
// configuration. Both can change a verdict. After an error, including a missing permission, the
// caller must compare every object.
func ClusterFingerprint(ctx context.Context, c FingerprintReader) (string, error) {
	facts := make([]string, 1+len(mutatingKinds()))
	readVersion := func() error {
		v, err := c.ServerVersion(ctx)
		if err != nil {
			return err
		}
		facts[0] = v.GitVersion
		return nil
	}
	readAdmission := func() error {
		return cluster.ForEach(mutatingKinds(), func(i int, gk schema.GroupKind) (err error) {
			facts[1+i], err = listVersions(ctx, c, gk)
			return err
		})
	}
	if err := cluster.Together(readVersion, readAdmission); err != nil {
		return "", err
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", facts))
	return hex.EncodeToString(sum[:16]), nil
}

// listVersions lists the objects of a kind by UID and resourceVersion. A kind that
// the cluster doesn't serve has none.
func listVersions(ctx context.Context, c FingerprintReader, gk schema.GroupKind) (string, error) {
	m, err := findMutatingKind(ctx, c, gk)
	if plan.IsUnserved(err) {
		return "none", nil
	}
	if err != nil {
		return "", err
	}
	list, err := c.List(ctx, m, cluster.ListOptions{MetadataOnly: true})
	if err != nil {
		return "", err
	}
	var all []string
	for _, u := range list {
		all = append(all, string(u.GetUID())+"@"+u.GetResourceVersion())
	}
	slices.Sort(all)
	return fmt.Sprint(all), nil
}

// findMutatingKind doesn't wait for discovery if every supported server has the kind.
func findMutatingKind(ctx context.Context, c FingerprintReader, gk schema.GroupKind) (cluster.Mapping, error) {
	if gk.Kind != webhookKind {
		return c.OptionalMapping(ctx, gk)
	}
	gvk := gk.WithVersion("v1")
	return cluster.Mapping{GVK: gvk, GVR: gvk.GroupVersion().WithResource("mutatingwebhookconfigurations")}, nil
}
