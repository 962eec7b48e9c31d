package saved

import (
	"time"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Kind is the kind of a saved plan. Its API version is that of report.Plan.
const Kind = "SavedPlan"

// File is a saved plan.
type File struct {
	APIVersion  string    `json:"apiVersion"`
	Kind        string    `json:"kind"`
	Created     time.Time `json:"created"`
	ToolVersion string    `json:"toolVersion"`
	// Format is currentFormat. A plan of any format is compared in the same way.
	Format int `json:"format,omitempty"`
	// Cluster is the cluster that the plan was made for.
	Cluster Cluster `json:"cluster"`
	// Flags are the flags that affect the plan, by name, with the user's values.
	Flags map[string][]string `json:"flags,omitempty"`
	// Values are the keys of --set and --set-string. Apply needs these flags again.
	Values []Value `json:"values,omitempty"`
	// Images are those that --keep-images and --images-from have found.
	Images []Image `json:"images,omitempty"`
	// KeyedBy is the source of the key for the digests.
	KeyedBy KeySource `json:"keyedBy,omitempty"`
	// Manifests and Objects are in the order of the plan.
	Manifests []Manifest `json:"manifests"`
	Objects   []Object   `json:"objects"`
	// Releases describes how charts were rendered, so that apply renders them in the same way.
	Releases []Release `json:"releases,omitempty"`
	// Hooks is the digest of the chart hooks. It is empty without hooks.
	Hooks string `json:"hooks,omitempty"`
	// Report is the masked output for people and other tools. Apply checks that it shows the changes.
	Report *report.Plan `json:"report"`

	// leftToCluster has the fields of each object whose values don't count. Only Make sets it.
	leftToCluster map[object.Ref][]fieldpath.Path
}

const currentFormat = 2

// Cluster identifies a cluster. UID is the uid of namespace kube-system. If the user can't read it,
// UID is empty and the server's address is compared instead.
type Cluster struct {
	UID     string `json:"uid,omitempty"`
	Server  string `json:"server"`
	Context string `json:"context,omitempty"`
}

// Value is one key of --set or --set-string.
type Value struct {
	Flag string `json:"flag"`
	Key  string `json:"key"`
	// Hash is a keyed hash of the value. It is empty in a plan without a key, where only the digests of
	// the objects bind the value.
	Hash string `json:"hash,omitempty"`
}

// Image stands for --image NAME=IMAGE in one manifest.
type Image struct {
	Manifest string `json:"manifest"`
	Name     string `json:"name"`
	Image    string `json:"image"`
	// Revision had the image in Environment, which is empty for the environment of the plan.
	Environment string `json:"environment,omitempty"`
	Revision    int    `json:"revision"`
	// FromManifest is set if Revision belongs to another manifest.
	FromManifest string `json:"fromManifest,omitempty"`
	// FileImages are the images that the files had when a kept image was chosen.
	FileImages []string `json:"fileImages,omitempty"`
}

// Release is a release of a chart. Namespace is empty for the namespace of the run.
type Release struct {
	Manifest  string `json:"manifest"`
	Name      string `json:"name"`
	Namespace string `json:"namespace,omitempty"`
	// Revision is 1 for an installation and higher for an upgrade.
	Revision int `json:"revision"`
	// Exists is set if the release was installed before.
	Exists bool `json:"exists,omitempty"`
}

// Manifest has the changes of a record that don't come from its objects.
type Manifest struct {
	Name string `json:"name,omitempty"`
	// Repair is the reason to write the record although no object changes.
	Repair string `json:"repair,omitempty"`
	// Gone has the state keys that are removed from the record.
	Gone []string `json:"gone,omitempty"`
}

// Object has the digests of one object, in hexadecimal.
type Object struct {
	Manifest  string  `json:"manifest,omitempty"`
	Group     string  `json:"group,omitempty"`
	Kind      string  `json:"kind"`
	Namespace string  `json:"namespace,omitempty"`
	Name      string  `json:"name"`
	Op        plan.Op `json:"op,omitempty"`
	// Input is the digest of the built object; empty for a deletion.
	Input string `json:"input,omitempty"`
	// HasGenerated is set if a chart generates fields of the object. Apply finds these fields itself.
	HasGenerated bool `json:"hasGenerated,omitempty"`
	// Ordinal tells objects with generated names apart. It counts them from 1.
	Ordinal int `json:"ordinal,omitempty"`
	Effect
	// Fixed is the Effect without the fields that are left to the cluster. It is nil if the object
	// has none.
	Fixed *Effect `json:"fixed,omitempty"`
}

// Effect identifies the change of one object.
type Effect struct {
	// Seen is the digest of the compared part of the live object. It is empty if the object is
	// missing or unchanged.
	Seen string `json:"seen,omitempty"`
	// Intent is the digest of the request. It is empty if nothing is written.
	Intent string `json:"intent,omitempty"`
}

// KeySource is the source of the key for the digests.
type KeySource string

// The sources of a key. A plan without secrets may have digests without a key.
const (
	KeyNone        KeySource = ""
	KeyCluster     KeySource = "cluster"     // the hash key in the cluster
	KeyEnvironment KeySource = "environment" // TAZUNA_PLAN_KEY
)
