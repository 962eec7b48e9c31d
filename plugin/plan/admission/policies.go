package admission

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// mayMutate reports whether an object is an existing mutating webhook or policy for a resource.
func mayMutate(o *plan.Object, resource string) bool {
	if o.Ref.Group != kinds.ValidatingAdmissionPolicy.Group || !strings.HasPrefix(o.Ref.Kind, "Mutating") {
		return false
	}
	rules := fields.MapsAt(fields.MapAt(o.Live, "spec", "matchConstraints"), "resourceRules")
	for _, webhook := range fields.MapsAt(o.Live, "webhooks") {
		rules = append(rules, fields.MapsAt(webhook, "rules")...)
	}
	return slices.ContainsFunc(rules, func(rule map[string]any) bool {
		resources, _ := rule["resources"].([]any)
		return slices.ContainsFunc(resources, func(name any) bool {
			return name == resource || name == "*" || name == "*/*"
		})
	})
}

// findWebhookParts returns the configuration, the Service and the workloads of each existing webhook with one of the names.
func findWebhookParts(objects []*plan.Object, names sets.Set[string]) sets.Set[object.Ref] {
	parts := sets.New[object.Ref]()
	for _, o := range objects {
		for _, webhook := range fields.MapsAt(o.ReadCurrent(), "webhooks") {
			if !names.Has(fields.TextAt(webhook, "name")) {
				continue
			}
			service := object.Ref{
				Kind:      kinds.Service.Kind,
				Namespace: fields.TextAt(webhook, "clientConfig", "service", "namespace"),
				Name:      fields.TextAt(webhook, "clientConfig", "service", "name"),
			}
			parts.Insert(o.Ref, service)
			parts.Insert(findBackends(objects, service)...)
		}
	}
	return parts
}

// findBackends returns the workloads that a Service of the plan selects.
func findBackends(objects []*plan.Object, service object.Ref) (backends []object.Ref) {
	i := slices.IndexFunc(objects, func(o *plan.Object) bool { return o.Ref == service })
	if i < 0 {
		return nil
	}
	selector := links.FindSelector(service, objects[i].Desired.Body)
	if selector == nil {
		return nil
	}
	for _, o := range objects {
		isCandidate := kinds.IsWorkload(o.Ref) && o.Ref.Namespace == service.Namespace
		if isCandidate && selector.Matches(kinds.ReadPodLabels(o.Ref, o.Desired.Body)) {
			backends = append(backends, o.Ref)
		}
	}
	return backends
}

var policyPattern = regexp.MustCompile(`ValidatingAdmissionPolicy '([^']+)' with binding '([^']+)'`)

// findParameter returns the parameter of the policy that a refusal names. It is zero if the policy can't be read,
// so the refusal stands.
func findParameter(ctx context.Context, text string, read Reader) object.Ref {
	names := policyPattern.FindStringSubmatch(text)
	if names == nil {
		return object.Ref{}
	}
	kind := kinds.ValidatingAdmissionPolicy
	policy, err := read(ctx, object.Ref{Group: kind.Group, Kind: kind.Kind, Name: names[1]})
	if err != nil {
		return object.Ref{}
	}
	parameter := object.RefOf(fields.MapAt(policy, "spec", "paramKind"))
	if parameter.Kind == "" {
		return object.Ref{}
	}
	binding, err := read(ctx, object.Ref{Group: kind.Group, Kind: kind.Kind + "Binding", Name: names[2]})
	if err != nil {
		return object.Ref{}
	}
	parameter.Name = fields.TextAt(binding, "spec", "paramRef", "name")
	return parameter
}
