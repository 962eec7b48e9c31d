package order

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// resource is a resource that webhooks are called for. "*" stands for all.
type resource struct{ group, name string }

func (r resource) String() string {
	if r.name == "*" {
		return "group " + r.group
	}
	return r.name + "." + r.group
}

// afterWebhooks lets custom objects wait for the webhooks that default and check them, and
// for the workloads that convert them. Webhooks for all groups are mostly policies. If one
// of them fails, the objects are still written.
func afterWebhooks(s *orderSide) {
	hooked := map[resource][]int{}
	for _, i := range s.members {
		if !kinds.IsWebhookConfiguration(s.objects[i].Ref) {
			continue
		}
		for _, r := range listHookedResources(s.body(i)) {
			hooked[r] = append(hooked[r], i)
			s.link(s.group(hookGroup(r)), Edge{
				On:     i,
				Hard:   failsClosed(s.body(i)),
				Origin: Preferred,
				Why:    "its webhooks",
			})
		}
	}
	defined, _, _ := definitions(s)
	used := sets.New[resource]()
	for _, i := range s.members {
		ref := s.objects[i].Ref
		if kinds.IsBuiltIn(ref.Group) {
			continue
		}
		name := findResource(s, defined, i)
		for _, r := range []resource{{ref.Group, "*"}, {ref.Group, name}, {"*", "*"}, {"*", name}} {
			if len(hooked[r]) == 0 {
				continue
			}
			group := s.group(hookGroup(r))
			s.link(i, Edge{On: group, Hard: r.group != "*", Origin: Preferred, Why: "webhooks are called for it"})
			if !used.Has(r) {
				used.Insert(r)
				linkSkippedBackends(s, group, hooked[r])
			}
		}
	}
	afterConversion(s, defined)
}

// linkSkippedBackends lets a node wait for the servers of the configurations that don't wait for them.
func linkSkippedBackends(s *orderSide, later int, configurations []int) {
	for _, i := range configurations {
		if s.objects[i].BlocksNothing {
			linkBackends(s, workloadsByNamespace(s), later, i)
		}
	}
}

func hookGroup(r resource) string { return "webhooks of " + r.String() }

// failsClosed reports whether the API server refuses requests while a webhook of the
// configuration doesn't answer.
func failsClosed(configuration map[string]any) bool {
	for _, hook := range fields.MapsAt(configuration, "webhooks") {
		if fields.TextAt(hook, "failurePolicy") != "Ignore" {
			return true
		}
	}
	return false
}

// findResource returns the plural name of an object's kind. It is guessed if the definition
// isn't part of the run.
func findResource(s *orderSide, defined map[schema.GroupKind]int, i int) string {
	gk := s.objects[i].Ref.GroupKind()
	if crd, ok := defined[gk]; ok {
		plural := kinds.ReadDefinition(s.body(crd)).Plural
		if plural != "" {
			return plural
		}
	}
	plural, _ := meta.UnsafeGuessKindToResource(gk.WithVersion(""))
	return plural.Resource
}

// listHookedResources lists the resources that a webhook configuration names, without those of
// the API server itself and without subresources.
func listHookedResources(configuration map[string]any) (all []resource) {
	for _, named := range kinds.ListWebhookResources(configuration) {
		r := resource{named.Group, named.Name}
		isWhole := named.Subresource == "" || named.Subresource == "*"
		if isWhole && !kinds.IsBuiltIn(r.group) && !slices.Contains(all, r) {
			all = append(all, r)
		}
	}
	return all
}

func readStrings(value any) []string {
	list, _ := value.([]any)
	var out []string
	for _, v := range list {
		if text, ok := v.(string); ok {
			out = append(out, text)
		}
	}
	return out
}

// afterConversion lets custom objects wait for the workloads that convert them between
// versions. The API server doesn't convert an object in the version that it stores.
func afterConversion(s *orderSide, defined map[schema.GroupKind]int) {
	pods := workloadsByNamespace(s)
	linked := map[int]bool{}
	for _, i := range s.members {
		crd, ok := defined[s.objects[i].Ref.GroupKind()]
		if !ok {
			continue
		}
		servers := s.listEarlier(crd)
		if len(servers) == 0 {
			continue
		}
		at, ok := s.byRef[servers[0]]
		if !ok || storedVersion(s.body(crd)) == readVersion(s.body(i)) {
			continue
		}
		group := s.group("conversion of " + s.objects[crd].Ref.Name)
		if !linked[group] {
			linked[group] = true
			linkConversion(s, group, at, pods)
		}
		s.link(i, Edge{On: group, Why: "it is converted"})
	}
}

// storedVersion returns the version in which a CustomResourceDefinition stores its objects.
func storedVersion(crd map[string]any) string {
	for _, version := range fields.MapsAt(fields.MapAt(crd, "spec"), "versions") {
		stored, _ := version["storage"].(bool)
		if stored {
			return fields.TextAt(version, "name")
		}
	}
	return ""
}

func readVersion(body map[string]any) string {
	_, version, _ := strings.Cut(fields.TextAt(body, "apiVersion"), "/")
	return version
}

func linkConversion(s *orderSide, group, service int, pods map[string][]int) {
	s.link(group, Edge{On: service})
	for _, i := range selectWorkloads(s, pods, service) {
		s.link(group, Edge{On: i, Need: NeedReady})
	}
}
