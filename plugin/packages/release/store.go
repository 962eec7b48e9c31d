package release

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/release/common"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// store stores revisions in Secrets.
type store struct {
	cluster Cluster
	clock   clock.PassiveClock
	index   *signedIndex
}

func secrets() cluster.Mapping { return newCoreMapping("Secret") }

// newCoreMapping returns the mapping of a namespaced kind without discovery requests.
func newCoreMapping(kind string) cluster.Mapping {
	v1 := schema.GroupVersion{Version: "v1"}
	return cluster.Mapping{GVR: v1.WithResource(strings.ToLower(kind) + "s"), GVK: v1.WithKind(kind), Namespaced: true}
}

// list returns all revisions of a release, as far as the metadata of their Secrets
// describes them. That costs a tenth of reading the complete Secrets.
func (s store) list(ctx context.Context, id identity) ([]*Revision, error) {
	list, err := s.cluster.List(ctx, secrets(), cluster.ListOptions{
		Namespace:     id.namespace,
		LabelSelector: labels.Set{helm.OwnerLabel: helm.Owner, helm.NameLabel: nameLabelOf(id.name)}.String(),
		MetadataOnly:  true,
	})
	if err != nil {
		return nil, fmt.Errorf("read the history of release %s: %w", id.name, err)
	}
	var out []*Revision
	for _, u := range list {
		r := outlineOf(u)
		if r != nil && r.Name == id.name {
			out = append(out, r)
		}
	}
	slices.SortFunc(out, func(a, b *Revision) int { return cmp.Compare(a.Number, b.Number) })
	return out, nil
}

// errContent means that the content of a Secret isn't the expected revision.
var errContent = errors.New("its content isn't a revision of the release")

// load reads the payload of a revision. It returns errContent if the revision is invalid,
// and another error if it can't be read.
func (s store) load(ctx context.Context, known seal, r *Revision) error {
	secret, err := s.cluster.Get(ctx, secrets(), r.Namespace, r.stored.GetName())
	switch {
	case apierrors.IsNotFound(err):
		return errContent
	case err != nil:
		return fmt.Errorf("read revision %d of release %s: %w", r.Number, r.Name, err)
	case !known.isPayloadValid(secret):
		return errContent
	}
	if err := decode(secret, r); err != nil {
		return errors.Join(errContent, err)
	}
	return nil
}

// errTaken means that a revision with this number already exists.
var errTaken = errors.New("another process is changing the release")

// create writes a new revision.
func (s store) create(ctx context.Context, known seal, r *Revision) error {
	body, err := encode(r, s.clock.Now().Unix())
	if err != nil {
		return err
	}
	secret := &unstructured.Unstructured{Object: body}
	if err := r.rendering.writeTo(secret); err != nil {
		return err
	}
	if err := known.attachValues(secret, r); err != nil {
		return err
	}
	r.trust = proven
	r.loaded = true
	known.sign(secret, r.trust)
	made, err := s.cluster.Create(ctx, secrets(), secret.Object, cluster.WriteOptions{})
	switch {
	case apierrors.IsAlreadyExists(err):
		return fmt.Errorf("revision %d of release %s already exists: %w", r.Number, r.Name, errTaken)
	case err != nil:
		return fmt.Errorf("record revision %d of release %s: %w", r.Number, r.Name, err)
	}
	r.stored = made
	return nil
}

// setStatus changes the status of a loaded revision and signs it again.
func (s store) setStatus(ctx context.Context, known seal, r *Revision, status common.Status, description string) error {
	if r.Status == status && r.Description == description {
		return nil
	}
	secret, err := setStatus(r.stored, status, description, s.clock.Now().Unix())
	if err == nil {
		known.sign(secret, r.trust)
		secret, err = s.write(ctx, secret)
	}
	if err != nil {
		return fmt.Errorf("mark revision %d of release %s as %s: %w", r.Number, r.Name, status, err)
	}
	r.Status = status
	r.Description = description
	r.stored = secret
	return nil
}

