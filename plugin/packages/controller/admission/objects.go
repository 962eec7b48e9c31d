package admission

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// Names of the objects that make the API server call the webhook, or check requests itself.
const (
	WebhookName        = "tazuna-applications"
	PolicyHeritage     = "tazuna-heritage"
	PolicyInstanceName = "tazuna-instance-objects"
	PolicyDeletion     = "tazuna-instance-deletion"
	PolicyScale        = "tazuna-instance-scale"
)

// Endpoint is the address of the webhook: a URL or a Service.
type Endpoint struct {
	// URL is https://HOST:PORT without a path. If it is "", the Service is used.
	URL string
	// Namespace and Service name the Service. Its port is 443.
	Namespace, Service string
}

func (t Endpoint) clientConfig(bundle []byte) map[string]any {
	config := map[string]any{"caBundle": base64.StdEncoding.EncodeToString(bundle)}
	if t.URL != "" {
		config["url"] = strings.TrimSuffix(t.URL, "/") + Path
		return config
	}
	config["service"] = map[string]any{"namespace": t.Namespace, "name": t.Service, "path": Path, "port": int64(443)}
	return config
}

// Webhook returns the webhook configuration for Applications. It covers creations, and
// changes of the spec unless the Application is being deleted. So finalizers can be removed
// even if the webhook doesn't answer.
func Webhook(t Endpoint, bundle []byte) map[string]any {
	return map[string]any{
		"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingWebhookConfiguration",
		"metadata": map[string]any{"name": WebhookName, "labels": labels()},
		"webhooks": []any{map[string]any{
			"name": "applications.packages." + api.Group, "admissionReviewVersions": []any{"v1"},
			"clientConfig": t.clientConfig(bundle), "sideEffects": "None", "failurePolicy": "Fail",
			"timeoutSeconds": int64(Timeout.Seconds()) + 1, "matchPolicy": "Equivalent",
			"rules": []any{map[string]any{
				"apiGroups": []any{api.Group}, "apiVersions": []any{api.GroupVersion().Version}, "resources": []any{"applications"},
				"operations": []any{"CREATE", "UPDATE"}, "scope": "Namespaced",
			}},
			"matchConditions": []any{
				map[string]any{
					"name":       "spec-changes",
					"expression": "request.operation == 'CREATE' || object.spec != oldObject.spec",
				},
				map[string]any{"name": "lives-on", "expression": "!has(object.metadata.deletionTimestamp)"},
			},
		}},
	}
}

// WithoutWebhooks returns the configuration without webhooks. If it is installed in advance,
// the controller only needs permission to update it, not to create configurations.
func WithoutWebhooks() map[string]any {
	return map[string]any{
		"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingWebhookConfiguration",
		"metadata": map[string]any{"name": WebhookName, "labels": labels()},
	}
}

func labels() map[string]any {
	return map[string]any{
		"app.kubernetes.io/managed-by": "kubectl-tazuna",
		"app.kubernetes.io/part-of":    "tazuna-packages",
	}
}

// Policies returns policies that protect the objects of applications from changes by
// others, as on Deckhouse. They cover objects with the label heritage: deckhouse, and
// objects whose names begin with d8a-.
//
// These users may still change them: the controller's user, the operators, the controllers of
// the control plane, and kubelets. Objects in maintenance aren't protected. The subresource
// status, debug containers and "kubectl rollout restart" stay open.
func Policies(controller string, operators Operators) []map[string]any {
	trusted := append([]string{controller}, operators.users()...)
	heritage := newPolicy(PolicyHeritage, map[string]any{"matchLabels": map[string]any{api.LabelHeritage: "deckhouse"}}, trusted, nil,
		"this object belongs to an application: change the Application's settings, or set spec.maintenance to NoResourceReconciliation")
	operators.annotate(heritage[0])
	named := newPolicy(PolicyInstanceName, map[string]any{}, trusted, []any{
		newCondition("named-for-an-instance", "("+subject+").metadata.name.startsWith('d8a-')"),
		newCondition("not-by-an-application", notByApplication),
	}, "names that begin with d8a- belong to applications: change the Application's settings, or set its spec.maintenance to NoResourceReconciliation")
	return slices.Concat(heritage, named, scalePolicy(trusted), deletionPolicy(trusted))
}

// scalePolicy protects the subresource scale. A Scale has no labels, so the policy reads the
// maintenance mode from the Applications of the namespace.
func scalePolicy(trusted []string) []map[string]any {
	return withApplications(PolicyScale, map[string]any{"resourceRules": []any{map[string]any{
		"apiGroups": []any{"*"}, "apiVersions": []any{"*"}, "resources": []any{"*/scale"}, "operations": []any{"UPDATE"}, "scope": "Namespaced",
	}}}, []any{
		newCondition("not-trusted", notTrusted(trusted)),
		newCondition("not-by-an-application-or-keda", "!request.userInfo.username.matches('^system:serviceaccount:[^:]+:(d8a-|keda-operator$)')"),
	}, hasPrefixOfApplication)
}

// deletionPolicy protects objects only while their Application exists, so that users can delete what it leaves behind.
func deletionPolicy(trusted []string) []map[string]any {
	label := func(key string) string { return "oldObject.metadata.?labels[?'" + key + "']" }
	return withApplications(PolicyDeletion, matchResources(map[string]any{}, []any{"DELETE"}), []any{
		newCondition("not-trusted", notTrusted(trusted)),
		newCondition("not-in-maintenance", "!"+label(api.LabelMaintenance)+".hasValue()"),
		// Users delete Pods to restart them.
		newCondition("protected", label(api.LabelHeritage)+".orValue('') == 'deckhouse' || oldObject.metadata.name.startsWith('d8a-') && "+
			"request.resource.resource != 'pods' && "+notByApplication),
	}, fmt.Sprintf("(%[1]s.hasValue() ? %[1]s.value() == params.metadata.name : %s)",
		label(api.LabelInstance), hasPrefixOfApplication))
}

