package printers

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// mainFacts describes a new object in a few words.
func mainFacts(r report.Object) string {
	var facts []string
	add := func(label string, values ...any) {
		var texts []string
		for _, v := range values {
			if v != nil && !slices.Contains(texts, flow(v)) {
				texts = append(texts, flow(v))
			}
		}
		if texts != nil {
			facts = append(facts, label+strings.Join(texts, ", "))
		}
	}
	number := func(n int, noun string) {
		if n > 0 {
			facts = append(facts, wording.Count(n, noun))
		}
	}
	body, spec := r.After, r.After["spec"]
	add("", eachOf(dig(podSpec(body), "containers"), "image")...)
	add("replicas ", dig(spec, "replicas"))
	add("schedule ", dig(spec, "schedule"))
	add("", dig(spec, "type"))
	add("port ", eachOf(dig(spec, "ports"), "port")...)
	add("", eachOf(dig(spec, "rules"), "host")...)
	add("", eachOf(dig(spec, "versions"), "name")...)
	add("", dig(spec, "resources", "requests", "storage"))
	if r.Kind == "NetworkPolicy" {
		add("restricts Pods ", dig(spec, "podSelector"))
		number(len(asList(dig(spec, "ingress"))), "ingress rule")
		number(len(asList(dig(spec, "egress"))), "egress rule")
	}
	add("grants ", dig(body, "roleRef", "name"))
	number(len(asMap(body["data"]))+len(asMap(body["stringData"]))+len(asMap(body["binaryData"])), "key")
	number(len(asList(body["rules"])), "rule")
	number(len(asList(body["webhooks"])), "webhook")
	return limited(digest.ReplaceAllString(strings.Join(facts, ", "), "@…"))
}

// digest would take the room of the name and the tag of an image.
var digest = regexp.MustCompile(`@sha256:[0-9a-f]{64}`)

// eachOf returns one field of every item of a list.
func eachOf(list any, key string) []any {
	var out []any
	for _, item := range asList(list) {
		out = append(out, dig(item, key))
	}
	return out
}

// podSpec returns the spec of an object's Pods, or its own spec.
func podSpec(body map[string]any) any {
	spec := body["spec"]
	for _, template := range []string{"jobTemplate", "template"} {
		if inner := dig(spec, template, "spec"); inner != nil {
			spec = inner
		}
	}
	return spec
}

// deletedFirst says what a replacement deletes.
func deletedFirst(r report.Object) string {
	switch {
	case r.Kind == "Namespace" || r.Kind == definitionKind:
		return "the object and everything in it are deleted first"
	case r.Kind == "PersistentVolumeClaim":
		return "the object is deleted first, and its data may be lost"
	case r.Kind != "Pod" && dig(podSpec(r.After), "containers") != nil:
		return "the object and its Pods are deleted first"
	}
	return "the object is deleted first"
}

// restartsPods reports whether a change starts a rollout.
func (c fieldChange) restartsPods(r report.Object) bool {
	spec := r.After["spec"]
	return r.APIVersion == "apps/v1" && r.Kind != "ReplicaSet" && strings.HasPrefix(c.path.String(), "spec.template.") &&
		c.why.Verdict != plan.VerdictRelease && dig(spec, "paused") != true && dig(spec, "updateStrategy", "type") != "OnDelete"
}

// noiseHints returns a hint if a chart changes the value of a Secret.
func noiseHints(r *report.Plan) []string {
	changed := func(d plan.Difference) bool {
		return d.Verdict == plan.VerdictChange && mask.IsMark(d.Live) && mask.IsMark(d.Desired)
	}
	for _, o := range r.Objects {
		if o.Kind == "Secret" && strings.Contains(o.Origin, "templates/") && slices.ContainsFunc(o.Differences, changed) {
			return []string{"hint: a chart changes Secret " + cleanCell(o.Name) +
				". If you didn't change it, the chart may generate random values on every run: set them in the chart's values"}
		}
	}
	return nil
}
