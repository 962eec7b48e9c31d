package difference

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// limitRangerAnnotation lists the resources that the LimitRanges of a namespace have set.
const limitRangerAnnotation = "kubernetes.io/limit-ranger"

// tokenVolumePrefix starts the name of the volume with the token of the ServiceAccount. The rest is random.
const tokenVolumePrefix = "kube-api-access-"

// comparePod returns the differences between the Pod in trouble and its template. The server notes the field managers
// before admission runs. So a field that admission has added has no manager, unlike the defaults and the
// fields of the controller.
func (s *search) comparePod(ctx context.Context) (items []item) {
	pod := s.trouble.Pod.Unstructured
	template := kinds.Template(object.RefOf(s.controller.Object), s.controller.Object)
	isPaused := object.Field(s.controller.Object, "spec", "paused") == true // its Pods have an earlier template
	if s.trouble.Pod.Age != readiness.New || template == nil || isPaused {
		return nil
	}
	owners := s.readAuthors(pod.Object)
	template = normalizePod(template)
	admitted := normalizePod(pod.Object)
	masked := s.maskSides(template, admitted)
	var readyPods []map[string]any
	for _, ready := range s.listReadyPods() {
		readyPods = append(readyPods, normalizePod(ready.Object))
	}
	for _, c := range compareTemplates(template, admitted) {
		found := owners.find(c.path)
		switch {
		case isOrdinary(c):
		case len(found) > 0 && found[0].isByHand:
			items = append(items, s.describeEdit(c, masked, found[0]))
		case len(found) == 0, c.before != nil, hasField(c.path, "nodeSelector", "tolerations"): // these have one owner as a whole
			it := s.describe(c, masked, false)
			it.Type = facts.InAdmission
			it.Author = s.findLimitRange(ctx, pod, c.path)
			it.IsLimit = hasField(c.path, "limits")
			if slices.ContainsFunc(readyPods, c.isIn) {
				it = it.markInReadyPod()
			}
			items = append(items, it)
		}
	}
	return items
}

// isOrdinary reports whether Kubernetes itself makes a change in every cluster.
func isOrdinary(c change) bool {
	name := nameField(c.path)
	volume, _ := object.Child(c.after, "name").(string)
	switch nameStep(c.path[1]) {
	case "nodeName", "priority", "preemptionPolicy", "serviceAccount", "hostname", "subdomain", "schedulingGates", "ephemeralContainers":
		return true
	case "serviceAccountName":
		return c.after == "default"
	case "affinity", "topologySpreadConstraints": // a DaemonSet adds its node, and the server resolves matchLabelKeys
		return c.before != nil && c.after != nil
	case "labels", "annotations":
		return name == limitRangerAnnotation || strings.HasPrefix(name, "topology.kubernetes.io/")
	}
	return strings.HasPrefix(volume, tokenVolumePrefix)
}

// markInReadyPod also drops the words of the value from the terms. Most logs have a word such as "true" or "all".
func (it item) markInReadyPod() item {
	hasDigit := func(term string) bool { return strings.ContainsFunc(term, unicode.IsDigit) }
	it.InReadyPod = true
	it.terms = slices.Concat(it.terms[:1], slice.Filter(it.terms[1:], hasDigit))
	return it
}

// isIn reports whether another Pod has the value that admission has set.
func (c change) isIn(pod map[string]any) bool {
	value := fields.Lookup(pod, c.path).V
	added := subtract(c.after, c.before)
	switch {
	case c.after == nil || value == nil:
		return false
	case added != nil && subtract(c.before, c.after) == nil: // a release may have changed the other items of the list
		return subtract(added, value) == nil
	}
	return len(slice.Reject(compareValues(c.path, value, c.after), isTokenName)) == 0
}

func isTokenName(c change) bool {
	name, _ := c.after.(string)
	return strings.HasPrefix(name, tokenVolumePrefix)
}

// normalizePod prepares a Pod or a template for the comparison of admission.
func normalizePod(pod map[string]any) map[string]any {
	normal, _ := normalize(withoutNodeTolerations(pod))
	return normal
}

// withoutNodeTolerations drops the tolerations for the conditions of nodes, which every Pod gets.
func withoutNodeTolerations(pod map[string]any) map[string]any {
	var kept []any
	for _, toleration := range fields.MapsAt(fields.MapAt(pod, "spec"), "tolerations") {
		if !strings.HasPrefix(fields.TextAt(toleration, "key"), "node.kubernetes.io/") {
			kept = append(kept, toleration)
		}
	}
	return fields.Set(pod, fields.Path([]string{"spec", "tolerations"}), kept)
}

// findLimitRange returns the author of a field such as spec.containers[app].resources.limits.memory, or "".
func (s *search) findLimitRange(ctx context.Context, pod *unstructured.Unstructured, path fieldpath.Path) string {
	const container, group, resource = 2, 4, 5
	if len(path) != resource+1 {
		return ""
	}
	// The annotation has parts such as "cpu, memory limit for container app".
	part := fmt.Sprintf(` %s(, [^ ;]+)* %s for (init )?container %s(;|$)`, regexp.QuoteMeta(nameStep(path[resource])),
		regexp.QuoteMeta(strings.TrimSuffix(nameStep(path[group]), "s")), regexp.QuoteMeta(nameStep(path[container])))
	if !regexp.MustCompile(part).MatchString(pod.GetAnnotations()[limitRangerAnnotation]) {
		return ""
	}
	defaults := map[string]string{"limits": "default", "requests": "defaultRequest"}[nameStep(path[group])]
	setsValue := func(limit map[string]any) bool {
		return object.Equal(object.Field(limit, defaults, nameStep(path[resource])), fields.Lookup(pod.Object, path).V)
	}
	ranges, _ := s.Pods.ListKind(ctx, schema.GroupKind{Kind: "LimitRange"}, pod.GetNamespace()) // the kind alone is still right
	for _, r := range ranges {
		if slices.ContainsFunc(fields.MapsAt(fields.MapAt(r.Object, "spec"), "limits"), setsValue) {
			return "LimitRange " + r.GetName()
		}
	}
	return "a LimitRange"
}

func (s *search) isAdmittedMemoryLimit(it item) bool {
	isLimit := strings.HasSuffix(it.Path, s.Masker.Scrub("["+s.trouble.Container+"].resources.limits.memory"))
	return isLimit && it.Type == facts.InAdmission && it.Action == facts.Added
}
