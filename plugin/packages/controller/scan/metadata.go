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
	schemas, err := publishSchemas(m)
	if err != nil {
		return nil, nil, err
	}
	d := m.Definition
	result := &api.PackageMetadata{
		Description:               maps.Clone(d.Descriptions),
		Category:                  d.Category,
		Stage:                     d.Stage,
		Requirements:              publishRequirements(d.Requirements),
		Licensing:                 publishLicensing(d.Editions),
		VersionCompatibilityRules: publishRules(d),
	}
	if len(m.Changelog.Features)+len(m.Changelog.Fixes) > 0 {
		result.Changelog = &api.PackageChangelog{Features: m.Changelog.Features, Fixes: m.Changelog.Fixes}
	}
	if d.Disable.Confirmation || len(d.Disable.Messages) > 0 {
		result.DisableOptions = &api.PackageDisableOptions{
			Confirmation: d.Disable.Confirmation,
			Messages:     d.Disable.Messages,
		}
	}
	return result, schemas, nil
}

// MaxSchemas limits the schemas of a version, in bytes. They are stored in the status of
// its object. The server accepts objects of at most 1.5 MiB, and the managed fields list
// every field once more.
const MaxSchemas = 512 << 10

func publishSchemas(m *bundle.Metadata) (*api.PackageSchemas, error) {
	set, findings := schema.Load(m.SettingsSchema, m.ValuesSchema)
	if err := bundle.AsError(findings); err != nil {
		return nil, fmt.Errorf("schemas: %w", err)
	}
	result := &api.PackageSchemas{}
	for _, c := range m.Conversions {
		result.SettingsConversions = append(result.SettingsConversions, api.SettingsConversion(c))
	}
	var err error
	result.SettingsSchema, err = publishSchema(set.Settings)
	if err != nil {
		return nil, fmt.Errorf("settings schema: %w", err)
	}
	result.ValuesSchema, err = publishSchema(set.Values)
	if err != nil {
		return nil, fmt.Errorf("values schema: %w", err)
	}
	size := schemaBytes(result.SettingsSchema) + schemaBytes(result.ValuesSchema)
	if size > MaxSchemas {
		return nil, fmt.Errorf("schemas: wanted at most %d KiB as JSON, found %d KiB",
			MaxSchemas>>10, (size+1<<10-1)>>10)
	}
	return result, nil
}

func schemaBytes(s *api.PackageSchema) int {
	if s == nil {
		return 0
	}
	return len(s.OpenAPIV3Schema.Raw)
}

func publishSchema(s *schema.Schema) (*api.PackageSchema, error) {
	if s == nil {
		return nil, nil //nolint:nilnil // a package may have no schema
	}
	data, err := object.EncodeJSON(s.Published())
	if err != nil {
		return nil, err
	}
	return &api.PackageSchema{OpenAPIV3Schema: &runtime.RawExtension{Raw: data}}, nil
}

func publishRequirements(r bundle.Requirements) *api.PackageRequirements {
	result := &api.PackageRequirements{
		Kubernetes: publishConstraint(r.Kubernetes),
		Deckhouse:  publishConstraint(r.Deckhouse),
	}
	if len(r.Mandatory)+len(r.Conditional)+len(r.AnyOf)+len(r.NoneOf) > 0 {
		result.Modules = &api.ModuleRequirements{
			Mandatory:   publishModules(r.Mandatory),
			Conditional: publishModules(r.Conditional),
			AnyOf:       publishGroups(r.AnyOf),
			NoneOf:      publishGroups(r.NoneOf),
		}
	}
	if *result == (api.PackageRequirements{}) {
		return nil
	}
	return result
}

func publishConstraint(c bundle.Constraint) *api.VersionConstraint {
	if c.IsZero() {
		return nil
	}
	return &api.VersionConstraint{Constraint: c.String()}
}

func publishModules(all []bundle.ModuleRequirement) []api.ModuleRequirement {
	var result []api.ModuleRequirement
	for _, m := range all {
		result = append(result, api.ModuleRequirement{Name: m.Name, Constraint: m.Constraint.String()})
	}
	return result
}

func publishGroups(all []bundle.ModuleGroup) []api.ModuleGroup {
	var result []api.ModuleGroup
	for _, g := range all {
		result = append(result, api.ModuleGroup{
			Name:        g.Name,
			Description: g.Description,
			Modules:     publishModules(g.Modules),
		})
	}
	return result
}

func publishLicensing(editions map[string]bundle.Edition) *api.PackageLicensing {
	if len(editions) == 0 {
		return nil
	}
	result := &api.PackageLicensing{Editions: map[string]api.PackageEdition{}}
	for name, e := range editions {
		result.Editions[name] = api.PackageEdition{Available: e.Available, EnabledInBundles: e.EnabledInBundles}
	}
	return result
}

func publishRules(d bundle.Definition) *api.VersionCompatibilityRules {
	result := &api.VersionCompatibilityRules{Upgrade: publishRule(d.Upgrade), Downgrade: publishRule(d.Downgrade)}
	if *result == (api.VersionCompatibilityRules{}) {
		return nil
	}
	return result
}

func publishRule(r bundle.VersionRule) *api.VersionCompatibilityRule {
	result := api.VersionCompatibilityRule{
		From:             r.From.String(),
		Step:             r.Step,
		To:               r.To.String(),
		MaxRollback:      r.MaxRollback,
		AllowSkipPatches: r.AllowSkipPatches,
		AllowSkipMinor:   r.AllowSkipMinor,
		AllowSkipMajor:   r.AllowSkipMajor,
	}
	if reflect.ValueOf(result).IsZero() {
		return nil
	}
	return &result
}
