package controller

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

const (
	// PlatformConfigMap is a ConfigMap. Its key PlatformKey holds a YAML mapping that is
	// merged over the defaults of .Platform in templates.
	PlatformConfigMap = "platform"
	PlatformKey       = "platform.yaml"
)

// readPlatform reads the ConfigMap. A mistake in it is part of the result.
func (r *clusterInfoReconciler) readPlatform(ctx context.Context) (Platform, error) {
	m := &corev1.ConfigMap{}
	name := types.NamespacedName{Namespace: r.namespace, Name: PlatformConfigMap}
	err := r.client.Get(ctx, name, m)
	if err != nil && !apierrors.IsNotFound(err) {
		return Platform{}, fmt.Errorf("get ConfigMap %s: %w", name, err)
	}
	values, err := parsePlatform(m.Data)
	if err != nil {
		err = fmt.Errorf("ConfigMap %s is invalid, so nothing is applied until it is corrected: %w", name, err)
		r.log.Error("applications wait", "error", err.Error())
	}
	return Platform{Values: values, Err: err}, nil
}

// parsePlatform returns the values in the data of the ConfigMap. A misspelt key of the ConfigMap is an
// error, since it would bring back the defaults.
func parsePlatform(data map[string]string) (map[string]any, error) {
	text, found := data[PlatformKey]
	if !found && len(data) > 0 {
		return nil, fmt.Errorf("wanted the key %s, found %s",
			PlatformKey, wording.List(slices.Sorted(maps.Keys(data)), 3))
	}
	return yamlio.DecodeMap([]byte(text), PlatformKey, yamlio.Data)
}
