package history

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Result is how the run of a revision ended.
type Result string

// The results of a revision.
const (
	Done        Result = "done"
	Partial     Result = "partial" // the run succeeded for the objects that the user selected
	Failed      Result = "failed"
	Interrupted Result = "interrupted" // the run was cancelled or killed
	RolledBack  Result = "rolled-back" // the run failed, and --atomic restored the objects
	Running     Result = "running"
)

// FromRecord is the value of Revision.Imported for a record that was written without a history.
const FromRecord = "record"

// Revision describes one run that changed the objects of a manifest.
type Revision struct {
	Number    int       `json:"revision"`
	Time      time.Time `json:"time,omitzero"`
	Result    Result    `json:"result"`
	Operation string    `json:"operation,omitempty"`
	// User is the name that the API server reported. Otherwise it is the result of LocalUser.
	User string `json:"user,omitempty"`
	// Uncommitted is set if the files differed from Commit.
	Commit      string `json:"commit,omitempty"`
	Uncommitted bool   `json:"uncommitted,omitempty"`
	JobURL      string `json:"jobURL,omitempty"`
	Message     string `json:"message,omitempty"`
	Environment string `json:"environment,omitempty"`
	// Counts are those of the plan if the run didn't store its end.
	Counts Counts  `json:"counts"`
	Charts []Chart `json:"charts,omitempty"`
	Drift  []Drift `json:"drift,omitempty"`
	// Overrides are the flags that changed the build.
	Overrides []Override `json:"overrides,omitempty"`
	// Imported names the source of a revision that no run has stored: FromRecord, or a Helm release.
	Imported string `json:"imported,omitempty"`
	// HelmStatus is only set for a release that Helm still owns, so it is never stored.
	HelmStatus string `json:"helmStatus,omitempty"`
	// RollbackTo is the revision that a rollback restored, and RollbackFrom the one that it left.
	RollbackTo   int `json:"rollbackTo,omitempty"`
	RollbackFrom int `json:"rollbackFrom,omitempty"`
	// FilesDigest is the Digest of the built objects. It is empty if the run had no files.
	FilesDigest string `json:"filesDigest,omitempty"`
	// Leftover are the recorded objects that the files of the revision didn't have.
	Leftover []object.Ref `json:"leftover,omitempty"`
	Settings Settings     `json:"settings,omitzero"`
}

// Counts has the number of objects that a run wrote, and of those that failed or were refused.
type Counts struct {
	Created int `json:"created"`
	Updated int `json:"updated"`
	Deleted int `json:"deleted"`
	Failed  int `json:"failed"`
}

// Chart is the chart of one release. Name and versions may be empty if the program helmfile rendered it.
type Chart struct {
	Release    string `json:"release"`
	Namespace  string `json:"namespace,omitempty"`
	Name       string `json:"name,omitempty"`
	Version    string `json:"version,omitempty"`
	AppVersion string `json:"appVersion,omitempty"`
	// RollbackHooks names the hooks that Helm would run for a rollback: event and object.
	RollbackHooks []string `json:"rollbackHooks,omitempty"`
}

// valuesFlag is the Flag of an Override that is a file.
const valuesFlag = "values"

// Override is one image of --image, one file of --values, or one key of --set or one of its variants.
type Override struct {
	Flag string `json:"flag"`
	// Key is the name of the image, the path of the file, or the key of the value.
	Key   string `json:"key"`
	Image string `json:"image,omitempty"`
	// Hash is a keyed hash of the value or of the file. It is empty if the run couldn't read the cluster's hash key.
	Hash string `json:"hash,omitempty"`
	// Value is that of a key, if it may be stored. It is optional in format 5, as is Reuse.
	Value json.RawMessage `json:"value,omitempty"`
	Reuse Reuse           `json:"reuse,omitzero"`
	// Unshown is a value that no object has. It only becomes Value if the history has it already.
	Unshown json.RawMessage `json:"-"`
	// Source is zero if the user has typed the flag.
	Source ImageSource `json:"source,omitzero"`
}

// Reuse has the facts about a key that only --keep-set needs.
type Reuse struct {
	// Replaces is that of override.Kept.
	Replaces string `json:"replaces,omitempty"`
	// OfFiles is a keyed hash of the value that the files had when the key was set.
	OfFiles string `json:"ofFiles,omitempty"`
	// ShownIn is the object that has the value unmasked. It is zero for a boolean or a short number.
	ShownIn object.Ref `json:"shownIn,omitzero"`
}

