package admission

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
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

var webhookPattern = regexp.MustCompile(`webhook "([^"]+)"`)

// findWebhookParts returns the configuration and the Service of the webhook that a refusal names, and its workloads in the
// plan with their settings. With an error, some parts are missing.
func findWebhookParts(ctx context.Context, text string, objects []*plan.Object, live Reader) (sets.Set[object.Ref], error) {
	parts := sets.New[object.Ref]()
	name := webhookPattern.FindStringSubmatch(text)
	if name == nil {
		return parts, nil
	}
	configurations, listErr := listConfigurations(ctx, objects, live)
	for ref, configuration := range configurations {
		for _, webhook := range fields.MapsAt(configuration, "webhooks") {
			if fields.TextAt(webhook, "name") != name[1] {
				continue
			}
			service := object.Ref{
				Kind:      kinds.Service.Kind,
				Namespace: fields.TextAt(webhook, "clientConfig", "service", "namespace"),
				Name:      fields.TextAt(webhook, "clientConfig", "service", "name"),
			}
			parts.Insert(ref, service)
			backends, err := findBackends(ctx, service, objects, live)
			if err != nil {
				return parts, err
			}
			for _, o := range backends {
				parts.Insert(o.Ref)
				parts.Insert(links.ListTargets(o.Ref, o.Desired.Body, links.Link.IsContent)...)
			}
		}
	}
	if len(parts) == 0 {
		return parts, listErr
	}
	return parts, nil
}

// listConfigurations returns the existing webhook configurations. Some servers register theirs, so no file has them.
// With an error, some may be missing.
func listConfigurations(ctx context.Context, objects []*plan.Object, live Reader) (all map[object.Ref]map[string]any, listErr error) {
	all = map[object.Ref]map[string]any{}
	for _, o := range objects {
		if kinds.IsWebhookConfiguration(o.Ref) {
			all[o.Ref] = o.ReadCurrent()
		}
	}
	for _, kind := range kinds.ListWebhookConfigurations() {
		found, err := live.ListKind(ctx, kind, "")
		if err != nil {
			listErr = err
		}
		for _, u := range found {
			all[object.RefOf(u.Object)] = u.Object
		}
	}
	return all, listErr
}

// findBackends returns the workloads of the plan that a Service selects.
func findBackends(ctx context.Context, service object.Ref, objects []*plan.Object, live Reader) ([]*plan.Object, error) {
	candidates := slice.Filter(objects, func(o *plan.Object) bool {
		return kinds.IsWorkload(o.Ref) && o.Ref.Namespace == service.Namespace
	})
	if len(candidates) == 0 {
		return nil, nil
	}
	body, err := findService(ctx, service, objects, live)
	if err != nil {
		return nil, err
	}
	selector := links.FindSelector(service, body)
	return slice.Filter(candidates, func(o *plan.Object) bool {
		return selector != nil && selector.Matches(kinds.ReadPodLabels(o.Ref, o.Desired.Body))
	}), nil
}

func findService(ctx context.Context, ref object.Ref, objects []*plan.Object, live Reader) (map[string]any, error) {
	for _, o := range objects {
		if o.Ref == ref {
			return o.Desired.Body, nil
		}
	}
	return live.Get(ctx, ref)
}

var policyPattern = regexp.MustCompile(`ValidatingAdmissionPolicy '([^']+)' with binding '([^']+)'`)

// findParameter returns the parameter of the policy that a refusal names. It is zero if the policy can't be read,
// so the refusal stands.
func findParameter(ctx context.Context, text string, live Reader) object.Ref {
	names := policyPattern.FindStringSubmatch(text)
	if names == nil {
		return object.Ref{}
	}
	kind := kinds.ValidatingAdmissionPolicy
	policy, err := live.Get(ctx, object.Ref{Group: kind.Group, Kind: kind.Kind, Name: names[1]})
	if err != nil {
		return object.Ref{}
	}
	parameter := object.RefOf(fields.MapAt(policy, "spec", "paramKind"))
	if parameter.Kind == "" {
		return object.Ref{}
	}
	binding, err := live.Get(ctx, object.Ref{Group: kind.Group, Kind: kind.Kind + "Binding", Name: names[2]})
	if err != nil {
		return object.Ref{}
	}
	parameter.Name = fields.TextAt(binding, "spec", "paramRef", "name")
	return parameter
}
