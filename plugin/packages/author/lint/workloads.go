package lint

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// isWorkload reports whether an object counts for the readiness of an application.
func isWorkload(o object.Object) bool {
	gvk := o.GVK()
	return gvk.GroupKind() == kinds.Deployment || gvk.GroupKind() == kinds.StatefulSet
}

func checkWorkload(p *Package, found func(report.Severity, string, string)) {
	if p.IsRendered && !slices.ContainsFunc(p.Objects, isWorkload) {
		found(report.Error, "templates", "wanted a Deployment or StatefulSet, found none: the application would never become ready")
	}
}

// disruptionBudget checks that workloads with several replicas have a PodDisruptionBudget. With
// a single Pod, it would only block the maintenance of nodes.
func disruptionBudget(p *Package, found func(report.Severity, string, string)) {
	for _, o := range p.Objects {
		replicas, given, _ := unstructured.NestedInt64(o.Body, "spec", "replicas")
		if !isWorkload(o) || (given && replicas < 2) {
			continue
		}
		pod, _, _ := unstructured.NestedStringMap(o.Body, "spec", "template", "metadata", "labels")
		covers := func(b object.Object) bool {
			selector, _, _ := unstructured.NestedStringMap(b.Body, "spec", "selector", "matchLabels")
			return b.GVK().Kind == kinds.PodDisruptionBudget.Kind &&
				len(selector) > 0 &&
				labels.SelectorFromSet(selector).Matches(labels.Set(pod))
		}
		if !slices.ContainsFunc(p.Objects, covers) {
			found(report.Warning, templateOf(o), nameObject(o)+": wanted a PodDisruptionBudget that selects its Pods, found none")
		}
	}
}

func servicePort(p *Package, found func(report.Severity, string, string)) {
	for _, o := range p.Objects {
		if o.GVK().Kind != kinds.Service.Kind || o.GVK().Group != "" {
			continue
		}
		for _, entry := range listAt(o, "spec", "ports") {
			port, _ := entry.(map[string]any)
			if target, isNumber := port["targetPort"].(int64); isNumber {
				found(report.Warning, templateOf(o), fmt.Sprintf(
					"%s: wanted the name of a container port as targetPort, found %d: the number is repeated in the container", nameObject(o), target))
			}
		}
	}
}

// checkImages checks that every container runs an image of the package by its digest, and that every
// digest is used.
func checkImages(p *Package, found func(report.Severity, string, string)) {
	used := map[string]bool{}
	for _, o := range p.Objects {
		for _, image := range imagesOf(o.Body) {
			name := p.imageName(image)
			used[name] = true
			if image != "" && name == "" {
				found(report.Warning, templateOf(o), nameObject(o)+": a container runs an image that is not in images_digests.json: it isn't copied with the package")
			}
		}
	}
	if !p.IsRendered {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(p.Images)) {
		if !used[name] && p.UnbuiltImages[name] == "" {
			found(report.Warning, "images_digests.json", name+": no container runs this image")
		}
	}
}

func emptyImages(p *Package, found func(report.Severity, string, string)) {
	for _, o := range p.Objects {
		if slices.Contains(imagesOf(o.Body), "") {
			found(report.Error, templateOf(o), nameObject(o)+": a container has no image: is its name in images_digests.json?")
		}
	}
}

// imageName returns the name of an image with a digest of the package, or "" for other images.
func (p *Package) imageName(image string) string {
	_, digest, _ := strings.Cut(image, "@")
	for name, known := range p.Images {
		if digest == known {
			return name
		}
	}
	return ""
}

// imagesOf lists the images of all containers in an object, wherever its Pod template is.
func imagesOf(value any) []string {
	var all []string
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if key == "containers" || key == "initContainers" {
				all = append(all, containerImages(v[key])...)
				continue
			}
			all = append(all, imagesOf(v[key])...)
		}
	case []any:
		for _, item := range v {
			all = append(all, imagesOf(item)...)
		}
	}
	return all
}

func containerImages(value any) []string {
	containers, _ := value.([]any)
	var all []string
	for _, entry := range containers {
		container, ok := entry.(map[string]any)
		if ok && container["name"] != nil {
			image, _ := container["image"].(string)
			all = append(all, image)
		}
	}
	return all
}

// listAt returns a list in an object, or nil if it doesn't exist.
func listAt(o object.Object, path ...string) []any {
	value, _, _ := unstructured.NestedFieldNoCopy(o.Body, path...)
	list, _ := value.([]any)
	return list
}
