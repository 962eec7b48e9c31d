package builder

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// scopes looks for the scope of a kind in the CRDs of the input first, then in the
// Scoper. It asks the Scoper once for each kind and version.
type scopes struct {
	local map[schema.GroupKind]bool
	asked map[schema.GroupVersionKind]scope
	other Scoper
}

type scope struct {
	namespaced, known bool
	err               error
}

func newScopes(results []Result, s Scoper) scopes {
	all := scopes{local: map[schema.GroupKind]bool{}, asked: map[schema.GroupVersionKind]scope{}, other: s}
	for _, r := range results {
		for _, o := range r.Objects {
			d := kinds.ReadDefinition(o.Body)
			if kinds.IsDefinition(o.Ref()) && d.Kind != "" && d.Scope != "" {
				all.local[d.GroupKind] = d.IsNamespaced()
			}
		}
	}
	return all
}

func (s scopes) namespaced(gvk schema.GroupVersionKind) (namespaced, known bool, err error) {
	if namespaced, known := s.local[gvk.GroupKind()]; known {
		return namespaced, true, nil
	}
	if s.other == nil {
		return false, false, nil
	}
	answer, asked := s.asked[gvk]
	if !asked {
		answer.namespaced, answer.known, answer.err = s.other.Namespaced(gvk.GroupKind(), gvk.Version)
		s.asked[gvk] = answer
	}
	return answer.namespaced, answer.known, answer.err
}

// Builtin is a Scoper for the kinds that are built into Kubernetes. Builds without a
// cluster use it. It doesn't know kinds of CRDs and aggregated APIs.
type Builtin struct{}

// Namespaced returns the scope of a built-in kind and ignores the version.
func (Builtin) Namespaced(gk schema.GroupKind, _ string) (namespaced, known bool, err error) {
	clusterScoped, known := builtinGroups()[gk.Group]
	all := slices.Equal(clusterScoped, []string{"*"})
	return known && !all && !slices.Contains(clusterScoped, gk.Kind), known, nil
}

// builtinGroups lists the built-in API groups with their cluster-scoped kinds. "*"
// means all kinds.
func builtinGroups() map[string][]string {
	return map[string][]string{
		"":                             {"ComponentStatus", "Namespace", "Node", "PersistentVolume"},
		"admissionregistration.k8s.io": {"*"},
		"apiextensions.k8s.io":         {"*"},
		"apiregistration.k8s.io":       {"*"},
		"apps":                         {},
		"authentication.k8s.io":        {"*"},
		"authorization.k8s.io":         {"SelfSubjectAccessReview", "SelfSubjectRulesReview", "SubjectAccessReview"},
		"autoscaling":                  {},
		"batch":                        {},
		"certificates.k8s.io":          {"CertificateSigningRequest", "ClusterTrustBundle"},
		"coordination.k8s.io":          {},
		"discovery.k8s.io":             {},
		"events.k8s.io":                {},
		"extensions":                   {},
		"flowcontrol.apiserver.k8s.io": {"*"},
		"internal.apiserver.k8s.io":    {"*"},
		"networking.k8s.io":            {"IPAddress", "IngressClass", "ServiceCIDR"},
		"node.k8s.io":                  {"*"},
		"policy":                       {"PodSecurityPolicy"},
		"rbac.authorization.k8s.io":    {"ClusterRole", "ClusterRoleBinding"},
		"resource.k8s.io":              {"DeviceClass", "DeviceTaintRule", "ResourcePoolStatusRequest", "ResourceSlice"},
		"scheduling.k8s.io":            {"PriorityClass"},
		"storage.k8s.io":               {"CSIDriver", "CSINode", "StorageClass", "VolumeAttachment", "VolumeAttributesClass"},
		"storagemigration.k8s.io":      {"*"},
	}
}

// WithDefinitions returns a Scoper that prefers the CRDs among the results, and asks s once for each other kind.
func WithDefinitions(results []Result, s Scoper) Scoper { return newScopes(results, s) }

// HasUnknownKinds reports whether only a CRD outside the results could tell the scope of one of their objects.
func HasUnknownKinds(results []Result) bool {
	known := newScopes(results, Builtin{})
	return slices.ContainsFunc(results, func(r Result) bool {
		return slices.ContainsFunc(listBodies(r.Objects, r.Releases), func(body map[string]any) bool {
			_, isKnown, _ := known.namespaced(object.Object{Body: body}.GVK()) // Builtin never fails
			return !isKnown
		})
	})
}

// Namespaced implements Scoper.
func (s scopes) Namespaced(gk schema.GroupKind, version string) (namespaced, known bool, err error) {
	return s.namespaced(gk.WithVersion(version))
}
