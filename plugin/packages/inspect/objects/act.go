package objects

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// Retry asks the controller to run the failed tasks of an application now.
func (a *Applications) Retry(ctx context.Context, namespace, name string, now time.Time) error {
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`,
		api.AnnotationRetry, now.UTC().Format(time.RFC3339Nano))
	_, err := a.Client.Patch(ctx, a.mapping, namespace, name, types.MergePatchType, patch, cluster.WriteOptions{})
	return err
}

// Scan starts a full scan of a repository, and waits until it is completed or ctx ends.
func (a *Applications) Scan(ctx context.Context, repository string) (*api.PackageRepositoryOperation, error) {
	m, err := a.Client.Mapping(ctx, schema.GroupKind{
		Group: api.Group,
		Kind:  api.KindPackageRepository,
	}, api.GroupVersion().Version)
	if err != nil {
		return nil, err
	}
	owner, err := a.Client.Get(ctx, m, "", repository)
	if err != nil {
		return nil, err
	}
	m, err = a.Client.Mapping(ctx, schema.GroupKind{
		Group: api.Group,
		Kind:  api.KindPackageRepositoryOperation,
	}, api.GroupVersion().Version)
	if err != nil {
		return nil, err
	}
	made, err := a.Client.Create(ctx, m, map[string]any{
		"apiVersion": owner.GetAPIVersion(), "kind": m.GVK.Kind,
		"metadata": map[string]any{
			"name": repository + "-" + rand.String(8),
			"labels": map[string]any{
				api.LabelRepository:       repository,
				api.LabelOperationType:    strings.ToLower(api.OperationUpdate),
				api.LabelOperationTrigger: api.TriggerManual,
			},
			"ownerReferences": []any{map[string]any{
				"apiVersion": owner.GetAPIVersion(),
				"kind":       owner.GetKind(),
				"name":       repository,
				"uid":        string(owner.GetUID()),
			}},
		},
		"spec": map[string]any{
			"packageRepositoryName": repository,
			"type":                  api.OperationUpdate,
			"update":                map[string]any{"fullScan": true},
		},
	}, cluster.WriteOptions{})
	if err != nil {
		return nil, err
	}
	o := &api.PackageRepositoryOperation{}
	return o, wait.PollUntilContextCancel(ctx, 250*time.Millisecond, true, func(ctx context.Context) (bool, error) {
		live, err := a.Client.Get(ctx, m, "", made.GetName())
		if err == nil {
			err = runtime.DefaultUnstructuredConverter.FromUnstructured(live.Object, o)
		}
		return o.Status.CompletionTime != nil ||
			meta.IsStatusConditionTrue(o.Status.Conditions, api.ConditionCompleted), err
	})
}

// CheckNamespace returns an error if the namespace is missing. A user who may not read it passes.
func CheckNamespace(ctx context.Context, client *cluster.Client, name string, commands shell.Builder) error {
	m, err := client.Mapping(ctx, kinds.Namespace, "v1")
	if err == nil {
		_, err = client.Get(ctx, m, "", name)
	}
	switch {
	case apierrors.IsNotFound(err):
		return fmt.Errorf(`namespace %s not found: create it with "%s"`, name, commands.Kubectl("create", "namespace", name))
	case apierrors.IsForbidden(err):
		return nil
	}
	return err
}

// CheckFree returns an error unless it is certain that no Application has this name.
func CheckFree(ctx context.Context, client *cluster.Client, namespace, name string) error {
	m, err := client.Mapping(ctx, schema.GroupKind{
		Group: api.Group,
		Kind:  api.KindApplication,
	}, api.GroupVersion().Version)
	if err == nil {
		_, err = client.Get(ctx, m, namespace, name)
	}
	var none *cluster.ErrNoKind
	switch {
	case errors.As(err, &none), apierrors.IsNotFound(err):
		return nil
	case err != nil:
		return err
	}
	return fmt.Errorf("Application %s/%s already exists: choose another --instance or namespace", namespace, name)
}