// sign signs a loaded revision without changing it.
func (s store) sign(ctx context.Context, known seal, r *Revision) error {
	secret := r.stored.DeepCopy()
	secret.SetManagedFields(nil)
	known.sign(secret, r.trust)
	secret, err := s.write(ctx, secret)
	if err != nil {
		return fmt.Errorf("sign revision %d of release %s: %w", r.Number, r.Name, err)
	}
	r.stored = secret
	return nil
}

// write updates the Secret of a revision. If a user has made the Secret immutable, write
// deletes and recreates it.
func (s store) write(ctx context.Context, secret *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	written, err := s.cluster.Update(ctx, secrets(), secret.Object, cluster.WriteOptions{})
	if !apierrors.IsInvalid(err) {
		return written, err
	}
	err = s.cluster.Delete(ctx, secrets(), secret.GetNamespace(), secret.GetName(), cluster.DeleteOptions{UID: secret.GetUID()})
	if err != nil && !apierrors.IsNotFound(err) {
		return nil, err
	}
	again := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "Secret", "type": helm.SecretType, "data": secret.Object["data"],
	}}
	again.SetNamespace(secret.GetNamespace())
	again.SetName(secret.GetName())
	again.SetLabels(secret.GetLabels())
	again.SetAnnotations(secret.GetAnnotations())
	return s.cluster.Create(ctx, secrets(), again.Object, cluster.WriteOptions{})
}

// remove deletes a revision. It may already be deleted.
func (s store) remove(ctx context.Context, r *Revision) error {
	if r.stored == nil {
		return nil
	}
	err := s.cluster.Delete(ctx, secrets(), r.Namespace, r.stored.GetName(), cluster.DeleteOptions{
		UID:         r.stored.GetUID(),
		Propagation: metav1.DeletePropagationBackground,
	})
	if err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("delete revision %d of release %s: %w", r.Number, r.Name, err)
	}
	return nil
}

// Found is a release of this controller in the cluster.
type Found struct {
	Namespace string
	// Name has the form NAMESPACE.INSTANCE. Instance is its second part.
	Name, Instance string
	// Revision is the number of the newest revision, Status its status.
	Revision int
	Status   common.Status
	// IsDev is set if "packages dev" wrote that revision.
	IsDev bool
}

// listInstalled lists the releases of this controller, sorted by name. It ignores other
// releases, such as those of Helm.
func (s store) listInstalled(ctx context.Context, namespaces []string) ([]Found, error) {
	if len(namespaces) == 0 {
		namespaces = []string{""}
	}
	var list []*unstructured.Unstructured
	for _, namespace := range namespaces {
		some, err := s.cluster.List(ctx, secrets(), cluster.ListOptions{
			Namespace:    namespace,
			MetadataOnly: true,
			LabelSelector: labels.Set{
				helm.OwnerLabel:         helm.Owner,
				api.AnnotationManagedBy: api.ManagedByDeckhouse,
			}.String(),
		})
		if err != nil {
			return nil, fmt.Errorf("list the releases of applications: %w", err)
		}
		list = append(list, some...)
	}
	newest := map[string]Found{}
	entered, err := s.index.releases(ctx) // includes releases whose revisions were deleted
	if err != nil {
		return nil, err
	}
	for _, f := range entered {
		if namespaces[0] == "" || slices.Contains(namespaces, f.Namespace) {
			newest[f.Name] = f
		}
	}
	for _, u := range list {
		name, number, ok := parseSecretName(u.GetName())
		namespace, instance, isInstance := api.SplitInstanceName(name)
		if !ok || !isInstance || namespace != u.GetNamespace() || newest[name].Revision > number {
			continue
		}
		newest[name] = Found{
			Namespace: namespace,
			Name:      name,
			Instance:  instance,
			Revision:  number,
			Status:    common.Status(u.GetLabels()[helm.StatusLabel]),
			IsDev:     u.GetLabels()[devLabel] == "true",
		}
	}
	out := make([]Found, 0, len(newest))
	for _, f := range newest {
		out = append(out, f)
	}
	slices.SortFunc(out, func(a, b Found) int { return cmp.Compare(a.Name, b.Name) })
	return out, nil
}
