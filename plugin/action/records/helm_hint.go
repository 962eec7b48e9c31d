package records

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// SuggestHelm returns a further sentence for a message about a missing record, or "" unless Helm has a release of that
// name. Without a name, any release counts. The sentence begins with a full stop, and doesn't end with one.
func (k *Lookup) SuggestHelm(ctx context.Context, name ...string) string {
	namespace := k.Loader.TypedNamespace
	index, err := storage.ReadIndex(ctx, k.Client, namespace, name...)
	if apierrors.IsForbidden(err) && namespace == "" {
		namespace, _ = k.Client.Namespace()
		index, err = storage.ReadIndex(ctx, k.Client, namespace, name...)
	}
	if err != nil { // the message is right without the advice
		klog.V(2).InfoS("Helm's releases can't be listed", "error", err)
		return ""
	}
	keys := index.Keys()
	switch {
	case len(keys) == 0:
		return ""
	case len(name) == 0:
		return ". Use status --from helm to see the releases of Helm"
	}
	at := state.Address{Manifest: keys[0].Name}
	if len(keys) == 1 {
		at.Qualifier = keys[0].Namespace
	}
	command := k.NewRequest(targeting.Show, at.Manifest).DescribeHelmRelease(at).Command("status")
	return fmt.Sprintf(". Helm has a release of this name, which `%s` shows", command)
}
