package serve

import (
	"context"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller"
)

// setLeaderLabel sets or removes the leader label on the controller's own Pod, if there is one.
// After a restart of its container, a Pod may still have an old label.
func (w *worker) setLeaderLabel(ctx context.Context, leads bool) error {
	if w.options.Pod == "" {
		return nil
	}
	var value any // null removes the label
	if leads {
		value = "true"
	}
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"labels": map[string]any{controller.LeaderLabel: value}}})
	if err != nil {
		return err
	}
	_, err = w.options.Client.Patch(ctx, pods.Mapping(), w.options.SystemNamespace, w.options.Pod, types.MergePatchType, patch, cluster.WriteOptions{Manager: controller.FieldManager})
	if err != nil {
		return fmt.Errorf("label the controller's Pod %s/%s: %w", w.options.SystemNamespace, w.options.Pod, err)
	}
	return nil
}
