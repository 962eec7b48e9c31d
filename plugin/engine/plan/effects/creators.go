package effects

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// creators recognises the objects that hooks, Jobs, operators and StatefulSets create later.
type creators struct {
	*clusterView
	// all returns the hooks and the objects of the plan, as they will be.
	all   func() view.Bodies
	index func() creatorIndex
	// bindings are by their namespace, and then by each subject.
	bindings func() map[string]map[object.Ref][]binding
	// granted has the workloads that may create a kind in a namespace.
	granted cluster.Cache[object.Ref, []object.Ref]
	answers cluster.Cache[question, bool]
}

// question has the facts that the search of mayCreate depends on.
type question struct {
	wanted           object.Ref
	isMissing, isNew bool
}

func newCreators(cv *clusterView) *creators {
	c := &creators{clusterView: cv}
	c.all = sync.OnceValue(func() view.Bodies {
		all := view.Bodies{}
		for _, o := range cv.plan.Objects {
			if !o.IsRemovedFromFiles() {
				all[o.Ref] = o.Desired.Body
			}
		}
		for ref, body := range cv.hooks {
			all[ref] = body
		}
		return all
	})
	c.index = sync.OnceValue(func() creatorIndex { return newCreatorIndex(c.all(), cv.hooks) })
	c.bindings = sync.OnceValue(func() map[string]map[object.Ref][]binding { return indexBindings(c.all()) })
	return c
}

// mayCreate reports whether something in the run may still meet a need. holder is the object that
// lacks the key, or nil. isNew is set if the workload didn't have the need before.
func (c *creators) mayCreate(n need, holder map[string]any, isNew bool) bool {
	if c.isLeftToController(n, holder) {
		return true
	}
	q := question{n.ref, holder == nil, isNew}
	found, _ := c.answers.Get(q, func() (bool, error) { // it has no errors
		return c.hasCreator(q, func(object.Ref) bool { return true }), nil
	})
	return found
}

// isLeftToController reports whether a controller fills the holder of a key, or copies a missing object.
func (c *creators) isLeftToController(n need, holder map[string]any) bool {
	if holder != nil {
		return isFilledByController(holder, n)
	}
	return c.index().reflected[object.Ref{Kind: n.ref.Kind, Name: n.ref.Name}]
}

// hasCreator reports whether one of the objects that count may create the wanted one.
func (c *creators) hasCreator(q question, counts func(object.Ref) bool) bool {
	isCreator := func(ref object.Ref) bool { return counts(ref) && c.isCreator(ref, q) }
	return slices.ContainsFunc(c.index().findByName(q.wanted), isCreator) ||
		(q.isMissing && slices.ContainsFunc(c.listGranted(q.wanted), isCreator))
}

// isFilledByController is true for empty objects, and for objects whose annotations name the key.
func isFilledByController(holder map[string]any, n need) bool {
	return len(fields.MapAt(holder, "data"))+len(fields.MapAt(holder, "binaryData")) == 0 ||
		holder["type"] == "kubernetes.io/service-account-token" ||
		mentions(fields.MapAt(holder, "metadata", "annotations"), n.key)
}

// isDeclared reports whether the files ask a controller to create an object with exactly this name.
func (c *creators) isDeclared(wanted object.Ref) bool {
	return slices.ContainsFunc(c.index().findByName(wanted), func(ref object.Ref) bool {
		isActive := c.Creates(ref) || wanted.GroupKind() == kinds.Secret
		return isActive && declares(ref, c.all()[ref], wanted, false)
	})
}

// maySync reports whether the Secrets Store CSI driver may create a Secret when it mounts a volume of
// a workload. If the files have the class of the volume, declares decides.
func (c *creators) maySync(user *view.Change, wanted object.Ref) bool {
	return wanted.GroupKind() == kinds.Secret && slices.ContainsFunc(fields.MapsAt(kinds.PodSpec(user.Ref, user.After), "volumes"), func(volume map[string]any) bool {
		name := fields.TextAt(volume, "csi", "volumeAttributes", "secretProviderClass")
		return name != "" &&
			c.all()[object.Ref{
				Group:     "secrets-store.csi.x-k8s.io",
				Kind:      "SecretProviderClass",
				Namespace: wanted.Namespace,
				Name:      name,
			}] == nil
	})
}

func (c *creators) isCreator(ref object.Ref, q question) bool {
	// A new need isn't met by a program that doesn't change.
	isActive := c.FindChange(ref) != nil || c.hooks[ref] != nil || !q.isNew
	body := c.all()[ref]
	isNear := ref.Namespace == q.wanted.Namespace || ref.Namespace == ""
	return (isNear &&
		declares(ref, body, q.wanted, isActive && q.isMissing) && (q.isMissing || c.FindChange(ref) != nil)) ||
		(kinds.IsWorkload(ref) && isActive && q.isMissing && c.isProgramFor(ref, body, q.wanted))
}

