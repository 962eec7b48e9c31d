package order

import (
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const (
	groupRBAC         = "rbac.authorization.k8s.io"
	groupRegistration = "apiregistration.k8s.io"
)

// afterNamespace lets objects wait for their namespace. A namespace is deleted after the
// objects in it.
func afterNamespace(s *orderSide) {
	for _, i := range s.members {
		ns := s.objects[i].Ref.Namespace
		if ns == "" {
			continue
		}
		s.linkRef(i, object.Ref{Kind: "Namespace", Name: ns}, Edge{Need: NeedReady, Hard: true, Why: "its namespace"})
	}
}

// afterDefinition lets custom objects wait for the CustomResourceDefinition or the APIService
// that serves them.
func afterDefinition(s *orderSide) {
	defined, groups, services := definitions(s)
	for _, i := range s.members {
		o := s.objects[i]
		if kinds.IsBuiltIn(o.Ref.Group) {
			linkDuplicateDefinition(s, defined, i)
			continue
		}
		crd, ok := defined[o.Ref.GroupKind()]
		if !ok {
			crd, ok = groups[o.Ref.Group]
		}
		if ok {
			s.link(i, Edge{On: crd, Need: NeedReady, Hard: true, Why: "its CustomResourceDefinition"})
		}
		if at, ok := services[o.Ref.Group]; ok {
			s.link(i, Edge{On: at, Need: NeedReady, Hard: true, Why: "the APIService of its group"})
		}
	}
}

// linkDuplicateDefinition lets the second definition of a kind wait for the first one. Only one of them
// can be established, and the order of the files decides which.
func linkDuplicateDefinition(s *orderSide, defined map[schema.GroupKind]int, i int) {
	if !kinds.IsDefinition(s.objects[i].Ref) {
		return
	}
	first, ok := defined[kinds.ReadDefinition(s.body(i)).GroupKind]
	if ok && first < i {
		s.link(i, Edge{On: first, Need: NeedReady, Why: "another definition of its kind"})
	}
}

// definitions maps kinds and groups to the objects that serve them. groups has the
// CustomResourceDefinitions whose kind is unknown, because a deletion may have only metadata.
func definitions(s *orderSide) (defined map[schema.GroupKind]int, groups, services map[string]int) {
	defined = map[schema.GroupKind]int{}
	groups = map[string]int{}
	services = map[string]int{}
	for _, i := range s.members {
		ref := s.objects[i].Ref
		body := s.body(i)
		switch {
		case kinds.IsDefinition(ref):
			gk := kinds.ReadDefinition(body).GroupKind
			if gk.Kind != "" {
				if _, twice := defined[gk]; !twice {
					defined[gk] = i
				}
			} else if _, group, ok := strings.Cut(ref.Name, "."); ok {
				groups[group] = i
			}
		case ref.Group == groupRegistration && ref.Kind == kinds.APIService.Kind:
			// The name is version.group. An APIService without a service is for a group
			// that the API server serves itself.
			_, group, ok := strings.Cut(ref.Name, ".")
			if ok && fields.MapAt(body, "spec", "service") != nil {
				services[group] = i
			}
		}
	}
	return defined, groups, services
}

// afterRepository lets an Application wait for the scan of its PackageRepository. Admission refuses an unknown version.
// An Application that names none waits for all, but only the failure of the default one skips it.
func afterRepository(s *orderSide) {
	repositories := slice.Filter(s.members, func(i int) bool { return s.objects[i].Ref.GroupKind() == kinds.PackageRepository })
	for _, i := range slice.Filter(s.members, func(i int) bool { return kinds.IsApplication(s.objects[i].Ref) }) {
		for _, at := range repositories {
			repository := s.objects[at].Ref
			if kinds.MayUseRepository(s.body(i), repository) {
				isNeeded := repository == kinds.ReadRepository(s.body(i))
				s.link(i, Edge{On: at, Need: NeedReady, Hard: isNeeded, Origin: Preferred, Why: "its repository"})
			}
		}
	}
}

// afterStorage writes storage classes and volumes before claims and workloads.
func afterStorage(s *orderSide) {
	const name = "storage classes and volumes"
	for _, i := range s.members {
		ref := s.objects[i].Ref
		switch {
		case ref.Group == "storage.k8s.io", ref.GroupKind() == kinds.PersistentVolume:
			s.link(s.group(name), Edge{On: i})
		case ref.GroupKind() == kinds.PersistentVolumeClaim, kinds.IsWorkload(ref):
			s.link(i, Edge{On: s.group(name), Why: "storage comes before PVCs and workloads"})
		}
	}
}

// afterConfiguration writes the configuration of a namespace, and that of the cluster, before
// workloads.
func afterConfiguration(s *orderSide) {
	const wide = "cluster-wide configuration"
	for _, i := range s.members {
		ref := s.objects[i].Ref
		name := "configuration of namespace " + ref.Namespace
		switch {
		case isConfiguration(ref) && !mayFollowWorkloads(s.objects[i].Handover):
			s.link(s.group(name), Edge{On: i})
		case ref.Group == "scheduling.k8s.io", ref.Group == "node.k8s.io":
			s.link(s.group(wide), Edge{On: i})
		case kinds.IsWorkload(ref):
			s.link(i, Edge{On: s.group(name), Why: "configuration comes before workloads"})
			s.link(i, Edge{On: s.group(wide), Why: "configuration comes before workloads"})
		}
	}
}

// isConfiguration reports whether Pods of the same namespace may depend on an object when they
// start.
func isConfiguration(ref object.Ref) bool {
	switch ref.Group {
	case "":
		switch ref.Kind {
		case "ConfigMap", "Secret", "ServiceAccount", "ResourceQuota", "LimitRange", "Service", "PersistentVolumeClaim":
			return true
		}
	case "networking.k8s.io":
		return ref.Kind == "NetworkPolicy"
	}
	return false
}

// afterAccess lets bindings wait for their role, and writes all access rights before
// workloads. The API server reads the role to prevent an escalation of rights.
func afterAccess(s *orderSide) {
	const name = "permissions"
	for _, i := range s.members {
		ref := s.objects[i].Ref
		switch {
		case ref.Group == groupRBAC:
			s.link(s.group(name), Edge{On: i})
			for _, role := range s.listEarlier(i) {
				s.linkRef(i, role, Edge{Hard: true, Origin: Preferred, Why: "the role that it binds"})
			}
		case kinds.IsWorkload(ref):
			s.link(i, Edge{On: s.group(name), Why: "permissions come before workloads"})
		}
	}
}
