package failon

// The types of effects.
const (
	DataEffect = "data"
	// SecondWriterEffect lets two Pods write to one PVC.
	SecondWriterEffect     = "second-writer"
	EndpointsEffect        = "endpoints"
	MissingReferenceEffect = "missing-reference"
	PodsRefusedEffect      = "pods-refused"
	BrokenLinkEffect       = "broken-link"
	HostEffect             = "host"
	NoNodeEffect           = "no-node"
	AddressEffect          = "address"
	NoEvictionEffect       = "no-eviction"
	StoredObjectsEffect    = "stored-objects"
	RightsEffect           = "rights"
	TakeoverEffect         = "takeover"
	// RestartEffect restarts or stops Pods.
	RestartEffect = "restart"
)

// The types whose effects are never warnings.
const (
	StaleConfigEffect = "stale-config"
	NewObjectEffect   = "new-object"
)

// The types of the remarks that are warnings.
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
