package wait

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

// Request asks for observations. Its comment names their types.
type Request interface{ isRequest() }

// request makes a type a Request.
type request struct{}

func (request) isRequest() {}

// Alarm is its own answer, at the time At. An alarm is never cancelled.
type Alarm struct {
	request
	At   time.Time
	ring func(*step)
}

func (a Alarm) handle(t *step) { a.ring(t) }

// Watch asks for Seen, Missing and Unreadable until Unwatch. Other objects of that name than UID don't count as Missing.
type Watch struct {
	request
	ID      ID
	Planned *plan.Object
	UID     types.UID
}

// Unwatch also ends WatchJobPods. It is sent for each object, even for one without a Watch.
type Unwatch struct {
	request
	ID ID
}

// Read asks for one answer of a Watch at once.
type Read struct {
	request
	ID ID
}

// PodQuery selects the Pods of an object.
type PodQuery struct {
	ID      ID
	Planned *plan.Object
	Live    *unstructured.Unstructured
	// IsSkipped is set if no Pods are wanted.
	IsSkipped bool
	// ReadsEvents completes the troubles with events. ChecksRoom asks for Pods.LacksRoom.
	ReadsEvents, ChecksRoom bool
	// IsOperated is set for a custom resource. Its new Pods are those that were created after Since.
	IsOperated bool
	Since      time.Time
}

// ListPods asks for Pods, one for each query.
type ListPods struct {
	request
	Queries []PodQuery
}

// ReadSnapshots asks for the objects and the Pods of all queries. Its answer is Snapshots.
type ReadSnapshots struct {
	request
	Queries []PodQuery
}

// WatchJobPods asks for a JobPod at each change of a Job's Pods.
type WatchJobPods struct {
	request
	ID   ID
	Live *unstructured.Unstructured
}

// KeepLog reads the log of a Job's Pod for a later Explain. It has no answer.
type KeepLog struct {
	request
	ID      ID
	Live    *unstructured.Unstructured
	Trouble readiness.Trouble
}

// ReadCrash asks for Crash.
type ReadCrash struct {
	request
	ID      ID
	Live    *unstructured.Unstructured
	Trouble readiness.Trouble
}

// ReadClass asks for the Class of a claim.
type ReadClass struct {
	request
	Claim map[string]any
}

// ReadCreation asks for Creation.
type ReadCreation struct {
	request
	ID   ID
	Live *unstructured.Unstructured
}

// ReadEvents asks for LastEvent.
type ReadEvents struct {
	request
	ID   ID
	Live *unstructured.Unstructured
}

// Explain asks for Explained. Reported is the reason that the user has already seen.
type Explain struct {
	request
	ID       ID
	Live     *unstructured.Unstructured
	Reported string
}

// DeletePod asks for PodDeletion. It is the only request that writes, and must fail if the Pod has changed.
type DeletePod struct {
	request
	ID      ID
	Planned *plan.Object
	Pod     *unstructured.Unstructured
}
