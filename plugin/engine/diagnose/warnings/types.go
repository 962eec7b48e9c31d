package warnings

// The types of a Warning. A warning about old settings has the type failon.StaleConfigEffect.
const (
	TypeAutoscaler = "autoscaler"
	TypeJob        = "job"
	TypeLink       = "link"
	TypeOwned      = "owned"
	TypeReplicas   = "replicas"
	TypeRestarts   = "restarts"
)
