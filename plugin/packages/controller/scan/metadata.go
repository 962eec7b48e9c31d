package scan

import (
	"fmt"
	"maps"
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
)

// Metadata converts the metadata of a version for the status of its
// ApplicationPackageVersion. It returns an error if a schema is invalid, because such a
// version can't be installed.
func Metadata(m *bundle.Metadata) (*api.PackageMetadata, *api.PackageSchemas, error) {
	schemas, err := schemasOf(m)
	if err != nil {
		return nil, nil, err
	}
	d := m.Definition
	result := &api.PackageMetadata{
		Description: maps.Clone(d.Descriptions), Category: d.Category, Stage: d.Stage,
		Requirements: requirementsOf(d.Requirements), Licensing: licensingOf(d.Editions),
		VersionCompatibilityRules: rulesOf(d),
	}
	if len(m.Changelog.Features)+len(m.Changelog.Fixes) > 0 {
		result.Changelog = &api.PackageChangelog{Features: m.Changelog.Features, Fixes: m.Changelog.Fixes}
	}
	if d.Disable.Confirmation || len(d.Disable.Messages) > 0 {
		result.DisableOptions = &api.PackageDisableOptions{Confirmation: d.Disable.Confirmation, Messages: d.Disable.Messages}
	}
	return result, schemas, nil
}

// MaxSchemas limits the schemas of a version, in bytes. They are stored in the status of
// its object. The server accepts objects of at most 1.5 MiB, and the managed fields list
// every field once more.
const MaxSchemas = 512 << 10

func schemasOf(m *bundle.Metadata) (*api.PackageSchemas, error) {
	set, findings := schema.Load(m.SettingsSchema, m.ValuesSchema)
	if err := bundle.AsError(findings); err != nil {
		return nil, fmt.Errorf("schemas: %w", err)
	}
	result := &api.PackageSchemas{}
	for _, c := range m.Conversions {
		result.SettingsConversions = append(result.SettingsConversions, api.SettingsConversion(c))
	}
	var err error
	if result.SettingsSchema, err = published(set.Settings); err != nil {
		return nil, fmt.Errorf("settings schema: %w", err)
	}
	if result.ValuesSchema, err = published(set.Values); err != nil {
		return nil, fmt.Errorf("values schema: %w", err)
	}
	if size := sizeOf(result.SettingsSchema) + sizeOf(result.ValuesSchema); size > MaxSchemas {
		return nil, fmt.Errorf("schemas: wanted at most %d KiB as JSON, found %d KiB", MaxSchemas>>10, (size+1<<10-1)>>10)
	}
	return result, nil
}

func sizeOf(s *api.PackageSchema) int {
	if s == nil {
		return 0
	}
	return len(s.OpenAPIV3Schema.Raw)
}

func published(s *schema.Schema) (*api.PackageSchema, error) {
	if s == nil {
		return nil, nil //nolint:nilnil // a package may have no schema
	}
	data, err := object.EncodeJSON(s.Published())
	if err != nil {
		return nil, err
	}
	return &api.PackageSchema{OpenAPIV3Schema: &runtime.RawExtension{Raw: data}}, nil
}

func requirementsOf(r bundle.Requirements) *api.PackageRequirements {
	result := &api.PackageRequirements{Kubernetes: constraintOf(r.Kubernetes), Deckhouse: constraintOf(r.Deckhouse)}
	if len(r.Mandatory)+len(r.Conditional)+len(r.AnyOf)+len(r.NoneOf) > 0 {
		result.Modules = &api.ModuleRequirements{
			Mandatory: modulesOf(r.Mandatory), Conditional: modulesOf(r.Conditional),
			AnyOf: groupsOf(r.AnyOf), NoneOf: groupsOf(r.NoneOf),
		}
	}
	if *result == (api.PackageRequirements{}) {
		return nil
	}
	return result
}

func constraintOf(c bundle.Constraint) *api.VersionConstraint {
	if c.IsZero() {
		return nil
	}
	return &api.VersionConstraint{Constraint: c.String()}
}

func modulesOf(all []bundle.ModuleRequirement) []api.ModuleRequirement {
	var result []api.ModuleRequirement
	for _, m := range all {
		result = append(result, api.ModuleRequirement{Name: m.Name, Constraint: m.Constraint.String()})
	}
	return result
}

func groupsOf(all []bundle.ModuleGroup) []api.ModuleGroup {
	var result []api.ModuleGroup
	for _, g := range all {
		result = append(result, api.ModuleGroup{Name: g.Name, Description: g.Description, Modules: modulesOf(g.Modules)})
	}
	return result
}

func licensingOf(editions map[string]bundle.Edition) *api.PackageLicensing {
	if len(editions) == 0 {
		return nil
	}
	result := &api.PackageLicensing{Editions: map[string]api.PackageEdition{}}
	for name, e := range editions {
		result.Editions[name] = api.PackageEdition{Available: e.Available, EnabledInBundles: e.EnabledInBundles}
	}
	return result
}

func rulesOf(d bundle.Definition) *api.VersionCompatibilityRules {
	result := &api.VersionCompatibilityRules{Upgrade: ruleOf(d.Upgrade), Downgrade: ruleOf(d.Downgrade)}
	if *result == (api.VersionCompatibilityRules{}) {
		return nil
	}
	return result
}

func ruleOf(r bundle.VersionRule) *api.VersionCompatibilityRule {
	result := api.VersionCompatibilityRule{
		From: r.From.String(), Step: r.Step, To: r.To.String(), MaxRollback: r.MaxRollback,
		AllowSkipPatches: r.AllowSkipPatches, AllowSkipMinor: r.AllowSkipMinor, AllowSkipMajor: r.AllowSkipMajor,
	}
	if reflect.ValueOf(result).IsZero() {
		return nil
	}
	return &result
}
