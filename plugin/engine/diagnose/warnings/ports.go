package warnings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// checkPorts compares the target ports of a Service with the ports of its Pods. The clients of a headless Service
// choose their own port.
func checkPorts(ref object.Ref, service map[string]any, selected []view.Pod) []finding {
	if object.Field(service, "spec", "clusterIP") == "None" {
		return nil
	}
	ports := slice.Filter(links.Find(ref, service), func(l links.Link) bool { return l.Port != "" })
	found := findUndeclaredPort(ports, selected)
	if found != nil {
		return found
	}
	return findStrayPods(ports, selected)
}

// findUndeclaredPort reports a port that no selected Pod has. A Pod may listen on a number without declaring it, so a
// number only counts if the Service has no other port that works.
func findUndeclaredPort(ports []links.Link, selected []view.Pod) []finding {
	broken := slice.Filter(ports, func(l links.Link) bool {
		hasPort := func(pod view.Pod) bool {
			spec := fields.MapAt(pod.Object, "spec")
			return links.ListPorts(spec).Has(l.Port) || links.MayListenOn(spec, l.Port)
		}
		return !slices.ContainsFunc(selected, hasPort)
	})
	for _, l := range broken {
		if !links.IsNumber(l.Port) || len(broken) == len(ports) {
			declared := strings.Join(sets.List(links.ListPorts(fields.MapAt(selected[0].Object, "spec"))), ", ")
			remedy := cause.Remedy{Advice: "correct its targetPort. The Pods declare " + cmp.Or(declared, "no port")}
			return []finding{{kind: TypeLink, text: "none of its Pods declares its target port " + l.Port, remedy: remedy}}
		}
	}
	return nil
}

// findStrayPods reports a workload that gets requests for a port number which only other workloads have.
// A named port is safe: Kubernetes sends no request to a Pod without that name.
func findStrayPods(ports []links.Link, selected []view.Pod) []finding {
	for _, l := range ports {
		listening := findListeningWorkloads(selected, l.Port)
		if !links.IsNumber(l.Port) || len(listening) == 0 {
			continue
		}
		for _, pod := range selected {
			owner := pod.Owner
			getsRequests := readiness.IsPodReady(pod.Object) && pod.GetDeletionTimestamp() == nil
			if getsRequests && !listening.Has(owner) {
				text := fmt.Sprintf("it also selects %s %s, which doesn't declare port %s", owner.Kind, owner.Name, l.Port)
				remedy := cause.Remedy{
					Advice:  "add a label to its selector that only the serving Pods have",
					Command: []string{"get", "pods", "--show-labels", "-n", owner.Namespace},
				}
				return []finding{{kind: TypeLink, text: text, remedy: remedy}}
			}
		}
	}
	return nil
}

// findListeningWorkloads returns the owners of the Pods that declare or name a port.
func findListeningWorkloads(selected []view.Pod, port string) sets.Set[object.Ref] {
	owners := sets.New[object.Ref]()
	for _, pod := range selected {
		spec := fields.MapAt(pod.Object, "spec")
		if links.ListPorts(spec).Has(port) || links.NamesPort(spec, port) {
			owners.Insert(pod.Owner)
		}
	}
	return owners
}