// ImageSource is the revision from which a run has taken an image or a value. Environment is only set by --images-from.
type ImageSource struct {
	Environment string `json:"environment,omitempty"`
	Revision    int    `json:"revision"`
	// Manifest is set if the revision belongs to another manifest.
	Manifest string `json:"manifest,omitempty"`
}

// String returns a text such as "revision 7 of environment staging", or "" for the zero value.
func (s ImageSource) String() string {
	switch {
	case s.Revision == 0:
		return ""
	case s.Manifest != "":
		return fmt.Sprintf("revision %d of manifest %s", s.Revision, s.Manifest)
	case s.Environment == "":
		return fmt.Sprintf("revision %d", s.Revision)
	}
	return fmt.Sprintf("revision %d of environment %s", s.Revision, s.Environment)
}

// Drift is a change in the cluster that a run overwrote. It has no value, because that may be secret.
type Drift struct {
	Object string `json:"object"`
	// Path is empty for an object that was deleted.
	Path     string   `json:"path,omitempty"`
	Managers []string `json:"managers,omitempty"`
}

// Settings has the data besides the objects that a rollback needs. It must not be printed.
type Settings struct {
	DefaultNamespace string               `json:"defaultNamespace,omitempty"`
	FieldManager     string               `json:"fieldManager,omitempty"`
	Renderings       []state.Rendering    `json:"renderings,omitempty"`
	DeleteHooks      []state.ReleaseHooks `json:"deleteHooks,omitempty"`
	// Rules are the user's rules as a document of kapp's Config.
	Rules string `json:"rules,omitempty"`
	// Input is the type of the last input with files. It is optional in format 5.
	Input Input `json:"input,omitempty"`
	// SetImages has the names of the images that a run without files has set. It is optional in format 5.
	SetImages []string `json:"setImages,omitempty"`
	// RecreateRuns is set if the run recreated changed Jobs, as runs of a tazuna.yaml do.
	RecreateRuns bool `json:"recreateRuns,omitempty"`
	// RestartsStale is set if the run had --restart-stale. It is optional in format 5.
	RestartsStale bool `json:"restartsStale,omitempty"`
	// KeepsStale is set if the user had turned restarts off. It is optional in format 5.
	KeepsStale bool `json:"keepsStale,omitempty"`
	// IsAnnounced is set if the run marks its record as running before it writes an object. Such a run also
	// notes which objects became ready.
	IsAnnounced bool `json:"announced,omitempty"`
	// KeepsNoSecrets is set if the run kept no earlier secret values. Runs without files then keep none either.
	KeepsNoSecrets bool `json:"keepsNoSecrets,omitempty"`
	// Overwritten has the hashes of the secret values of others that the run has overwritten, by namespace. It is optional
	// in format 5.
	Overwritten map[string][]string `json:"overwritten,omitempty"`
	// Started is the exact start of the run, which all its manifests share. It is optional in format 5.
	Started time.Time `json:"started,omitzero"`
	// DependsOn has the manifests that this one waited for.
	DependsOn []string `json:"dependsOn,omitempty"`
	// FileImages has the images that the files had when an override was chosen, by its name.
	FileImages map[string][]string `json:"fileImages,omitempty"`
	// CommitTime is that of Revision.Commit.
	CommitTime time.Time `json:"commitTime,omitzero"`
	// Replaced are the objects that the run has deleted and created again. A rollback may replace them too.
	Replaced []object.Ref `json:"replaced,omitempty"`
	// Hooks are those that the run had to run. A rollback lists the objects of hooks that it leaves or restores.
	Hooks []Hook `json:"hooks,omitempty"`
	// RanBefore has the marks of the entries, see state.Entry, by Ref.String. It is optional in format 5.
	RanBefore map[string]string `json:"ranBefore,omitempty"`
	// IsRejected is set if the server rejected the run before its first write, or if the run was killed before it stored
	// its revision. The other settings are then those of the revision before.
	IsRejected bool `json:"rejected,omitempty"`
	// FailedWith is set if the run has failed as a whole, even if this revision is good. It has the other manifests that
	// the run has changed, or in which it has failed.
	FailedWith []string `json:"failedWith,omitempty"`
	// DroppedSince is the start of the oldest good revision that was dropped between this one and the one before.
	DroppedSince time.Time `json:"droppedSince,omitzero"`
	// Unfinished is zero once the run has succeeded.
	Unfinished Unfinished `json:"unfinished,omitzero"`
}

