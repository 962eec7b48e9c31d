package report

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

const (
	definitionKind  = "CustomResourceDefinition"
	maxCommandWords = 8
)

// Fact is a main property of an object. It has either values, such as its images, or a count. Label
// may be empty for values, and is the counted noun otherwise.
type Fact struct {
	Label  string
	Values []any
	Count  int
	// IsImage is set if the values are the images of a workload.
	IsImage bool
}

// MainFacts returns the properties that describe a new object best.
func (o Object) MainFacts() []Fact {
	var facts []Fact
	add := func(label string, values ...any) {
		values = slices.DeleteFunc(values, func(v any) bool { return v == nil })
		if len(values) > 0 {
			facts = append(facts, Fact{Label: label, Values: values})
		}
	}
	count := func(noun string, n int) {
		if n > 0 {
			facts = append(facts, Fact{Label: noun, Count: n})
		}
	}
	body := o.After
	spec := asMap(o.After["spec"])
	if images := o.listImages(); len(images) > 0 {
		facts = append(facts, Fact{Values: images, IsImage: true})
	}
	add("replicas", spec["replicas"])
	add("schedule", spec["schedule"])
	add("runs", o.findJobCommand())
	add("", spec["type"])
	add("port", collectField(spec["ports"], "port")...)
	add("", collectField(spec["rules"], "host")...)
	add("", collectField(spec["versions"], "name")...)
	add("", object.Field(spec, "resources", "requests", "storage"))
	if o.Kind == "NetworkPolicy" {
		selector, isMap := spec["podSelector"].(map[string]any)
		if isMap && len(selector) == 0 {
			add("restricts", "all Pods")
		} else {
			add("restricts Pods", spec["podSelector"])
		}
		count("ingress rule", len(asList(spec["ingress"])))
		count("egress rule", len(asList(spec["egress"])))
	}
	add("grants", object.Field(body, "roleRef", "name"))
	add("to", nameSubjects(body["subjects"])...)
	count("key", len(asMap(body["data"]))+len(asMap(body["stringData"]))+len(asMap(body["binaryData"])))
	if o.ListPermissions() == nil {
		count("rule", len(asList(body["rules"])))
	}
	count("webhook", len(asList(body["webhooks"])))
	return facts
}

// nameSubjects returns the kind and name of each subject of a binding.
func nameSubjects(subjects any) []any {
	var out []any
	for _, subject := range asList(subjects) {
		name := strings.TrimPrefix(itemName(subject, "namespace")+"/", "/") + itemName(subject, "name")
		text := strings.TrimSpace(itemName(subject, "kind") + " " + name)
		if text != "" {
			out = append(out, text)
		}
	}
	return out
}

// collectField returns one field of every item of a list.
func collectField(list any, key string) []any {
	var out []any
	for _, item := range asList(list) {
		out = append(out, asMap(item)[key])
	}
	return out
}

// listImages returns the images of the containers, and then those of the init containers.
func (o Object) listImages() []any {
	spec := findPodSpec(o.After)
	images := append(collectField(spec["containers"], "image"), collectField(spec["initContainers"], "image")...)
	return slices.DeleteFunc(images, func(image any) bool { return image == nil })
}

// findJobCommand returns the start of the command line of a Job or a CronJob, or nil. Jobs often share their image.
func (o Object) findJobCommand() any {
	containers := fields.MapsAt(findPodSpec(o.After), "containers")
	if (o.Kind != kinds.Job.Kind && o.Kind != kinds.CronJob.Kind) || len(containers) == 0 {
		return nil
	}
	words := strings.Fields(fmt.Sprintln(slices.Concat(asList(containers[0]["command"]), asList(containers[0]["args"]))...))
	switch {
	case len(words) == 0:
		return nil
	case len(words) > maxCommandWords:
		words = append(words[:maxCommandWords], "…")
	}
	return strings.Join(words, " ")
}

// CountContainers returns the number of containers of all types. If the two versions differ, it returns the higher one.
func (o Object) CountContainers() int {
	return max(len(kinds.Containers(findPodSpec(o.Before))), len(kinds.Containers(findPodSpec(o.After))))
}

// findPodSpec returns the spec of an object's Pod template, or else its own.
func findPodSpec(body map[string]any) map[string]any {
	spec := asMap(body["spec"])
	for _, template := range []string{"jobTemplate", "template"} {
		inner := object.Field(spec, template, "spec")
		if inner != nil {
			spec = asMap(inner)
		}
	}
	return spec
}

// Loss is what a replacement deletes besides the object.
type Loss int

// The losses of a replacement.
const (
	NoLoss Loss = iota
	LossOfContents
	LossOfData
	LossOfPods
)

// LossByReplacement returns what replacing the object deletes with it.
func (o Object) LossByReplacement() Loss {
	switch {
	case o.Kind == kinds.Namespace.Kind || o.Kind == definitionKind:
		return LossOfContents
	case o.Kind == kinds.PersistentVolumeClaim.Kind:
		return LossOfData
	case o.Kind != kinds.Pod.Kind && !o.orphans && findPodSpec(o.After)["containers"] != nil:
		return LossOfPods
	}
	return NoLoss
}

// NeedsRecreateAnnotation reports whether only an annotation can allow replacing the object.
func (o Object) NeedsRecreateAnnotation() bool {
	return plan.HoldsData(schema.FromAPIVersionAndKind(o.APIVersion, o.Kind).GroupKind())
}

// RunsOnce reports whether the object is a Job or a bare Pod.
func (o Object) RunsOnce() bool {
	return plan.RunsOnce(schema.FromAPIVersionAndKind(o.APIVersion, o.Kind).GroupKind())
}

// CountVerdict returns the number of differences with a verdict.
func (o Object) CountVerdict(v plan.FieldVerdict) int {
	n := 0
	for _, d := range o.Differences {
		if d.Verdict == v {
			n++
		}
	}
	return n
}
