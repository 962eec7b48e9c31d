package kinds

import (
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// Claim is the kind PersistentVolumeClaim.
var Claim = schema.GroupKind{Kind: "PersistentVolumeClaim"}

// MaxOrdinals limits the work for a StatefulSet with an absurd number of replicas.
const MaxOrdinals = 1000

// ListClaimPrefixes returns the names of a StatefulSet's claims without their ordinals, one for each template.
func ListClaimPrefixes(statefulSet map[string]any) (prefixes []string) {
	for _, template := range fields.MapsAt(fields.MapAt(statefulSet, "spec"), "volumeClaimTemplates") {
		prefixes = append(prefixes, fields.TextAt(template, "metadata", "name")+"-"+fields.TextAt(statefulSet, "metadata", "name")+"-")
	}
	return prefixes
}

// TrimOrdinal returns the prefix of a claim that a StatefulSet may have created.
func TrimOrdinal(claim string) string { return strings.TrimRight(claim, "0123456789") }

// ListOrdinals returns the numbers of a StatefulSet's Pods.
func ListOrdinals(statefulSet map[string]any) (ordinals []int) {
	replicas, isSet := object.Field(statefulSet, "spec", "replicas").(int64)
	if !isSet {
		replicas = 1
	}
	start, _ := object.Field(statefulSet, "spec", "ordinals", "start").(int64)
	for i := range min(replicas, MaxOrdinals) {
		ordinals = append(ordinals, int(start+i))
	}
	return ordinals
}

// DeletesClaims reports whether the retention policy of a StatefulSet deletes claims. The event is
// "whenDeleted" or "whenScaled".
func DeletesClaims(statefulSet map[string]any, event string) bool {
	policy := fields.TextAt(statefulSet, "spec", "persistentVolumeClaimRetentionPolicy", event)
	return policy == "Delete" && len(ListClaimPrefixes(statefulSet)) > 0
}
