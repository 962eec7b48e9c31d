package plan

// The types of the remarks that stop no run. Package failon has the other types, and those of effects.
const (
	TypeApplication     = "application"
	TypeComparison      = "comparison"
	TypeDeletion        = "deletion"
	TypeEmptyFile       = "empty-file"
	TypeHelmRelease     = "helm-release"
	TypeHistory         = "history"
	TypeHook            = "hook"
	TypeImage           = "image"
	TypeRisk            = "risk"
	TypeKeptSet         = "kept-set"
	TypeInput           = "input"
	TypeLock            = "lock"
	TypeOrder           = "order"
	TypeOwnership       = "ownership"
	TypePermission      = "permission"
	TypeReadiness       = "readiness"
	TypeRecord          = "record"
	TypeRemovedManifest = "removed-manifest"
	TypeRollback        = "rollback"
	TypeSecret          = "secret"
	TypeTarget          = "target"
	TypeUnusedValue     = "unused-value"
)

// Risk says why a change deserves a look. It stops nothing.
type Risk string

// The risks of a finding with TypeRisk.
const (
	RiskPrivilege    Risk = "privilege"
	RiskLostProbe    Risk = "lost-probe"
	RiskLostLimit    Risk = "lost-limit"
	RiskPolicy       Risk = "policy"
	RiskOpened       Risk = "opened"
	RiskEmptySecret  Risk = "empty-secret"
	RiskLowerVersion Risk = "lower-version"
	RiskMajorVersion Risk = "major-version"
	RiskPermission   Risk = "permission"
	RiskLostField    Risk = "lost-field"
	RiskExposure     Risk = "exposure"
	RiskLowLimit     Risk = "low-limit"
	RiskWrongField   Risk = "wrong-field"
)
