package bundle

// Types of packages.
const (
	TypeApplication = "Application"
	TypeModule      = "Module"
)

// Definition is the content of package.yaml.
type Definition struct {
	// APIVersion is "v1". Type must be TypeApplication, because only the platform itself
	// installs modules.
	APIVersion, Type string
	// Name is the package's name: a DNS label.
	Name string
	// Version is vMAJOR.MINOR.PATCH. It is empty in the sources of a package, and "dev" for a
	// package in development.
	Version string
	// Stage and Category are for catalogues, for example "Preview" and "Databases".
	Stage, Category string
	// Descriptions maps languages, such as "en" and "ru", to texts.
	Descriptions map[string]string
	Requirements Requirements
	Disable      Disable
	// Editions maps editions of the platform to the availability of the package.
	Editions map[string]Edition
	// Upgrade and Downgrade limit the version changes of an instance.
	Upgrade, Downgrade VersionRule
}

// Disable has texts for user interfaces that remove an instance.
type Disable struct {
	Confirmation bool
	// Messages maps languages to texts.
	Messages map[string]string
}

// Edition is the availability of a package in one edition of the platform.
type Edition struct {
	Available        bool
	EnabledInBundles []string
}

// VersionRule limits version changes.
type VersionRule struct {
	// From and To are constraints for the versions before and after a change.
	From, To Constraint
	// Step limits the change of "major", "minor" and "patches". -1 is no limit. Only Step and the
	// From of an upgrade have an effect.
	Step map[string]int64
	// Each field allows a change that skips versions of that kind.
	AllowSkipPatches, AllowSkipMinor, AllowSkipMajor bool
	// MaxRollback is the maximum number of versions that a downgrade can go back. 0 means that
	// the package sets no limit.
	MaxRollback int64
}

// Requirements are the requirements of a package on the cluster.
type Requirements struct {
	// Kubernetes and Deckhouse are version constraints. The zero Constraint allows any version.
	Kubernetes, Deckhouse Constraint
	// Mandatory modules must be enabled, with a version that satisfies the constraint.
	Mandatory []ModuleRequirement
	// Conditional modules can be disabled. If they are enabled, their version must satisfy the
	// constraint.
	Conditional []ModuleRequirement
	// AnyOf are groups with at least one required module. NoneOf are groups whose modules must
	// not be enabled. Only modules whose version satisfies the constraint count.
	AnyOf, NoneOf []ModuleGroup
}

// ModuleRequirement is a module with a version constraint.
type ModuleRequirement struct {
	Name       string
	Constraint Constraint
}

// ModuleGroup is a named list of modules.
type ModuleGroup struct {
	Name, Description string
	Modules           []ModuleRequirement
}
