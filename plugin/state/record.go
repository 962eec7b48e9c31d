package state

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Record lists the objects that a manifest has installed in one environment. It doesn't change after it
// was read from the cluster.
type Record struct {
	Manifest        string
	RecordNamespace RecordNamespace
	// Freeze is nil unless a user has stopped deployments.
	Freeze *Freeze
	// Qualifier is that of the Address. If it is empty, IsUnclear may be set: formats 1 to 3 have then left the
	// entries, which may belong to any environment.
	Qualifier string
	IsUnclear bool
	// IsInstallation, Source and Repository are the values of the annotations with these names.
	IsInstallation     bool
	Source, Repository string
	// Siblings are the records of the manifest's other environments. Only Find sets them.
	Siblings []Address
	// OldCopy is set while a rename or a migration hasn't deleted the record that this one replaces.
	OldCopy *OldCopy
	// IsOfHelm is set for a release of Helm that is read as a record. It is never stored.
	IsOfHelm bool
	// Exists reports whether the cluster has this record. If not, it is empty.
	Exists bool
	// Entries are sorted by state key. In records of the original tool an object can have several,
	// one for each API version.
	Entries []Entry
	Metadata
	// DefaultNamespace is the namespace of objects whose manifest has none. FieldManager is the
	// field manager of the last apply. Both are empty in records of the original tool.
	DefaultNamespace, FieldManager string
	NamespaceOrigin                NamespaceOrigin
	// CreatedNamespaces and ChartDefinitions are the values of their annotations. Formats 1 to 4 store neither.
	CreatedNamespaces []CreatedNamespace
	ChartDefinitions  []string
	// DeleteHooks are hooks of charts that run when their release is deleted.
	DeleteHooks []ReleaseHooks
	// Renderings describe how the charts of releases were rendered. Records of format 1, and
	// those without bodies, have none.
	Renderings []Rendering
	// Project is the name of the tazuna.yaml with the manifest; empty if it has none.
	Project string
	// Labels are those of the last run with files.
	Labels Labels
	// LastRun is the last run that wrote the record; zero if unknown.
	LastRun Run
	// Damaged are the parts that can't be read. While there are any, the record must not be used
	// to delete objects.
	Damaged []DamagedEntry
	// BodiesKnown reports whether the last-applied bodies could be read.
	BodiesKnown bool
	// BodiesLost reports that a Secret with bodies is missing or damaged, although this tool wrote
	// the record. The next write recreates it.
	BodiesLost bool
	// BodiesErr is set if the request for the bodies has failed, so that a later one may get them.
	BodiesErr error
	// PartBytes is the value of AnnotationPartSize, or 0.
	PartBytes int
	// Notes are warnings about parts that couldn't be used.
	Notes []string

	// index finds entries by identity, and namespaced finds entries with a namespace by their
	// identity without it.
	index, namespaced map[object.Ref][]int
	revision          string
	bodiesVersion     string
	// legacy are the entries with data keys in the older encoding.
	legacy []Key
	// configMap is the name of the record's first ConfigMap, which may not exist yet.
	configMap  string
	namespaces sets.Set[string]
	// name and succession are those of the Address. group has all records under that name.
	name       string
	succession *succession
	group      *group
	// plain and ownName are the places that Find has found for the record.
	plain   *group
	ownName string
}

// Address returns the address at which the record is read and written.
func (r *Record) Address() Address {
	return Address{r.Manifest, r.Qualifier, r.name, r.succession, r.RecordNamespace}
}

// Namespaces returns the namespaces of the objects, sorted.
func (r *Record) Namespaces() []string { return sets.List(r.namespaces) }

// RecordOf builds a Record from entries that are stored in another way, such as the release of a
// package. This package neither reads nor writes such a record, and it isn't an ApplySet.
func RecordOf(manifest string, entries []Entry) *Record {
	r := &Record{Manifest: manifest, Exists: true, Entries: entries, BodiesKnown: true}
	r.indexEntries()
	return r
}

// Find returns the entry of an object, even if it was applied with another API version. For a
// cluster-scoped object it also finds an entry with a namespace, as the original tool writes it.
func (r *Record) Find(ref object.Ref) (Entry, bool) {
	found := r.lookup(ref)
	if len(found) == 0 {
		return Entry{}, false
	}
	best := found[0]
	for _, i := range found[1:] {
		if r.Entries[best].ContentHash == "" || r.Entries[i].HasBody() {
			best = i
		}
	}
	return r.Entries[best], true
}

// Without returns the record without the entries of some objects.
func (r *Record) Without(objects map[object.Ref]bool) *Record {
	return r.WithEntries(slice.Filter(r.Entries, func(e Entry) bool { return !objects[e.Key.Ref()] }))
}

// WithEntries returns the record with other entries, which are sorted by state key.
func (r *Record) WithEntries(entries []Entry) *Record {
	out := *r
	out.Entries = entries
	out.indexEntries()
	return &out
}

// Revision changes with every write of the record's ConfigMaps. Two records with the same revision
// list the same objects.
func (r *Record) Revision() string { return r.revision }

// HasChangedSince reports whether a run has written the record or its bodies since an earlier read.
func (r *Record) HasChangedSince(earlier *Record) bool {
	areBodiesKnown := r.bodiesVersion != "" && earlier.bodiesVersion != ""
	return r.revision != earlier.revision || (areBodiesKnown && r.bodiesVersion != earlier.bodiesVersion)
}

// UID identifies the record and so its cluster; empty if the record doesn't exist.
func (r *Record) UID() string {
	uid, _, _ := strings.Cut(r.revision, "@")
	return uid
}

// lookup returns the indexes of all entries of an object.
func (r *Record) lookup(ref object.Ref) []int {
	if ref.Namespace != "" {
		return r.index[ref]
	}
	return slices.Concat(r.index[ref], r.namespaced[ref])
}

// indexEntries builds the indexes for lookup.
func (r *Record) indexEntries() {
	r.namespaces = collectNamespaces(r.Entries)
	r.index = make(map[object.Ref][]int, len(r.Entries))
	r.namespaced = make(map[object.Ref][]int, len(r.Entries))
	for i, e := range r.Entries {
		ref := e.Key.Ref()
		r.index[ref] = append(r.index[ref], i)
		bare := withoutNamespace(ref)
		if bare != ref {
			r.namespaced[bare] = append(r.namespaced[bare], i)
		}
	}
}

// joinVersions joins uid and resourceVersion of each ConfigMap.
func joinVersions(shards []*shard) string {
	var parts []string
	for _, s := range shards {
		if s.live != nil {
			parts = append(parts, string(s.live.GetUID())+"@"+s.live.GetResourceVersion())
		}
	}
	return strings.Join(parts, " ")
}
