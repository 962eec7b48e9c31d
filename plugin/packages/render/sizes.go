package render

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// These annotations of a workload or its autoscaler forbid another or a lower number of replicas.
const (
	scaleDisabled     = "packages.deckhouse.io/scale-disabled"
	scaleDownDisabled = "packages.deckhouse.io/scale-down-disabled"
)

// resize applies spec.resourceRequests to the objects. It notes the parts that have no effect.
func (r *Result) resize(requests []api.ResourceRequest) error {
	for _, request := range requests {
		at := fmt.Sprintf("spec.resourceRequests[%s %s]", request.Kind, request.Name)
		ignore := func(text string) { r.Ignored = append(r.Ignored, at+text) }
		i := slices.IndexFunc(r.Objects, func(o object.Object) bool {
			return o.GVK().Kind == request.Kind && o.Name() == request.Name
		})
		if i < 0 {
			ignore(" has no effect: the package renders no such object")
			continue
		}
		if len(request.VolumeClaimTemplates) > 0 {
			ignore(".volumeClaimTemplates has no effect: resize the PVCs themselves")
		}
		err := r.scale(r.Objects[i], request, ignore)
		for _, c := range request.Containers {
			err = errors.Join(err, setResources(r.Objects[i], c, ignore))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", at, err)
		}
	}
	return nil
}

// scale sets the replicas of a workload and the limits of its autoscaler.
func (r *Result) scale(workload object.Object, request api.ResourceRequest, ignore func(string)) error {
	least := cmp.Or(request.Replicas, request.MinReplicas)
	most := cmp.Or(request.Replicas, request.MaxReplicas)
	i := slices.IndexFunc(r.Objects, func(o object.Object) bool {
		target, _ := object.Path{"spec", "scaleTargetRef"}.In(o.Body).(map[string]any)
		return o.GVK().Kind == kinds.HorizontalPodAutoscaler.Kind &&
			target["kind"] == request.Kind &&
			target["name"] == request.Name
	})
	hasBothForms := request.Replicas != nil && cmp.Or(request.MinReplicas, request.MaxReplicas) != nil
	switch {
	case least == nil && most == nil:
		return nil
	case !slices.Contains([]string{"Deployment", "StatefulSet", "ReplicaSet"}, request.Kind):
		return errors.New("this kind has no replicas")
	case least == nil || most == nil || hasBothForms:
		return errors.New("set either replicas, or minReplicas and maxReplicas")
	case i < 0 || *least == 0:
		if request.MaxReplicas != nil {
			ignore(".maxReplicas has no effect: the package renders no autoscaler for it")
		}
		return setCount(workload, workload, "replicas", least)
	}
	return errors.Join(setCount(workload, workload, "replicas", request.Replicas),
		setCount(r.Objects[i], workload, "minReplicas", least), setCount(r.Objects[i], workload, "maxReplicas", most))
}

// setCount sets a number in the spec of an object, unless it or its workload forbids that.
func setCount(o, workload object.Object, field string, n *int64) error {
	has := func(key string) bool { return o.Annotation(key) == "true" || workload.Annotation(key) == "true" }
	rendered, ok := object.Path{"spec", field}.In(o.Body).(int64)
	if !ok {
		rendered = 1
	}
	switch {
	case n == nil:
		return nil
	case *n != rendered && has(scaleDisabled):
		return fmt.Errorf("the package fixes %s at %d (%s)", field, rendered, scaleDisabled)
	case *n < rendered && has(scaleDownDisabled):
		return fmt.Errorf("the package needs at least %d %s (%s)", rendered, field, scaleDownDisabled)
	}
	return unstructured.SetNestedField(o.Body, *n, "spec", field)
}

// setResources merges requests and limits into those of a container.
func setResources(workload object.Object, c api.ContainerRequest, ignore func(string)) error {
	pod := kinds.PodSpec(workload.Ref(), workload.Body)
	containers := append(mappings(pod["containers"]), mappings(pod["initContainers"])...)
	i := slices.IndexFunc(containers, func(m map[string]any) bool { return m["name"] == c.Name })
	if i < 0 || c.Resources == nil {
		ignore(".containers[" + c.Name + "] has no effect: it needs resources and the name of a container")
		return nil
	}
	resources, err := object.DecodeJSON(c.Resources.Raw)
	for _, key := range slices.Sorted(maps.Keys(resources)) {
		amounts, ok := resources[key].(map[string]any)
		if ok && (key == "requests" || key == "limits") {
			maps.Copy(child(child(containers[i], "resources"), key), amounts)
		} else {
			ignore(".containers[" + c.Name + "].resources." + key + " has no effect: use requests and limits")
		}
	}
	return err
}

// child returns the mapping at a key, and adds it if it is missing.
func child(parent map[string]any, key string) map[string]any {
	found, ok := parent[key].(map[string]any)
	if !ok {
		found = map[string]any{}
		parent[key] = found
	}
	return found
}
