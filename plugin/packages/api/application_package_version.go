package api

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// ApplicationPackageVersion is one version of a package in one repository. VersionName returns
// its name.
//
// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object
type ApplicationPackageVersion struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   ApplicationPackageVersionSpec   `json:"spec"`
	Status ApplicationPackageVersionStatus `json:"status,omitempty"`
}

// ApplicationPackageVersionList is a list of ApplicationPackageVersions.
//
// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object
type ApplicationPackageVersionList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []ApplicationPackageVersion `json:"items"`
}

// ApplicationPackageVersionSpec identifies the version. It is immutable.
type ApplicationPackageVersionSpec struct {
	PackageName           string `json:"packageName"`
	PackageRepositoryName string `json:"packageRepositoryName"`
	PackageVersion        string `json:"packageVersion"`
}

// ConditionMetadataLoaded is the condition of an ApplicationPackageVersion whose status has the
// metadata from the registry.
const ConditionMetadataLoaded = "MetadataLoaded"

// Reasons why metadata isn't loaded.
const (
	ReasonGetRepository     = "GetPackageRepositoryError"
	ReasonGetRegistryClient = "GetRegistryClientError"
	ReasonGetImage          = "GetImageError"
	ReasonFetchingRelease   = "FetchingReleaseError"
)

// ApplicationPackageVersionStatus has the metadata and the users of the version.
type ApplicationPackageVersionStatus struct {
	PackageMetadata    *PackageMetadata   `json:"packageMetadata,omitempty"`
	PackageSchemas     *PackageSchemas    `json:"packageSchemas,omitempty"`
	Conditions         []metav1.Condition `json:"conditions,omitempty"`
	ObservedGeneration int64              `json:"observedGeneration,omitempty"`
	UsedBy             []InstanceRef      `json:"usedBy,omitempty"`
	UsedByCount        int                `json:"usedByCount"`
}

// InstanceRef identifies an Application.
type InstanceRef struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
}

// PackageSchemas has the schemas in the format for catalogues.
type PackageSchemas struct {
	SettingsSchema      *PackageSchema       `json:"settingsSchema,omitempty"`
	ValuesSchema        *PackageSchema       `json:"valuesSchema,omitempty"`
	SettingsConversions []SettingsConversion `json:"settingsConversions,omitempty"`
}

// SettingsConversion has the jq programs that convert settings from the previous format to Version.
type SettingsConversion struct {
	Version      int               `json:"version"`
	Expr         []string          `json:"expr"`
	Descriptions map[string]string `json:"descriptions,omitempty"`
}

// SettingsVersion returns the latest format of the settings. The version may be nil.
func (v *ApplicationPackageVersion) SettingsVersion() int {
	if v == nil || v.Status.PackageSchemas == nil {
		return 1
	}
	return len(v.Status.PackageSchemas.SettingsConversions) + 1
}

// PackageSchema is one schema.
type PackageSchema struct {
	OpenAPIV3Schema *runtime.RawExtension `json:"openAPIV3Schema,omitempty"`
}

// PackageMetadata has the data of package.yaml and changelog.yaml.
type PackageMetadata struct {
	// Description maps languages, such as "en" and "ru", to texts.
	Description               map[string]string          `json:"description,omitempty"`
	Category                  string                     `json:"category,omitempty"`
	Stage                     string                     `json:"stage,omitempty"`
	Requirements              *PackageRequirements       `json:"requirements,omitempty"`
	Licensing                 *PackageLicensing          `json:"licensing,omitempty"`
	Changelog                 *PackageChangelog          `json:"changelog,omitempty"`
	VersionCompatibilityRules *VersionCompatibilityRules `json:"versionCompatibilityRules,omitempty"`
	DisableOptions            *PackageDisableOptions     `json:"disableOptions,omitempty"`
}

// PackageRequirements are the requirements of a package on the cluster. Constraints are semver
// constraints.
type PackageRequirements struct {
	Kubernetes *VersionConstraint  `json:"kubernetes,omitempty"`
	Deckhouse  *VersionConstraint  `json:"deckhouse,omitempty"`
	Modules    *ModuleRequirements `json:"modules,omitempty"`
}

// VersionConstraint is a version constraint.
type VersionConstraint struct {
	Constraint string `json:"constraint"`
}

// ModuleRequirements are requirements on modules. Package bundle explains each list.
type ModuleRequirements struct {
	Mandatory   []ModuleRequirement `json:"mandatory,omitempty"`
	Conditional []ModuleRequirement `json:"conditional,omitempty"`
	AnyOf       []ModuleGroup       `json:"anyOf,omitempty"`
	NoneOf      []ModuleGroup       `json:"noneOf,omitempty"`
}

// ModuleRequirement is a module with a version constraint. Empty means any version.
type ModuleRequirement struct {
	Name       string `json:"name"`
	Constraint string `json:"constraint,omitempty"`
}

// ModuleGroup is a named group of modules.
type ModuleGroup struct {
	Name        string              `json:"name"`
	Description string              `json:"description,omitempty"`
	Modules     []ModuleRequirement `json:"modules"`
}

// PackageLicensing is the availability of the package by edition of the platform.
type PackageLicensing struct {
	Editions map[string]PackageEdition `json:"editions,omitempty"`
}

// PackageEdition is the availability of a package in one edition of the platform.
type PackageEdition struct {
	Available        bool     `json:"available"`
	EnabledInBundles []string `json:"enabledInBundles,omitempty"`
}

// PackageChangelog lists the changes of a version.
type PackageChangelog struct {
	Features []string `json:"features,omitempty"`
	Fixes    []string `json:"fixes,omitempty"`
}

// VersionCompatibilityRules limit the version changes of an instance.
type VersionCompatibilityRules struct {
	Upgrade   *VersionCompatibilityRule `json:"upgrade,omitempty"`
	Downgrade *VersionCompatibilityRule `json:"downgrade,omitempty"`
}

// VersionCompatibilityRule limits version changes.
type VersionCompatibilityRule struct {
	From string `json:"from,omitempty"`
	// Step limits the change of "major", "minor" and "patches". -1 is no limit.
	Step map[string]int64 `json:"step,omitempty"`
	// The other fields are of an older format, and have no effect.
	To               string `json:"to,omitempty"`
	AllowSkipPatches bool   `json:"allowSkipPatches,omitempty"`
	AllowSkipMinor   bool   `json:"allowSkipMinor,omitempty"`
	AllowSkipMajor   bool   `json:"allowSkipMajor,omitempty"`
	// MaxRollback is the maximum number of versions that a downgrade can go back. 0 means that
	// the package sets no limit.
	MaxRollback int64 `json:"maxRollback,omitempty"`
}

// PackageDisableOptions has texts for user interfaces that remove an instance.
type PackageDisableOptions struct {
	Confirmation bool              `json:"confirmation"`
	Messages     map[string]string `json:"messages,omitempty"`
}
