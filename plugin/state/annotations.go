package state

import (
	"encoding/json"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Annotations of the objects of a record. They can't be data keys, since the original tool reads
// every data key as an object.
const (
	// AnnotationManifest has the full manifest name, which may be shortened in the object's name.
	AnnotationManifest = "tazuna.pepabo.com/manifest"
	// AnnotationRecordOf has the manifest of a record that is stored under another name. AnnotationManifest
	// then has that name.
	AnnotationRecordOf = "tazuna.pepabo.com/record-of"
	// AnnotationEnvironment has the environment of a record that is alone in its objects.
	AnnotationEnvironment = "tazuna.pepabo.com/environment"
	// AnnotationEnvironments replaces it if several records share the objects. It has their facts as JSON.
	// AnnotationMembers then lists the entries of each in every ConfigMap, as short hashes of their keys.
	AnnotationEnvironments = "tazuna.pepabo.com/environments"
	AnnotationMembers      = "tazuna.pepabo.com/members"
	// AnnotationInstallation is "true" if the environment of a record only names a further installation.
	AnnotationInstallation = "tazuna.pepabo.com/installation"
	// AnnotationSource has a hash of the paths or the chart that were last applied.
	AnnotationSource = "tazuna.pepabo.com/source"
	// AnnotationRepository has a hash of the git repository that was last applied. It is optional in format 5.
	AnnotationRepository = "tazuna.pepabo.com/repository"
	// AnnotationCreatedNamespaces has a list of CreatedNamespace as JSON.
	AnnotationCreatedNamespaces = "tazuna.pepabo.com/created-namespaces"
	// AnnotationChartDefinitions has the names of the CRDs that came from crds/ of a chart, separated by commas.
	AnnotationChartDefinitions = "tazuna.pepabo.com/chart-definitions"
	// AnnotationLastRun has a Run as JSON.
	AnnotationLastRun = "tazuna.pepabo.com/last-run"
	// AnnotationDefaultNamespace and AnnotationFieldManager have the options of the last apply.
	AnnotationDefaultNamespace = "tazuna.pepabo.com/default-namespace"
	AnnotationFieldManager     = "tazuna.pepabo.com/field-manager"
	// AnnotationNamespaceOrigin has a NamespaceOrigin.
	AnnotationNamespaceOrigin = "tazuna.pepabo.com/namespace-origin"
	// AnnotationDeleteHooks has a list of ReleaseHooks as JSON.
	AnnotationDeleteHooks = "tazuna.pepabo.com/delete-hooks"
	// ProjectLabel is on the first object of a record. It has the name of the tazuna.yaml with the
	// manifest, if that file has a name. With AnnotationRecordOf it is an annotation, since format 4.
	ProjectLabel = "tazuna.pepabo.com/project"
	// AnnotationShards is on the first object of a record. It has the number of objects that the
	// record consists of; one if it is missing.
	AnnotationShards = "tazuna.pepabo.com/shards"
	// AnnotationPartSize is on the first ConfigMap of a record, if a proxy has refused a part as too
	// large. It limits the bytes in each ConfigMap and Secret.
	AnnotationPartSize = "tazuna.pepabo.com/part-size"
	// AnnotationSession is the random name of the run that holds a Lease.
	AnnotationSession = "tazuna.pepabo.com/session"
)

// NamespaceOrigin says what has chosen the namespace of a record's objects. It is optional in format 5.
type NamespaceOrigin string

const (
	// FromFlag means that the last apply had -n, even if it had no effect.
	FromFlag NamespaceOrigin = "flag"
	// FromFiles means that the last apply had no -n, and that its files named all namespaces.
	FromFiles NamespaceOrigin = "files"
	// FromContext means that the files left the namespace open, and that an apply took it from the kubeconfig.
	FromContext NamespaceOrigin = "context"
)

// MayBeFlag reports whether the last apply may have had -n.
func (o NamespaceOrigin) MayBeFlag() bool { return o == FromFlag || o == "" }

// The values of Run.Result.
const (
	// ResultRunning is stored from the write-ahead of a run until its end. It stays if the run is killed.
	ResultRunning = "running"
	// ResultDone is for a run that succeeded.
	ResultDone = "done"
	// ResultPartial is for a run that applied only some of the changes.
	ResultPartial = "partial"
	// ResultFailed is for a run that didn't complete.
	ResultFailed = "failed"
	// ResultUndone is for a run that failed and was rolled back.
	ResultUndone = "undone"
	// ResultInterrupted is for a failed run whose rollback didn't end.
	ResultInterrupted = "interrupted"
)

// OperationDestroy is the name of a destroy in records and revisions.
const OperationDestroy = "destroy"

// OperationRollback is the Operation of a rollback.
const OperationRollback = "rollback"

// currentFormat is the last format of docs/reference/record.md that needs a conversion.
const currentFormat = 4

// Run describes the last run that wrote a record.
type Run struct {
	User        string    `json:"user,omitempty"`
	Host        string    `json:"host,omitempty"`
	PID         int       `json:"pid,omitempty"`
	Operation   string    `json:"operation,omitempty"`
	ToolVersion string    `json:"toolVersion,omitempty"`
	Time        time.Time `json:"time,omitzero"`
	PlanDigest  string    `json:"planDigest,omitempty"`
	Result      string    `json:"result,omitempty"`
	Session     string    `json:"session,omitempty"`
	// ListsHidden says that the run has left AnnotationHiddenValues complete.
	ListsHidden bool `json:"listsHidden,omitempty"`
	// HidesPasswords says that neither the record nor its history has a plain password. It is optional in format 5.
	HidesPasswords bool `json:"hidesPasswords,omitempty"`
	Origin
	// IsCancelled is set if the user has stopped the run. OldCopy is that of the Record.
	IsCancelled bool     `json:"cancelled,omitempty"`
	OldCopy     *OldCopy `json:"oldCopy,omitempty"`
	// HasFailedChanges is set if the manifest has changes of a failed run, and no run has succeeded with it since. The
	// failure may have been that of another manifest.
	HasFailedChanges bool `json:"failedChanges,omitempty"`
	// OutdatedUIDs has the first digits of the recorded UIDs whose objects a run has begun to create again.
	OutdatedUIDs []string `json:"outdatedUIDs,omitempty"`
	// DueRestarts has the counts of ExpectRestart, by the first digits of the UID. Optional in format 5.
	DueRestarts map[string]int `json:"dueRestarts,omitempty"`
	// TypedNamespaces are the values of -n that successful runs had, and that no object used. Optional in format 5.
	TypedNamespaces []string `json:"typedNamespaces,omitempty"`
	// Format is currentFormat if the annotations about environments are up to date. Writers of formats 1 to 3
	// have kept those annotations, but dropped this field.
	Format int `json:"format,omitempty"`
	// Earlier has the run before a RecordOnly run. In format 3, it also has those of other environments.
	Earlier []Run `json:"earlier,omitempty"`
}

// MaxOverrides limits Origin.Overrides, which is part of an annotation.
const MaxOverrides = 100

// Origin links a run to its user, its files and its revision. Formats 1 and 2 have none.
type Origin struct {
	// Revision is the number of the run in the history; 0 if it has none.
	Revision int `json:"revision,omitempty"`
	// Environment is empty for a run without one.
	Environment string `json:"environment,omitempty"`
	// RecordOnly is set if the run has written no object and has stored no revision.
	RecordOnly bool `json:"recordOnly,omitempty"`
	// FollowsRollback is set if the run has only stored other overrides for the objects of a rollback. It is optional in format 5.
	FollowsRollback bool `json:"followsRollback,omitempty"`
	// Username is the name that the API server reported.
	Username string `json:"username,omitempty"`
	// Uncommitted is set if the files differed from Commit.
	Commit      string `json:"commit,omitempty"`
	Uncommitted bool   `json:"uncommitted,omitempty"`
	// CommitTime orders two commits if a clone lacks one of them.
	CommitTime time.Time `json:"commitTime,omitzero"`
	// Overrides names flags such as "--set image.tag", without their values.
	Overrides []string `json:"overrides,omitempty"`
}

// RunInfo holds the caller's data about a run, for the annotations. An empty DefaultNamespace or
// FieldManager doesn't change the recorded one. Result describes the end of the run. By default it
// is ResultDone after a final save, and ResultFailed otherwise.
type RunInfo struct {
	DefaultNamespace, FieldManager string
	// NamespaceOrigin, Source and Repository replace the recorded ones, unless they are empty. So does IsInstallation,
	// unless it is nil.
	NamespaceOrigin    NamespaceOrigin
	Source, Repository string
	IsInstallation     *bool
	// IgnoredNamespace is the value of -n, if no object of the manifest uses it.
	IgnoredNamespace string
	// DeleteHooks replaces the recorded hooks; nil doesn't change them.
	DeleteHooks []ReleaseHooks
	// CreatedNamespaces and ChartDefinitions replace the recorded ones; nil doesn't change them.
	CreatedNamespaces []CreatedNamespace
	ChartDefinitions  []string
	// Renderings replaces the recorded ones; nil doesn't change them.
	Renderings []Rendering
	// Project is the value of ProjectLabel; an empty one doesn't change the label.
	Project            string
	PlanDigest, Result string
}

// lastRun reads the annotation. A damaged one gives an empty Run.
func lastRun(u *unstructured.Unstructured) Run {
	r := Run{}
	if err := json.Unmarshal([]byte(u.GetAnnotations()[AnnotationLastRun]), &r); err != nil {
		return Run{}
	}
	return r
}

// encode returns the annotation's value.
func (r Run) encode() string {
	r.Time = r.Time.UTC().Truncate(time.Second)
	text, _ := json.Marshal(r) // strings, a number and a time always encode
	return string(text)
}

// Effective returns the run that the objects come from. It skips a RecordOnly run after a successful one.
func (r Run) Effective() Run {
	n := len(r.Earlier)
	if n > 0 && r.RecordOnly && r.Result == ResultDone {
		previous := r.Earlier[n-1]
		if isSuccess(previous.Result) {
			return previous
		}
	}
	return r
}

// MayHideWrites reports whether objects may have writes that the record lacks. A killed run leaves such
// writes, and only a complete run is sure to record them.
func (r Run) MayHideWrites() bool { return r.Result != "" && r.Result != ResultDone }

// keepFor returns the value of Earlier for the run that follows r.
func (r Run) keepFor(next Origin) []Run {
	r = r.Effective()
	if !next.RecordOnly || r.Time.IsZero() {
		return nil
	}
	r.Overrides = nil
	return []Run{{User: r.User, Operation: r.Operation, Time: r.Time, Result: r.Result, Origin: r.Origin}}
}