const (
	// An application creates objects at runtime with its own service account.
	notByApplication       = "!request.userInfo.username.matches('^system:serviceaccount:[^:]+:d8a-')"
	hasPrefixOfApplication = "(oldObject.metadata.name + '-').startsWith('d8a-' + params.metadata.name + '-')"
)

// withApplications returns a policy that refuses a request if its object belongs to an Application outside maintenance.
func withApplications(name string, constraints map[string]any, conditions []any, belongs string) []map[string]any {
	return withBinding(name, map[string]any{
		// With Fail, these requests would fail in the whole cluster while the kind Application is missing.
		"failurePolicy":    "Ignore",
		"paramKind":        map[string]any{"apiVersion": api.GroupVersion().String(), "kind": api.KindApplication},
		"matchConstraints": constraints, "matchConditions": conditions,
		"validations": []any{map[string]any{
			"expression": "!" + belongs + " || has(params.spec.maintenance) && params.spec.maintenance != ''",
			"messageExpression": "oldObject.metadata.name + ' belongs to the Application ' + params.metadata.name + " +
				"': change its settings, or set its spec.maintenance to NoResourceReconciliation' + (" + operatorAdvice + ")",
			"reason": "Forbidden",
		}},
	}, map[string]any{"paramRef": map[string]any{"selector": map[string]any{}, "parameterNotFoundAction": "Allow"}})
}

// withBinding returns a policy and the binding that enforces it.
func withBinding(name string, policy, binding map[string]any) []map[string]any {
	binding["policyName"] = name
	binding["validationActions"] = []any{"Deny"}
	of := func(kind string, spec map[string]any) map[string]any {
		return map[string]any{
			"apiVersion": "admissionregistration.k8s.io/v1", "kind": kind, "metadata": map[string]any{"name": name, "labels": labels()}, "spec": spec,
		}
	}
	return []map[string]any{of("ValidatingAdmissionPolicy", policy), of("ValidatingAdmissionPolicyBinding", binding)}
}

// subject is the CEL expression for the existing object, or for the new object of a
// creation.
const subject = "request.operation == 'CREATE' ? object : oldObject"

func newCondition(name, expression string) any {
	return map[string]any{"name": name, "expression": expression}
}

// newPolicy returns a ValidatingAdmissionPolicy and its binding. The policy refuses every
// request that matches all conditions, except a restart.
func newPolicy(
	name string, selector map[string]any, trusted []string, conditions []any, message string,
) []map[string]any {
	operations := []any{"UPDATE"}
	if len(conditions) > 0 {
		operations = append(operations, "CREATE")
	}
	conditions = append([]any{
		newCondition("not-trusted", notTrusted(trusted)),
		newCondition("not-in-maintenance", fmt.Sprintf("!has((%[1]s).metadata.labels) || !('%[2]s' in (%[1]s).metadata.labels)",
			subject, api.LabelMaintenance)),
		newCondition("no-initial-secret", fmt.Sprintf(
			"!(request.operation == 'UPDATE' && request.resource.resource == 'secrets' && has(oldObject.metadata.labels) && '%s' in oldObject.metadata.labels)", api.LabelInitialSecret)),
	}, conditions...)
	return withBinding(name, map[string]any{
		"failurePolicy":    "Fail",
		"matchConstraints": matchResources(selector, operations),
		"matchConditions":  conditions,
		"validations": []any{map[string]any{
			"expression": isRestart(),
			"messageExpression": fmt.Sprintf("request.resource.resource + ' ' + request.namespace + '/' + (%s).metadata.name + ': ' + %s + (%s)",
				subject, quote(message), operatorAdvice),
			"message": message, "reason": "Forbidden",
		}},
	}, map[string]any{})
}

// notTrusted returns a CEL expression that is false for the trusted users and for the
// components of the cluster.
func notTrusted(trusted []string) string {
	users := []string{"system:kube-controller-manager", "system:kube-scheduler", "system:apiserver"}
	quoted := make([]string, 0, len(users)+len(trusted))
	for _, u := range append(users, trusted...) {
		quoted = append(quoted, quote(u))
	}
	return "!(request.userInfo.username in [" + strings.Join(quoted, ", ") + "])" +
		" && !request.userInfo.username.startsWith('system:serviceaccount:kube-system:') && !('system:nodes' in request.userInfo.groups)"
}

// quote returns a CEL string literal.
func quote(text string) string {
	return "'" + strings.NewReplacer(`\`, `\\`, `'`, `\'`, "\n", `\n`).Replace(text) + "'"
}

func matchResources(selector map[string]any, operations []any) map[string]any {
	return map[string]any{
		"objectSelector": selector,
		"resourceRules": []any{map[string]any{
			"apiGroups": []any{"*"}, "apiVersions": []any{"*"}, "resources": []any{"*", "pods/resize"}, "operations": operations, "scope": "Namespaced",
		}},
		// Many components write events, leases and endpoints.
		"excludeResourceRules": []any{map[string]any{
			"apiGroups": []any{"", "events.k8s.io", "coordination.k8s.io", "discovery.k8s.io"}, "apiVersions": []any{"*"},
			"resources": []any{"events", "leases", "endpoints", "endpointslices"}, "operations": []any{"*"},
		}},
	}
}
