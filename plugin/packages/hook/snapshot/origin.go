package snapshot

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// Origin has the facts about an object that show which write has caused its change. Hooks don't
// receive them.
type Origin struct {
	ResourceVersion string
	Generation      int64
	// Workloads has the possible names of the objects whose rollout changes this object.
	Workloads []string
}

func readOrigin(body map[string]any) Origin {
	live := unstructured.Unstructured{Object: body}
	var workloads []string
	for _, owner := range live.GetOwnerReferences() {
		if owner.Kind == "ReplicaSet" {
			workloads = append(workloads, trimLastWord(owner.Name))
		}
		if owner.Kind != "Service" { // its Pods change its endpoints
			workloads = append(workloads, owner.Name)
		}
	}
	for _, address := range listAddresses(body) {
		owner := trimLastWord(fields.TextAt(address, "targetRef", "name"))
		workloads = append(workloads, owner, trimLastWord(owner))
	}
	slices.Sort(workloads)
	return Origin{
		ResourceVersion: live.GetResourceVersion(),
		Generation:      live.GetGeneration(),
		Workloads:       slices.Compact(workloads),
	}
}

// listAddresses returns the addresses of an EndpointSlice or of Endpoints.
func listAddresses(body map[string]any) []map[string]any {
	addresses := fields.MapsAt(body, "endpoints")
	for _, subset := range fields.MapsAt(body, "subsets") {
		addresses = append(addresses, fields.MapsAt(subset, "addresses")...)
		addresses = append(addresses, fields.MapsAt(subset, "notReadyAddresses")...)
	}
	return addresses
}

// trimLastWord removes the suffix that a controller appends to the name of an owner.
func trimLastWord(name string) string {
	return name[:max(0, strings.LastIndexByte(name, '-'))]
}
