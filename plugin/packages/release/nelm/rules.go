package nelm

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Action is an operation on a release.
type Action string

// The actions. Objects may name Rollback and Test, but this program never runs these.
const (
	Install   Action = "install"
	Upgrade   Action = "upgrade"
	Rollback  Action = "rollback"
	Test      Action = "test"
	Uninstall Action = "uninstall"
)

// Stage is a part of an action. A stage starts after the previous one is complete.
type Stage string

// The stages in their order.
const (
	Before Stage = "pre"
	Main   Stage = "main"
	After  Stage = "post"
)

// Stages returns the stages in their order.
func Stages() []Stage { return []Stage{Before, Main, After} }

// Moment is a stage of an action in which an object is deployed.
type Moment struct {
	Action Action
	Stage  Stage
}

// Ownership says whether an object belongs to the release.
type Ownership string

// The values of Ownership. An object that is Anyone's is deployed, but never deleted with
// the release.
const (
	Release Ownership = "release"
	Anyone  Ownership = "anyone"
)

// DeletePolicy is an occasion for deleting an object, in addition to the uninstall.
type DeletePolicy string

// The delete policies.
const (
	BeforeCreation            DeletePolicy = "before-creation"
	BeforeCreationIfImmutable DeletePolicy = "before-creation-if-immutable"
	Succeeded                 DeletePolicy = "succeeded"
	Failed                    DeletePolicy = "failed"
)

// ResourcePolicy excludes an operation on an object.
type ResourcePolicy string

// The resource policies. Keep is Helm's name for SkipDelete.
const (
	SkipCreate   ResourcePolicy = "skip-create"
	SkipUpdate   ResourcePolicy = "skip-update"
	SkipRecreate ResourcePolicy = "skip-recreate"
	SkipDelete   ResourcePolicy = "skip-delete"
	Keep         ResourcePolicy = "keep"
)

// FailMode is the effect of an object's failure on the run.
type FailMode string

// The fail modes.
const (
	// FailAtOnce stops the whole run.
	FailAtOnce FailMode = "FailWholeDeployProcessImmediately"
	// Ignore lets the run continue and succeed.
	Ignore FailMode = "IgnoreAndContinueDeployProcess"
	// FailAtEnd lets the run continue, but it fails at the end.
	FailAtEnd FailMode = "HopeUntilEndOfDeployProcess"
)

// Rules are the rules from the annotations of one object. The zero value isn't valid: use
// Read.
type Rules struct {
	// On lists when the object is deployed.
	On        []Moment
	Ownership Ownership
	// Weight orders the objects of a stage, lowest first.
	Weight int
	// Weightless means that only its dependencies order the object.
	Weightless bool
	// DeployAfter selects objects of the release that are deployed before this one.
	// DeleteAfter selects those that must be deleted before it. External are objects
	// outside the release that must exist first.
	DeployAfter, DeleteAfter []Dependency
	External                 []External
	DeletePolicies           []DeletePolicy
	ResourcePolicies         []ResourcePolicy
	// Propagation is for its deletion. It defaults to Foreground.
	Propagation metav1.DeletionPropagation
	// NonBlocking means that the run doesn't wait until the object is ready.
	NonBlocking bool
	FailMode    FailMode
	// FailuresAllowed is the limit per replica. It is nil for no limit.
	FailuresAllowed *int
	// Idle is the longest time without activity. It is 0 for no limit.
	Idle time.Duration
	// ReplicasOnCreation is nil without the annotation.
	ReplicasOnCreation *int64
	// Hook means that the object is a Helm hook.
	Hook bool
	// Warnings are about unknown annotations, which have no effect.
	Warnings []string
}

// At reports whether the object is deployed in a stage of an action.
func (r Rules) At(a Action, s Stage) bool { return slices.Contains(r.On, Moment{a, s}) }

// During reports whether the object is deployed in any stage of an action.
func (r Rules) During(a Action) bool {
	return slices.ContainsFunc(r.On, func(m Moment) bool { return m.Action == a })
}

// Deletes reports whether the object has a delete policy.
func (r Rules) Deletes(p DeletePolicy) bool { return slices.Contains(r.DeletePolicies, p) }

// Has reports whether the object has a resource policy.
func (r Rules) Has(p ResourcePolicy) bool { return slices.Contains(r.ResourcePolicies, p) }

// Protected returns the reason why the object isn't deleted when the release is uninstalled
// or no longer contains it. It returns "" if the object is deleted.
func (r Rules) Protected() string {
	switch {
	case r.Hook:
		return "it is a hook"
	case r.Ownership == Anyone:
		return "its annotation " + OwnershipAnnotation + " is " + string(Anyone)
	case r.Has(Keep), r.Has(SkipDelete):
		return "its resource policy keeps it"
	default:
		return ""
	}
}

// Passing reports whether the object is deleted after it succeeds or fails.
func (r Rules) Passing() bool { return r.Deletes(Succeeded) || r.Deletes(Failed) }