// listGranted returns the workloads that may create objects of this kind in this namespace.
func (c *creators) listGranted(wanted object.Ref) []object.Ref {
	wanted.Name = ""
	found, _ := c.granted.Get(wanted, func() (workloads []object.Ref, _ error) { // it has no errors
		for _, namespace := range []string{"", wanted.Namespace} {
			for account := range c.bindings()[namespace] {
				if c.isGranted(account, "create", wanted) {
					workloads = append(workloads, c.index().byAccount[account]...)
				}
			}
		}
		return workloads, nil
	})
	return found
}

// declares reports whether an object asks a controller to create another one. With byName, it is
// enough that a custom resource shares a part of its name.
func declares(ref object.Ref, body map[string]any, wanted object.Ref, byName bool) bool {
	spec := fields.MapAt(body, "spec")
	annotations := fields.MapAt(body, "metadata", "annotations")
	isSecret := wanted.GroupKind() == kinds.Secret
	switch ref.GroupKind().String() {
	case "StatefulSet.apps":
		return wanted.GroupKind() == kinds.PersistentVolumeClaim && slices.ContainsFunc(listStorage(ref, body), func(s storage) bool {
			return s.template != nil && slices.Contains(s.claims, wanted.Name)
		})
	case "Service":
		return isSecret && (annotations["service.beta.openshift.io/serving-cert-secret-name"] == wanted.Name ||
			annotations["service.alpha.openshift.io/serving-cert-secret-name"] == wanted.Name)
	case "Ingress.networking.k8s.io", "Gateway.gateway.networking.k8s.io", "ListenerSet.gateway.networking.k8s.io":
		hasIssuer := annotations["cert-manager.io/issuer"] != nil ||
			annotations["cert-manager.io/cluster-issuer"] != nil ||
			annotations["kubernetes.io/tls-acme"] != nil
		return isSecret && hasIssuer && mentions(spec, wanted.Name)
	case "Certificate.cert-manager.io":
		return isSecret && spec["secretName"] == wanted.Name
	case "ExternalSecret.external-secrets.io":
		target := fields.TextAt(spec, "target", "name")
		return isSecret && (target == wanted.Name || (target == "" && ref.Name == wanted.Name))
	case "SealedSecret.bitnami.com":
		return isSecret && ref.Name == wanted.Name
	}
	// Operators name their objects after the resource: db-app, or owner.db.credentials.
	return mayHaveOperator(ref) && (ref.Name == wanted.Name || mentions(spec, wanted.Name) ||
		(byName && strings.Contains(withDashes("-"+wanted.Name+"-"), withDashes("-"+ref.Name+"-"))))
}

// mayHaveOperator reports whether an object is a custom resource that may lead to other objects. The
// listed kinds are often named after a workload, and only configure something.
func mayHaveOperator(ref object.Ref) bool {
	return !kinds.IsBuiltIn(ref.Group) && !links.IsSource(ref.GroupKind()) && !slices.Contains([]string{
		"PrometheusRule", "Probe", "Route", "IngressRoute", "Middleware",
		"VirtualService", "DestinationRule", "AuthorizationPolicy", "PeerAuthentication", "CiliumNetworkPolicy",
		"GatewayClass", "ReferenceGrant", "Issuer", "ClusterIssuer", "SecretStore", "ClusterSecretStore",
	}, ref.Kind)
}

// isProgramFor reports whether a workload may create an object. Either the files grant that to its
// ServiceAccount, or it is a Job whose command names the object.
func (c *creators) isProgramFor(ref object.Ref, body map[string]any, wanted object.Ref) bool {
	pod := kinds.PodSpec(ref, body)
	isNamed := mentions(kinds.ListArguments(pod), wanted.Name)
	isUser := slices.ContainsFunc(listNeeds(ref, body), func(n need) bool { return n.ref == wanted })
	if isNamed && !isUser && (ref.Group == "batch" || c.hooks[ref] != nil) {
		return true
	}
	if isUser && len(fields.MapsAt(pod, "initContainers")) == 0 {
		return false // it can't start without the object
	}
	return c.isGranted(readAccount(ref, pod), "create", wanted)
}

func readAccount(user object.Ref, pod map[string]any) object.Ref {
	return newRef(kinds.ServiceAccount, user.Namespace, cmp.Or(fields.TextAt(pod, "serviceAccountName"), "default"))
}

// isGranted reports whether the files allow a ServiceAccount a verb on a core kind in a namespace.
func (c *creators) isGranted(account object.Ref, verb string, target object.Ref) bool {
	return slices.ContainsFunc(slices.Concat(c.bindings()[""][account], c.bindings()[target.Namespace][account]), func(b binding) bool {
		return isEditor(b.role) || allowsAny(readRules(c.all()[b.role]), []string{verb}, target)
	})
}

func isEditor(role object.Ref) bool {
	return slices.Contains([]string{"cluster-admin", "admin", "edit"}, role.Name)
}
