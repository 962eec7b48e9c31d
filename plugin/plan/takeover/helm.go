package takeover

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// Helm stores the last-applied manifest in a Secret in the release's namespace, as gzipped JSON in
// base64. Two annotations name the release of an object.
const (
	helmReleaseName      = "meta.helm.sh/release-name"
	helmReleaseNamespace = "meta.helm.sh/release-namespace"
	managedByLabel       = "app.kubernetes.io/managed-by"
)

// maxReleaseBytes limits the size of an unpacked release, in bytes.
const maxReleaseBytes = 64 << 20

// Reader is the cluster access of this package.
type Reader interface {
	Mapping(ctx context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error)
	List(ctx context.Context, m cluster.Mapping, o cluster.ListOptions) ([]*unstructured.Unstructured, error)
	Schema(ctx context.Context, gvk schema.GroupVersionKind) (*cluster.Schema, error)
}

// HelmMarks returns the annotations that Helm sets on every object of a release.
func HelmMarks(name, namespace string) map[string]string {
	return map[string]string{helmReleaseName: name, helmReleaseNamespace: namespace}
}

// ReleaseName returns the Helm release that has installed a live object. The name is empty for
// other objects.
func ReleaseName(live map[string]any) (name, namespace string) {
	annotations := fields.MapAt(live, "metadata", "annotations")
	return fields.TextAt(annotations, helmReleaseName), fields.TextAt(annotations, helmReleaseNamespace)
}

// IsOfRelease reports whether an object has the annotations of a release.
func IsOfRelease(annotations map[string]string, name, namespace string) bool {
	return annotations[helmReleaseName] == name && annotations[helmReleaseNamespace] == namespace
}

// Releases reads the releases that objects belong to, each once. It is safe for
// concurrent use.
type Releases struct {
	mu   sync.Mutex
	read map[object.Ref]*helmRelease
}

// helmRelease holds the last-applied objects of one release.
type helmRelease struct {
	once    sync.Once
	objects []object.Object
	err     error
}

// LastApplied returns the object as its Helm release last applied it, or nil if no release has the
// object. It fails if the release can't be read.
func (h *Releases) LastApplied(ctx context.Context, c Reader, ref object.Ref, live map[string]any) (map[string]any, error) {
	name, namespace := ReleaseName(live)
	if name == "" || namespace == "" {
		return nil, nil
	}
	r := h.release(object.Ref{Name: name, Namespace: namespace})
	r.once.Do(func() {
		stored, err := ReadHelmRelease(ctx, c, namespace, name)
		r.objects, r.err = stored.Objects, err
	})
	if r.err != nil {
		return nil, fmt.Errorf("the manifest of Helm release %s/%s can't be read: %w", namespace, name, r.err)
	}
	for _, o := range r.objects {
		at := o.Ref()
		if at.Namespace == "" {
			at.Namespace = ref.Namespace // rendered objects may omit the namespace
		}
		if at == ref {
			// Helm adds this label to every rendered object.
			return fields.SetLabel(compare.NormalizeApplied(o.Body), managedByLabel, "Helm"), nil
		}
	}
	return nil, nil
}

func (h *Releases) release(of object.Ref) *helmRelease {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.read == nil {
		h.read = map[object.Ref]*helmRelease{}
	}
	if h.read[of] == nil {
		h.read[of] = &helmRelease{}
	}
	return h.read[of]
}

// HelmRelease is the last deployed revision of a release, as Helm has stored it.
type HelmRelease struct {
	// Objects are the rendered objects. They have no namespace if the chart doesn't set one. It is
	// empty if there is no such release.
	Objects []object.Object
	// ServerSide reports whether Helm applied them server-side. Then Helm owns their fields until
	// Policy.AdoptApplied takes them over.
	ServerSide bool
}

// ReadHelmRelease reads a release. If no revision was ever deployed completely, it is the newest
// one that failed.
func ReadHelmRelease(ctx context.Context, c Reader, namespace, name string) (HelmRelease, error) {
	release, err := readHelmRelease(ctx, c, "Secret", namespace, name)
	if len(release.Objects) == 0 {
		if other, failed := readHelmRelease(ctx, c, "ConfigMap", namespace, name); failed == nil && len(other.Objects) > 0 {
			return other, nil // HELM_DRIVER=configmap
		}
	}
	return release, err
}

func readHelmRelease(ctx context.Context, c Reader, kind, namespace, name string) (HelmRelease, error) {
	m, err := c.Mapping(ctx, schema.GroupKind{Kind: kind}, "v1")
	if err != nil {
		return HelmRelease{}, err
	}
	for _, status := range []string{"deployed", "failed"} {
		list, err := c.List(ctx, m, cluster.ListOptions{
			Namespace:     namespace,
			LabelSelector: labels.Set{"owner": "helm", "name": name, "status": status}.String(),
		})
		if apierrors.IsForbidden(err) {
			return HelmRelease{}, errors.New("no permission to read its Secret")
		}
		if err != nil {
			return HelmRelease{}, err
		}
		if newest := NewestRevision(list); newest != nil {
			data, _, _ := unstructured.NestedString(newest.Object, "data", "release")
			return unpackRelease(data, kind)
		}
	}
	return HelmRelease{}, nil
}

// NewestRevision returns the Secret of the newest revision of a release, or nil if no revision
// exists.
func NewestRevision(list []*unstructured.Unstructured) *unstructured.Unstructured {
	var newest *unstructured.Unstructured
	last := int64(-1)
	for _, u := range list {
		var revision int64
		if _, err := fmt.Sscan(u.GetLabels()["version"], &revision); err == nil && revision > last {
			newest, last = u, revision
		}
	}
	return newest
}

// unpackRelease reads the data of a release's Secret or ConfigMap.
func unpackRelease(data, kind string) (HelmRelease, error) {
	packed, err := base64.StdEncoding.DecodeString(data)
	if err == nil && kind == "Secret" {
		packed, err = base64.StdEncoding.DecodeString(string(packed)) // Helm and the API both encode it
	}
	if err != nil {
		return HelmRelease{}, errors.New("its Secret is not valid base64")
	}
	text := io.Reader(bytes.NewReader(packed))
	if bytes.HasPrefix(packed, []byte{0x1f, 0x8b}) {
		if text, err = gzip.NewReader(text); err != nil {
			return HelmRelease{}, fmt.Errorf("unpack its Secret: %w", err)
		}
	}
	limited := &io.LimitedReader{R: text, N: maxReleaseBytes}
	var release struct {
		Manifest    string `json:"manifest"`
		ApplyMethod string `json:"apply_method"` // only Helm 4 has it
	}
	if err := json.NewDecoder(limited).Decode(&release); err != nil {
		if limited.N == 0 {
			return HelmRelease{}, fmt.Errorf("it is larger than %d MiB", maxReleaseBytes>>20)
		}
		return HelmRelease{}, errors.New("its Secret does not contain a release in JSON")
	}
	set, err := yamlio.Load(strings.NewReader(release.Manifest), "the manifest of the release")
	return HelmRelease{Objects: set.Objects, ServerSide: release.ApplyMethod == "ssa"}, err
}