// Input tells what a run without files would skip. It is empty if that is unknown.
type Input string

// The types of inputs.
const (
	PlainInput       Input = "plain"
	InputWithGuards  Input = "tazuna.yaml"
	InputWithUpgrade Input = "upgrade-hooks"
)

// Unfinished has the facts that a later run needs to undo a failed or interrupted one.
type Unfinished struct {
	// Created are the objects that didn't exist before the run. Other objects that are new to the record were adopted.
	Created []object.Ref `json:"created,omitempty"`
	// HasUnwritten is set if a cancelled run didn't reach all objects.
	HasUnwritten bool `json:"hasUnwritten,omitempty"`
}

// HideValues returns the revision for printing, without the random texts in the values of --set.
func (r Revision) HideValues(m mask.Masker) Revision {
	r.Overrides = slices.Clone(r.Overrides)
	for i, o := range r.Overrides {
		r.Overrides[i].Value = m.HideRandomTextsInJSON(o.Value)
	}
	return r
}

// IsGood reports whether the run succeeded.
func (r Revision) IsGood() bool { return r.Result == Done || r.Result == Partial }

// HasRunFailed reports whether the run hasn't succeeded, in this manifest or in another one.
func (r Revision) HasRunFailed() bool { return !r.IsGood() || len(r.Settings.FailedWith) > 0 }

// IsTakeover reports whether the revision describes objects of Helm or of another manifest, and no run.
func (r Revision) IsTakeover() bool { return r.Imported != "" && r.Imported != FromRecord }

// StartTime returns the most exact time that is known for the run.
func (r Revision) StartTime() time.Time {
	if r.Settings.Started.IsZero() {
		return r.Time
	}
	return r.Settings.Started
}

// RunID is equal for the revisions that one run has stored. It is zero if the run is unknown.
type RunID struct {
	operation, environment, message, user, jobURL string
	startNanos                                    int64
}

// RunID identifies the run of the revision.
func (r Revision) RunID() RunID {
	if r.Time.IsZero() {
		return RunID{}
	}
	return RunID{r.Operation, r.Environment, r.Message, r.User, r.JobURL, r.StartTime().UnixNano()}
}

// IsSameRun reports whether one run has stored two revisions of different manifests.
func (r Revision) IsSameRun(other Revision) bool {
	return !r.Time.IsZero() && r.RunID() == other.RunID()
}

// ListImages returns the overrides of images by name.
func (r Revision) ListImages() map[string]string {
	images := map[string]string{}
	for _, o := range r.Overrides {
		if o.Image != "" {
			images[o.Key] = o.Image
		}
	}
	return images
}

// Digest identifies a set of objects by their content hashes.
func Digest(hashes map[object.Ref]string) string {
	sum := sha256.New()
	for _, ref := range slices.SortedFunc(maps.Keys(hashes), object.CompareRefs) {
		_, _ = fmt.Fprintln(sum, ref, hashes[ref]) // a hash can't fail
	}
	return hex.EncodeToString(sum.Sum(nil))[:2*hashDigits]
}

// LocalUser marks the name of an account on the machine of a run, which no server has verified.
func LocalUser(name string) string {
	if name == "" {
		return ""
	}
	return name + " (local)"
}

// DescribeLastRun returns the facts that a record has about the last run that wrote it. Number is 0
// if that run stored no revision, and Time is zero if the record names no run.
func DescribeLastRun(rec *state.Record) Revision {
	run := rec.LastRun
	r := Revision{
		Number:      run.Revision,
		Time:        run.Time,
		Result:      Failed,
		Operation:   run.Operation,
		User:        cmp.Or(run.Username, LocalUser(run.User)),
		Commit:      run.Commit,
		Uncommitted: run.Uncommitted,
	}
	switch run.Result {
	case state.ResultDone, "": // the original tool records no result
		r.Result = Done
		r.Commit = cmp.Or(r.Commit, rec.GitCommitHash)
	case state.ResultPartial:
		r.Result = Partial
	case state.ResultUndone:
		r.Result = RolledBack
	case state.ResultInterrupted:
		r.Result = Interrupted
	case state.ResultRunning:
		r.Result = Running
	}
	if run.IsCancelled && r.Result != RolledBack {
		r.Result = Interrupted
	}
	return r
}
