package secrethistory

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

const (
	// secretType is the type of the Secrets.
	secretType = "tazuna.pepabo.com/secret-history" //nolint:gosec // a type, not a credential
	// maxParallelNamespaces limits the Secrets that are read or written at the same time.
	maxParallelNamespaces = 8
)

// Client is the part of *cluster.Client that this package uses.
type Client interface {
	Get(ctx context.Context, m cluster.Mapping, namespace, name string) (*unstructured.Unstructured, error)
	Apply(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.ApplyOptions) (*unstructured.Unstructured, error)
	Delete(ctx context.Context, m cluster.Mapping, namespace, name string, o cluster.DeleteOptions) error
}

// Store reads and writes the earlier secret values of one record.
type Store struct {
	Client Client
	Record state.Address
	// Hasher needs only its key.
	Hasher mask.Hasher
	Labels state.Labels
}

var errOtherType = errors.New("it has another type")

func secrets() cluster.Mapping {
	return cluster.Mapping{
		GVK:        corev1.SchemeGroupVersion.WithKind("Secret"),
		GVR:        corev1.SchemeGroupVersion.WithResource("secrets"),
		Namespaced: true,
	}
}

func (s Store) name() string { return state.SecretHistoryName(s.Record.Name()) }

// Delete deletes the Secrets of namespaces.
func (s Store) Delete(ctx context.Context, namespaces sets.Set[string]) error {
	return s.edit(ctx, namespaces, func(_ string, values mask.Originals) { clear(values) })
}

// CopyTo adds the values of namespaces to those of another record.
func (s Store) CopyTo(ctx context.Context, to state.Address, namespaces sets.Set[string]) error {
	destination := Store{Client: s.Client, Record: to, Labels: s.Labels}
	for _, namespace := range sets.List(namespaces) {
		stored, _, err := s.get(ctx, namespace)
		if err != nil {
			return s.describe(namespace, err)
		}
		if len(stored) == 0 {
			continue
		}
		err = destination.edit(ctx, sets.New(namespace), func(_ string, values mask.Originals) {
			maps.Copy(values, stored)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// forEach calls a function for several namespaces at a time. It returns the first error.
func (s Store) forEach(namespaces sets.Set[string], do func(namespace string) error) error {
	errs := cluster.MapBounded(maxParallelNamespaces, sets.List(namespaces), func(namespace string) error {
		return s.describe(namespace, do(namespace))
	})
	return cmp.Or(errs...)
}

// edit lets a function add and remove values.
func (s Store) edit(
	ctx context.Context, namespaces sets.Set[string], change func(namespace string, values mask.Originals),
) error {
	return s.forEach(namespaces, func(namespace string) error {
		before, live, err := s.get(ctx, namespace)
		if err != nil {
			return err
		}
		after := maps.Clone(before)
		change(namespace, after)
		if len(after) > 0 && maps.EqualFunc(before, after, slices.Equal) {
			return nil
		}
		return s.put(ctx, namespace, live, after)
	})
}

// put writes the Secret of a namespace. Without values, it deletes the live Secret, which may be nil.
func (s Store) put(
	ctx context.Context, namespace string, live *unstructured.Unstructured, values mask.Originals,
) error {
	if len(values) > 0 {
		options := cluster.ApplyOptions{Manager: "tazuna", Force: true}
		_, err := s.Client.Apply(ctx, secrets(), s.newSecret(namespace, values), options)
		return err
	}
	if live == nil {
		return nil
	}
	err := s.Client.Delete(ctx, secrets(), namespace, s.name(), cluster.DeleteOptions{UID: live.GetUID()})
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

// get returns the values as they are stored. live is nil if the Secret is missing.
func (s Store) get(
	ctx context.Context, namespace string,
) (stored mask.Originals, live *unstructured.Unstructured, err error) {
	stored = mask.Originals{}
	live, err = s.Client.Get(ctx, secrets(), namespace, s.name())
	switch {
	case apierrors.IsNotFound(err):
		return stored, nil, nil
	case err != nil:
		return nil, nil, err
	case live.Object["type"] != secretType:
		return nil, nil, errOtherType
	}
	data, _ := live.Object["data"].(map[string]any)
	for hash, value := range data {
		text, _ := value.(string)
		stored[hash], _ = object.DecodeBase64(text) // the server only returns base64
	}
	return stored, live, nil
}

func (s Store) newSecret(namespace string, values mask.Originals) map[string]any {
	data := map[string]any{}
	for hash, value := range values {
		data[hash] = base64.StdEncoding.EncodeToString(value)
	}
	secret := unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1",
		"kind":       "Secret",
		"type":       secretType,
		"metadata": map[string]any{
			"name":        s.name(),
			"namespace":   namespace,
			"annotations": map[string]any{state.AnnotationManifest: s.Record.Name()},
		},
		"data": data,
	}}
	if len(s.Labels) > 0 {
		secret.SetLabels(s.Labels)
	}
	return secret.Object
}

func (s Store) describe(namespace string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", object.Ref{Kind: "Secret", Namespace: namespace, Name: s.name()}, err)
}
