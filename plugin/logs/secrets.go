package logs

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// keepMasked adds the current secret values of the records and of the containers' Pods to the Masker.
// It returns the containers whose Secrets are all known, and warns about the others.
func (r *Reader) keepMasked(ctx context.Context, containers []*container) []*container {
	if r.Masker.Show || len(containers) == 0 {
		return containers
	}
	entries, used := map[state.Key]state.Entry{}, map[*container][]state.Key{}
	for _, c := range containers {
		used[c] = findSecrets(c.pod)
		for _, key := range used[c] {
			entries[key] = state.Entry{Key: key}
		}
	}
	for _, e := range r.entries {
		if inventory.HasHashedValues(e) {
			entries[e.Key] = e
		}
	}
	live, recordedErr := r.readSecrets(ctx, slices.Collect(maps.Values(entries)))
	return slices.DeleteFunc(slices.Clone(containers), func(c *container) bool {
		err := recordedErr
		for _, key := range used[c] {
			if live[key].Err != nil {
				err = live[key].Err
			}
		}
		if err != nil {
			r.failed, c.hasFailed, c.isRefused = true, true, apierrors.IsForbidden(err)
			r.warn(ctx, err.Error(), fmt.Errorf("logs that may quote an unreadable Secret aren't shown. --show-secrets shows them unmasked: %w", err))
		}
		return err != nil
	})
}

// readSecrets keeps earlier values too, since old lines may quote them. As in status, it is no error
// if the user may not read an object.
func (r *Reader) readSecrets(ctx context.Context, entries []state.Entry) (map[state.Key]inventory.Found, error) {
	live, err := inventory.Live(ctx, r.Client, entries)
	masker := r.Masker
	masker.Rules = slices.Clone(masker.Rules)
	var bodies []map[string]any
	for _, e := range entries {
		found := live[e.Key]
		if _, unserved := errors.AsType[*cluster.ErrNoKind](found.Err); found.Err != nil && !unserved && !apierrors.IsForbidden(found.Err) {
			err = found.Err
		}
		if u := found.Object; u != nil && r.versions[e.Key] != u.GetResourceVersion() {
			r.versions[e.Key] = u.GetResourceVersion()
			masker.Rules, bodies = append(masker.Rules, e.MaskRules()...), append(bodies, u.Object)
		}
	}
	r.Masker.Secrets = masker.With(bodies...).Secrets
	return live, err
}

// findSecrets returns the Secrets that the containers of a Pod can read.
func findSecrets(pod *corev1.Pod) []state.Key {
	spec, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&pod.Spec) // it was converted from this form
	var keys []state.Key
	for _, reference := range kinds.References(spec) {
		if reference.Kind == "Secret" && reference.Use != kinds.AsPullSecret {
			keys = append(keys, state.Key{Version: "v1", Kind: "Secret", Namespace: pod.Namespace, Name: reference.Name})
		}
	}
	return keys
}
