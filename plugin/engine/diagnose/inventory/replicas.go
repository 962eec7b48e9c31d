package inventory

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

func isScalable(k state.Key) bool {
	return (k.Group == "apps" && (k.Kind == kinds.Deployment.Kind || k.Kind == kinds.StatefulSet.Kind)) ||
		k.Ref().GroupKind() == kinds.Rollout
}

// describeIdle returns "0 replicas" for a workload without Pods, or "".
func describeIdle(k state.Key, live *unstructured.Unstructured) string {
	count, found, _ := unstructured.NestedInt64(live.Object, "spec", "replicas")
	if isScalable(k) && found && count == 0 {
		return "0 replicas"
	}
	return ""
}

// listUncounted returns the workloads whose files have no number of replicas.
func listUncounted(rec *state.Record) (entries []state.Entry) {
	for _, e := range rec.Entries {
		if isScalable(e.Key) && e.HasBody() && fields.MapAt(e.LastApplied(), "spec")["replicas"] == nil {
			entries = append(entries, e)
		}
	}
	return entries
}

// FindScaled describes the replica counts that a person set where the files have none. The server records
// no manager when kubectl scales such a workload, so the sign is a count that no autoscaler explains.
func (c Comparison) FindScaled(
	ctx context.Context, reader *pods.Reader, rec *state.Record, live map[state.Key]Found,
) map[state.Key]string {
	notes := map[state.Key]string{}
	for _, e := range listUncounted(rec) {
		k := e.Key
		u := cmp.Or(live[e.Key].Object, &unstructured.Unstructured{})
		count, found, _ := unstructured.NestedInt64(u.Object, "spec", "replicas")
		if !found || count == 1 || c.isCountedByProgram(u) {
			continue
		}
		isAutoscaled, err := reader.IsAutoscaledTo(ctx, k.Ref(), count)
		how := "by hand"
		if err != nil {
			how = "by hand or by an autoscaler"
		}
		if !isAutoscaled {
			notes[k] = fmt.Sprintf("scaled to %s %s: the files have no count, so the next run keeps it",
				wording.Count(int(count), "replica"), how)
		}
	}
	return notes
}

// CountStopped returns the recorded replicas of a workload that is scaled to zero. It returns 0 if the files have
// no count, or if a program manages the zero. live may be nil.
func (c Comparison) CountStopped(e state.Entry, live *unstructured.Unstructured) int {
	if live == nil || describeIdle(e.Key, live) == "" || c.isCountedByProgram(live) {
		return 0
	}
	count, _ := object.Field(e.LastApplied(), "spec", "replicas").(int64)
	return int(count)
}

func (c Comparison) isCountedByProgram(live *unstructured.Unstructured) bool {
	owners, _ := compare.Owners(live.Object) // the search for added fields reports an error
	return slices.ContainsFunc(owners, func(o compare.Owner) bool {
		return compare.Holds(o.Fields, fieldpath.MakePathOrDie("spec", "replicas")) &&
			!c.Rules.IsByHand(o.Author.Manager, o.Author.Operation)
	})
}
