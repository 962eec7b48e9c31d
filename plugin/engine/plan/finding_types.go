package plan

// RestartEffect is the type of the effects that restart or stop Pods. Package failon lists all types of effects.
const RestartEffect = "restart"

// SecondWriterEffect is the type of the effects that let two Pods write to one PVC.
const SecondWriterEffect = "second-writer"

// The types whose effects are never warnings.
const (
	StaleConfigEffect = "stale-config"
	NewObjectEffect   = "new-object"
)

// The types of the remarks that are warnings. Each has a row in package failon.
const (
	TypeActiveArgo      = "active-argo"
	TypeActiveFlux      = "active-flux"
	TypeUndoneRollback  = "undone-rollback"
	TypeUnfinishedJob   = "unfinished-job"
	TypeDroppedOverride = "dropped-override"
	TypeGeneratedValue  = "generated-value"
	TypeHelmValues      = "helm-values"
	TypeInstallHook     = "install-hook"
	TypeLostObject      = "lost-object"
	TypeHelmFailure     = "helm-failure"
)

// TypeOlderCommit is the type of the only note that stops a run by default.
const TypeOlderCommit = "older-commit"

// The types of the remarks that stop no run.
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
)
