package observe

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/owned"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
)

// Client is the part of *cluster.Client that an Observer uses.
type Client interface {
	pods.Client
	cluster.Watcher
}

// Loop calls functions one at a time, in the goroutine that uses the Observer.
type Loop interface {
	// Post may be called from any goroutine. It drops the call if the loop has ended.
	Post(do func())
	Schedule(after time.Duration, do func())
}

// Config connects an Observer with its run.
type Config struct {
	wait.Config
	Client Client
	Clock  clock.Clock
	Loop   Loop
	// IsMissing reports whether the error of a read proves that an object doesn't exist. It may block.
	IsMissing func(ctx context.Context, o *plan.Object, err error) bool
	// DeletePod deletes a Pod of an object, unless the Pod has changed. It may block.
	DeletePod func(o *plan.Object, pod *unstructured.Unstructured) error
	// ReadLogs returns the reader that masks all texts of causes.
	ReadLogs func() *podlog.Reader
	// FindDifferences may be nil.
	FindDifferences DifferenceFinder
	// Owned has the settings for the objects that a custom resource owns.
	Owned owned.Search
	// ManifestLabel is the key of the label that the run gives the objects of each manifest. Manifests is their number.
	ManifestLabel string
	Manifests     int
	// OwnerLabel is the key of a label that tells the objects of the run from many others in their
	// namespace. If it is set, no objects and Pods of the others are read, with more requests.
	OwnerLabel string
	// Report receives each report, in the loop. It may call Send.
	Report func(wait.Report)
}

// Observer runs the waits of one run. The ID of an object is its index in the plan. Other objects get higher ones.
type Observer struct {
	Config
	ctx     context.Context
	waiter  *wait.Waiter
	tracker *tracker
	// jobWatches end the watches of Jobs' Pods.
	jobWatches map[wait.ID]context.CancelFunc
	// lastCrashes explain the Pods of Jobs, which may be deleted by now. They may block.
	lastCrashes map[wait.ID]func() cause.Cause
}

// New returns an Observer whose reads end with ctx.
func New(ctx context.Context, c Config) *Observer {
	o := &Observer{
		Config:      c,
		ctx:         ctx,
		waiter:      wait.New(c.Config),
		jobWatches:  map[wait.ID]context.CancelFunc{},
		lastCrashes: map[wait.ID]func() cause.Cause{},
	}
	o.tracker = newTracker(o)
	return o
}

// Send gives the Waiter an input. The reports arrive before it returns.
func (o *Observer) Send(in wait.Input) {
	result := o.waiter.Step(in, o.Clock.Now())
	for _, request := range result.Requests {
		o.start(request)
	}
	for _, report := range result.Reports {
		o.Report(report)
	}
}

// Describe returns the masked reason why an object waits or is unstable, or "".
func (o *Observer) Describe(id wait.ID) string {
	reason, _ := o.waiter.Describe(id)
	return reason
}

func (o *Observer) start(request wait.Request) {
	switch r := request.(type) {
	case wait.Alarm:
		o.Loop.Schedule(r.At.Sub(o.Clock.Now()), func() { o.Send(r) })
	case wait.Watch:
		o.tracker.add(r)
	case wait.Unwatch:
		o.tracker.drop(r.ID)
		o.endJobWatch(r.ID)
	case wait.Read:
		o.tracker.readByID(r.ID)
	case wait.ListPods:
		reader := o.newPodReader(r.Queries)
		for _, query := range r.Queries {
			o.answer(func() wait.Input { return o.listPods(reader, query) })
		}
	case wait.ReadSnapshots:
		o.answer(o.prepareLook(r.Queries))
	case wait.WatchJobPods:
		o.watchJobPods(r)
	case wait.DeletePod:
		o.answer(func() wait.Input { return o.deletePod(r) })
	case wait.KeepLog:
		o.keepLog(r)
	case wait.ReadCrash:
		o.answer(func() wait.Input { return o.readCrash(r) })
	case wait.ReadClass:
		o.answer(func() wait.Input { return o.readClass(r.Claim) })
	case wait.ReadCreation:
		o.answer(func() wait.Input { return o.readCreation(r) })
	case wait.ReadEvents:
		o.answer(func() wait.Input { return o.readLastEvent(r) })
	case wait.Explain:
		find := o.prepareCause(r.ID, r.Live, r.Reported)
		o.answer(func() wait.Input { return o.explain(r, find()) })
	}
}

// answer reads outside the loop, and then sends the result.
func (o *Observer) answer(read func() wait.Input) {
	go func() {
		found := read()
		o.Loop.Post(func() { o.Send(found) })
	}()
}
