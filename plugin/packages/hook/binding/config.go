package binding

import (
	"time"

	"github.com/robfig/cron/v3"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/filter"
)

// Type is the type of a binding. Its text is the name in configurations and in binding
// contexts.
type Type string

// The types of bindings.
const (
	OnStartup        Type = "onStartup"
	BeforeHelm       Type = "beforeHelm"
	AfterHelm        Type = "afterHelm"
	BeforeDeleteHelm Type = "beforeDeleteHelm"
	AfterDeleteHelm  Type = "afterDeleteHelm"
	OnSchedule       Type = "schedule"
	OnKubernetes     Type = "kubernetes"
)

// Stages lists the bindings that are stages in the life of an instance, in the order in which
// they run.
func Stages() []Type {
	return []Type{OnStartup, BeforeHelm, AfterHelm, BeforeDeleteHelm, AfterDeleteHelm}
}

// MainQueue is the queue of bindings that don't name one.
const MainQueue = "main"

// Config is the configuration of one hook, with defaults filled in.
type Config struct {
	// Orders has the order of each stage that the hook is bound to. Hooks with a lower order
	// run first.
	Orders     map[Type]int64
	Schedules  []Schedule
	Kubernetes []Kubernetes
	Settings   Settings
	// AllSnapshots passes every snapshot of the hook to each schedule and kubernetes run,
	// regardless of includeSnapshotsFrom. Batch hooks need that, because they read the current
	// objects and not the event.
	AllSnapshots bool
}

// Settings limits how often a hook runs. A token bucket holds up to Burst runs and gains one
// every MinInterval.
type Settings struct {
	// MinInterval is 0 if there is no limit.
	MinInterval time.Duration
	// Burst is at least 1 if MinInterval is set.
	Burst int64
}

// Schedule runs the hook at the times of a crontab.
type Schedule struct {
	// Name is "schedule" if the hook doesn't set one.
	Name string
	// Crontab is the text of the crontab, and Times its parsed form. Without a time zone in the
	// crontab, times are in the local time zone of the process.
	Crontab              string
	Times                cron.Schedule
	AllowFailure         bool
	Queue                string
	Group                string
	IncludeSnapshotsFrom []string
}

// Event is a kind of change that a binding can react to.
type Event string

// The events, as they are named in configurations and in binding contexts.
const (
	Added    Event = "Added"
	Modified Event = "Modified"
	Deleted  Event = "Deleted"
)

// Kubernetes keeps a snapshot of objects and runs the hook when they change.
type Kubernetes struct {
	// Name is "kubernetes" if the hook doesn't set one. It is unique in the hook, and it is the
	// key of the snapshot.
	Name string
	// APIVersion is "" for the preferred version of the cluster.
	APIVersion string
	// Kind is the text from the configuration. Shell hooks may use plurals, short names and any
	// case.
	Kind string
	// Events run the hook. It is empty if the hook needs only the snapshot.
	Events []Event
	// OnSynchronization runs the hook with all existing objects when the binding starts.
	// WaitForSynchronization makes the package wait for that run.
	OnSynchronization, WaitForSynchronization bool
	// KeepFullObjects keeps full objects in the snapshot, in addition to the result of the
	// filter.
	KeepFullObjects bool
	// Resynchronization is the interval at which the synchronization is repeated. 0 means
	// never.
	Resynchronization time.Duration

	// Names selects objects by name. Empty means any name.
	Names []string
	// Labels selects objects by labels; it is never nil.
	Labels labels.Selector
	// Fields selects objects by fields. All requirements must match.
	Fields []FieldRequirement
	// Namespaces lists the watched namespaces. Empty means all. With NamespaceLabels, the
	// binding watches the namespaces that either of them selects.
	Namespaces []string
	// NamespaceLabels selects namespaces by labels. It is nil if the hook doesn't set it.
	NamespaceLabels labels.Selector

	// Filter is nil if the hook doesn't set one.
	Filter               *filter.Filter
	AllowFailure         bool
	Queue                string
	Group                string
	IncludeSnapshotsFrom []string
}

// FieldRequirement is one condition on a field of an object.
type FieldRequirement struct {
	Field string
	// Equal is false if the field must not have the value.
	Equal bool
	Value string
}

// Snapshots lists the snapshots that a schedule or kubernetes binding gets: the included ones
// and those of its group. The list is sorted and has no duplicates.
func (c *Config) Snapshots(include []string, group string) []string {
	all := append([]string(nil), include...)
	for _, k := range c.Kubernetes {
		if c.AllSnapshots || (group != "" && k.Group == group) {
			all = append(all, k.Name)
		}
	}
	return sortedSet(all)
}

// SnapshotNames lists all snapshots of the hook, sorted. Stages get all of them.
func (c *Config) SnapshotNames() []string {
	var all []string
	for _, k := range c.Kubernetes {
		all = append(all, k.Name)
	}
	return sortedSet(all)
}

// FindKubernetes returns the binding with the given name, or nil if it isn't found.
func (c *Config) FindKubernetes(name string) *Kubernetes {
	for i := range c.Kubernetes {
		if c.Kubernetes[i].Name == name {
			return &c.Kubernetes[i]
		}
	}
	return nil
}

// FindSchedule returns the binding with the given name, or nil if it isn't found.
func (c *Config) FindSchedule(name string) *Schedule {
	for i := range c.Schedules {
		if c.Schedules[i].Name == name {
			return &c.Schedules[i]
		}
	}
	return nil
}
