package admission

import (
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
)

type rawExtension = runtime.RawExtension

// ReadRequirements reads the published requirements of a version. The build of a package
// refuses invalid version ranges. If one gets here anyway, it matches no version.
func ReadRequirements(v *api.ApplicationPackageVersion) bundle.Requirements {
	var r bundle.Requirements
	if v.Status.PackageMetadata == nil || v.Status.PackageMetadata.Requirements == nil {
		return r
	}
	published := v.Status.PackageMetadata.Requirements
	if published.Kubernetes != nil {
		r.Kubernetes = toConstraint(published.Kubernetes.Constraint)
	}
	if published.Deckhouse != nil {
		r.Deckhouse = toConstraint(published.Deckhouse.Constraint)
	}
	m := published.Modules
	if m != nil {
		r.Mandatory = toModules(m.Mandatory)
		r.Conditional = toModules(m.Conditional)
		r.AnyOf = toGroups(m.AnyOf)
		r.NoneOf = toGroups(m.NoneOf)
	}
	return r
}

func toConstraint(text string) bundle.Constraint {
	if text == "" {
		return bundle.Constraint{}
	}
	c, err := bundle.ParseConstraint(text)
	if err != nil {
		none, _ := bundle.ParseConstraint("< 0.0.0-0") // a valid constant
		return none
	}
	return c
}

func toModules(all []api.ModuleRequirement) []bundle.ModuleRequirement {
	var modules []bundle.ModuleRequirement
	for _, m := range all {
		modules = append(modules, bundle.ModuleRequirement{Name: m.Name, Constraint: toConstraint(m.Constraint)})
	}
	return modules
}

func toGroups(all []api.ModuleGroup) []bundle.ModuleGroup {
	var groups []bundle.ModuleGroup
	for _, g := range all {
		groups = append(groups, bundle.ModuleGroup{
			Name:        g.Name,
			Description: g.Description,
			Modules:     toModules(g.Modules),
		})
	}
	return groups
}
