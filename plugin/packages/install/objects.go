package install

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/admission"
)

const account = name

// User returns the name of the controller's user in the API server.
func (o Options) User() string { return "system:serviceaccount:" + o.Namespace + ":" + account }

// Object is an object to install.
type Object struct {
	Body map[string]any
	// Why is the purpose of the object. It may be empty or have several lines.
	Why string
	// Rules has the purpose of each rule of a role.
	Rules []string
	// Definition means that the object belongs to DefinitionsManifest.
	Definition bool
}

// Objects returns all objects to install, in the order in which they are applied.
func Objects(o Options) ([]Object, error) {
	definitions, err := api.CRDs()
	if err != nil {
		return nil, err
	}
	var out []Object
	names := make([]string, 0, len(definitions))
	for _, d := range definitions {
		out = append(out, Object{Body: d.Object, Definition: true})
		names = append(names, d.GetName())
	}
	if o.CreateNamespace {
		out = append(out, namespace(o))
	}
	out = append(out, Object{Body: map[string]any{
		"apiVersion": "v1", "kind": "ServiceAccount", "metadata": metadata(o.Namespace, account),
	}})
	out = append(out, roles(o, names)...)
	if o.Protect {
		for _, body := range admission.Policies(o.User(), o.Operators) {
			out = append(out, Object{Body: body, Why: protectReason(body)})
		}
	}
	if o.Webhook {
		out = append(out, Object{
			Body: admission.WithoutWebhooks(),
			Why:  "The controller adds the webhooks and their CA bundle when it starts. Until\nthen no webhook is called.",
		})
	}
	out = append(out, service(o), deployment(o))
	if o.Replicas > 1 {
		out = append(out, disruptionBudget(o))
	}
	return append(out, monitoring(o)...), nil
}

// namespace returns the controller's namespace. It enforces the restricted Pod security
// standard, because the controller needs no more.
func namespace(o Options) Object {
	meta := metadata("", o.Namespace)
	of := labels()
	of["pod-security.kubernetes.io/enforce"] = "restricted"
	meta["labels"] = of
	return Object{Body: map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": meta}}
}

func protectReason(body map[string]any) string {
	if body["kind"] != "ValidatingAdmissionPolicy" {
		return ""
	}
	return "Only the controller, trusted operators and Kubernetes itself change objects of\napplications, unless they are in maintenance. Users may restart workloads."
}

func metadata(namespace, name string) map[string]any {
	meta := map[string]any{"name": name, "labels": labels()}
	if namespace != "" {
		meta["namespace"] = namespace
	}
	return meta
}

func labels() map[string]any {
	return map[string]any{
		"app.kubernetes.io/name": name, "app.kubernetes.io/component": "controller", "app.kubernetes.io/part-of": "kubectl-tazuna",
	}
}
