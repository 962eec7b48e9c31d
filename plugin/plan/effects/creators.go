package effects

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/component-helpers/auth/rbac/validation"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/workload"
)

// creators recognises the objects that hooks, Jobs, operators and StatefulSets create later.
type creators struct {
	*world
	// all returns the hooks and the objects of the plan, as they will be.
	all      func() bodies
	bindings func() []binding
}

func newCreators(w *world) *creators {
	c := &creators{world: w}
	c.all = sync.OnceValue(func() bodies {
		all := bodies{}
		for _, o := range w.plan.Objects {
			if !o.Leaves() {
				all[o.Ref] = o.Desired.Body
			}
		}
		for ref, body := range w.hooks {
			all[ref] = body
		}
		return all
	})
	c.bindings = sync.OnceValue(func() (list []binding) {
		for ref, body := range c.all() {
			if isBinding(ref) {
				list = append(list, readBinding(ref, body))
			}
		}
		return list
	})
	return c
}

// mayCreate reports whether something in the run may still meet a need. holder is the object that
// lacks the key, or nil. isNew is set if the workload didn't have the need before.
func (c *creators) mayCreate(n need, holder map[string]any, isNew bool) bool {
	// Controllers fill empty objects, and objects whose annotations name the key.
	if holder != nil && (len(readData(holder)) == 0 || holder["type"] == "kubernetes.io/service-account-token" ||
		mentions(fields.MapAt(holder, "metadata", "annotations"), n.key)) {
		return true
	}
	for ref, body := range c.all() {
		// A new need isn't met by a program that doesn't change.
		isActive := c.changed[ref] != nil || c.hooks[ref] != nil || !isNew
		isNear := ref.Namespace == n.ref.Namespace || ref.Namespace == ""
		if isNear && declares(ref, body, n.ref, isActive && holder == nil) && (holder == nil || c.changed[ref] != nil) ||
			workload.Is(ref) && isActive && holder == nil && c.isProgramFor(ref, body, n.ref) {
			return true
		}
	}
	return false
}

// declares reports whether an object asks a controller to create another one. With byName, it is
// enough that a custom resource shares a part of its name.
func declares(ref object.Ref, body map[string]any, wanted object.Ref, byName bool) bool {
	spec, annotations := fields.MapAt(body, "spec"), fields.MapAt(body, "metadata", "annotations")
	isSecret := wanted.GroupKind() == secretKind
	switch ref.GroupKind().String() {
	case "StatefulSet.apps":
		return wanted.GroupKind() == claimKind && slices.ContainsFunc(listStorage(ref, body), func(s storage) bool {
			return s.template != nil && slices.Contains(s.claims, wanted.Name)
		})
	case "Service":
		return isSecret && (annotations["service.beta.openshift.io/serving-cert-secret-name"] == wanted.Name ||
			annotations["service.alpha.openshift.io/serving-cert-secret-name"] == wanted.Name)
	case "Ingress.networking.k8s.io", "Gateway.gateway.networking.k8s.io":
		hasIssuer := annotations["cert-manager.io/issuer"] != nil || annotations["cert-manager.io/cluster-issuer"] != nil || annotations["kubernetes.io/tls-acme"] != nil
		return isSecret && hasIssuer && mentions(spec, wanted.Name)
	case "Certificate.cert-manager.io":
		return isSecret && spec["secretName"] == wanted.Name
	case "ExternalSecret.external-secrets.io":
		target := fields.TextAt(spec, "target", "name")
		return isSecret && (target == wanted.Name || target == "" && ref.Name == wanted.Name)
	case "SealedSecret.bitnami.com":
		return isSecret && ref.Name == wanted.Name
	}
	// Operators name their objects after the resource: db-app, or owner.db.credentials.
	separate := strings.NewReplacer(".", "-")
	return mayHaveOperator(ref) && (ref.Name == wanted.Name || mentions(spec, wanted.Name) ||
		byName && strings.Contains(separate.Replace("-"+wanted.Name+"-"), separate.Replace("-"+ref.Name+"-")))
}

// mayHaveOperator reports whether an object is a custom resource that may lead to other objects. The
// listed kinds are often named after a workload, and only configure something.
func mayHaveOperator(ref object.Ref) bool {
	return !object.IsBuiltIn(ref.Group) && !slices.Contains([]string{
		"ServiceMonitor", "PodMonitor", "PrometheusRule", "Probe", "HTTPRoute", "GRPCRoute", "Route", "IngressRoute", "Middleware",
		"VirtualService", "DestinationRule", "AuthorizationPolicy", "PeerAuthentication", "CiliumNetworkPolicy",
		"ScaledObject", "VerticalPodAutoscaler", "Issuer", "ClusterIssuer", "SecretStore", "ClusterSecretStore",
	}, ref.Kind)
}

// isProgramFor reports whether a workload may create an object. Either the files grant that to its
// ServiceAccount, or it is a Job whose command names the object.
func (c *creators) isProgramFor(ref object.Ref, body map[string]any, wanted object.Ref) bool {
	pod := workload.PodSpec(ref, body)
	isNamed := slices.ContainsFunc(workload.Containers(pod), func(container map[string]any) bool {
		words := []any{container["command"], container["args"]}
		for _, variable := range fields.MapsAt(container, "env") {
			words = append(words, variable["value"])
		}
		return mentions(words, wanted.Name)
	})
	isUser := slices.ContainsFunc(listNeeds(ref, body), func(n need) bool { return n.ref == wanted })
	if isNamed && !isUser && (ref.Group == "batch" || c.hooks[ref] != nil) {
		return true
	}
	if isUser && len(fields.MapsAt(pod, "initContainers")) == 0 {
		return false // it can't start without the object
	}
	return c.isGranted(ref, pod, "create", wanted)
}

// isGranted reports whether the files allow the Pods of a workload a verb on a core kind in a namespace.
func (c *creators) isGranted(user object.Ref, pod map[string]any, verb string, target object.Ref) bool {
	account := newRef(accountKind, user.Namespace, cmp.Or(fields.TextAt(pod, "serviceAccountName"), "default"))
	wanted := []rbacv1.PolicyRule{{APIGroups: []string{""}, Resources: []string{strings.ToLower(target.Kind) + "s"}, Verbs: []string{verb}}}
	for _, b := range c.bindings() {
		if !slices.Contains(b.subjects, account) || b.ref.Namespace != "" && b.ref.Namespace != target.Namespace {
			continue
		}
		if isCovered, _ := validation.Covers(readRules(c.all()[b.role]), wanted); isCovered || slices.Contains([]string{"cluster-admin", "admin", "edit"}, b.role.Name) {
			return true
		}
	}
	return false
}

// mentions reports whether a text in a value has this word.
func mentions(value any, word string) bool {
	switch v := value.(type) {
	case string:
		return strings.Contains(v, word) && slices.Contains(strings.FieldsFunc(v, func(r rune) bool { return strings.ContainsRune("=/,;\"' \t\n", r) }), word)
	case []any:
		return slices.ContainsFunc(v, func(item any) bool { return mentions(item, word) })
	case map[string]any:
		for _, inner := range v {
			if mentions(inner, word) {
				return true
			}
		}
	}
	return false
}
