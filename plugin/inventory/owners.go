package inventory

import (
	"context"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// maxOwners ends a cycle of owners.
const maxOwners = 10

// Owners finds the recorded object above an object that a controller has created. It reads each
// owner once, and isn't safe for concurrent use.
type Owners struct {
	client Client
	known  map[types.UID]knownOwner
	// listed has kinds and namespaces, without names.
	listed map[object.Ref]bool
}

type knownOwner struct {
	references []metav1.OwnerReference
	err        error
}

// NewOwners returns Owners that have read nothing yet.
func NewOwners(c Client) *Owners {
	return &Owners{client: c, known: map[types.UID]knownOwner{}, listed: map[object.Ref]bool{}}
}

// Chain returns an object and its owners, up to the first recorded one. It returns nil if none is
// recorded. An error means that an owner can't be read.
func (o *Owners) Chain(ctx context.Context, ref object.Ref, live metav1.Object, isRecorded func(object.Ref) bool) ([]object.Ref, error) {
	chain, references := []object.Ref{ref}, live.GetOwnerReferences()
	for !isRecorded(ref) {
		if len(references) == 0 || len(chain) > maxOwners {
			return nil, nil
		}
		owner := references[max(0, slices.IndexFunc(references, isController))]
		m, err := o.client.Mapping(ctx, schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind).GroupKind(), "")
		if err != nil {
			return nil, err
		}
		ref.Group, ref.Kind, ref.Name = m.GVK.Group, owner.Kind, owner.Name
		if !m.Namespaced {
			ref.Namespace = ""
		}
		if chain = append(chain, ref); isRecorded(ref) {
			break
		}
		references, err = o.read(ctx, m, ref, owner.UID)
		if deployment := guessDeployment(ref, live); apierrors.IsForbidden(err) && deployment != nil {
			references, err = deployment, nil
		}
		if err != nil {
			return nil, err
		}
	}
	return chain, nil
}

func isController(r metav1.OwnerReference) bool { return r.Controller != nil && *r.Controller }

// read returns the owner references of an owner. A missing owner has none.
func (o *Owners) read(ctx context.Context, m cluster.Mapping, ref object.Ref, uid types.UID) ([]metav1.OwnerReference, error) {
	if kind := (object.Ref{Group: ref.Group, Kind: ref.Kind, Namespace: ref.Namespace}); !o.listed[kind] {
		o.listed[kind] = true
		all, _ := o.client.List(ctx, m, cluster.ListOptions{Namespace: ref.Namespace, MetadataOnly: true}) // it only saves requests
		for _, u := range all {
			o.known[u.GetUID()] = knownOwner{references: u.GetOwnerReferences()}
		}
	}
	if known, ok := o.known[uid]; ok {
		return known.references, known.err
	}
	var known knownOwner
	switch u, err := o.client.Get(ctx, m, ref.Namespace, ref.Name); {
	case err == nil:
		known.references = u.GetOwnerReferences()
	case apierrors.IsForbidden(err):
		known.err = err
	case !apierrors.IsNotFound(err):
		return nil, err
	}
	o.known[uid] = known
	return known.references, known.err
}

// guessDeployment returns the Deployment that has named a Pod's ReplicaSet, or nil.
func guessDeployment(owner object.Ref, pod metav1.Object) []metav1.OwnerReference {
	name, found := strings.CutSuffix(owner.Name, "-"+pod.GetLabels()["pod-template-hash"])
	if !found || owner.Group != "apps" || owner.Kind != "ReplicaSet" {
		return nil
	}
	return []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "Deployment", Name: name, UID: types.UID("deployment/" + owner.Namespace + "/" + name)}}
}

// IsNamedBy reports whether a KIND/NAME, as for Pick, names an object.
func IsNamedBy(ctx context.Context, c Client, word string, ref object.Ref) bool {
	return names(ctx, c, word, state.Key{Group: ref.Group, Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name}, "")
}
