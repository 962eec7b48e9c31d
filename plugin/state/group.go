package state

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// group has the records that are stored under one name. That is one record, unless format 3 or
// a user with a limited role has stored several environments together.
type group struct {
	manifest string
	// blank has the facts that all records of the group have in common.
	blank   Record
	records map[string]*Record
	// mayHaveNewerBodies is set if the bodies that were read lack an applied object.
	mayHaveNewerBodies bool
}

// facts are the parts of a record that AnnotationEnvironments has for each environment.
type facts struct {
	LastRun           Run                `json:"lastRun,omitzero"`
	Commit            string             `json:"commit,omitempty"`
	SyncedAt          time.Time          `json:"syncedAt,omitzero"`
	DefaultNamespace  string             `json:"defaultNamespace,omitempty"`
	NamespaceOrigin   NamespaceOrigin    `json:"namespaceOrigin,omitempty"`
	FieldManager      string             `json:"fieldManager,omitempty"`
	DeleteHooks       []ReleaseHooks     `json:"deleteHooks,omitempty"`
	IsUnclear         bool               `json:"unclear,omitempty"`
	IsInstallation    bool               `json:"installation,omitempty"`
	Source            string             `json:"source,omitempty"`
	Repository        string             `json:"repository,omitempty"`
	CreatedNamespaces []CreatedNamespace `json:"createdNamespaces,omitempty"`
	ChartDefinitions  []string           `json:"chartDefinitions,omitempty"`
}

func (r *Record) facts() facts {
	return facts{
		LastRun:           r.LastRun,
		Commit:            r.GitCommitHash,
		SyncedAt:          r.LastSyncedAt,
		DefaultNamespace:  r.DefaultNamespace,
		NamespaceOrigin:   r.NamespaceOrigin,
		FieldManager:      r.FieldManager,
		DeleteHooks:       r.DeleteHooks,
		IsUnclear:         r.IsUnclear,
		IsInstallation:    r.IsInstallation,
		Source:            r.Source,
		Repository:        r.Repository,
		CreatedNamespaces: r.CreatedNamespaces,
		ChartDefinitions:  r.ChartDefinitions,
	}
}

func (r *Record) setFacts(f facts) {
	r.LastRun = f.LastRun
	r.Metadata = Metadata{f.Commit, f.SyncedAt}
	r.IsUnclear = f.IsUnclear
	r.DefaultNamespace = f.DefaultNamespace
	r.FieldManager = f.FieldManager
	r.DeleteHooks = f.DeleteHooks
	r.IsInstallation = f.IsInstallation
	r.Source = f.Source
	r.Repository = f.Repository
	r.NamespaceOrigin = f.NamespaceOrigin
	r.CreatedNamespaces = f.CreatedNamespaces
	r.ChartDefinitions = f.ChartDefinitions
}

// readFacts reads AnnotationEnvironments. A damaged one counts as missing.
func readFacts(first *unstructured.Unstructured) (all map[string]facts) {
	if json.Unmarshal([]byte(first.GetAnnotations()[AnnotationEnvironments]), &all) != nil {
		return nil
	}
	return all
}

// readMembers returns the marks of AnnotationMembers with their environments. The value is the
// environment's own content hash after a "=", or empty.
func readMembers(shards []*shard) map[string]map[string]string {
	members := map[string]map[string]string{}
	for _, s := range shards {
		var lists map[string]string
		if json.Unmarshal([]byte(s.annotation(AnnotationMembers)), &lists) != nil {
			continue // its entries are assigned like those of format 3
		}
		for qualifier, list := range lists {
			for word := range strings.FieldsSeq(list) {
				mark, _, _ := strings.Cut(word, "=")
				if members[mark] == nil {
					members[mark] = map[string]string{}
				}
				members[mark][qualifier] = word[len(mark):]
			}
		}
	}
	return members
}

func newEmptyGroup(at Address) *group {
	d, _ := newDraft(at.Name(), nil)
	g := (&Store{RecordNamespace: at.RecordNamespace}).newGroup(newRecord(d, nil), d, storedBodies{})
	g.manifest = at.Manifest
	return g
}

// newGroup divides the content of a name's objects into records.
func (s *Store) newGroup(whole *Record, d *draft, bodies storedBodies) *group {
	g := &group{manifest: d.manifest, records: map[string]*Record{}, blank: Record{
		RecordNamespace: s.RecordNamespace,
		Project:         whole.Project,
		Labels:          whole.Labels,
		Damaged:         whole.Damaged,
		PartBytes:       whole.PartBytes,
		revision:        whole.revision,
		configMap:       whole.configMap,
	}}
	if !whole.Exists {
		return g
	}
	g.manifest = cmp.Or(d.first().annotation(AnnotationRecordOf), d.manifest)
	if qualifier, ok := findSoleEnvironment(d.first().live); ok {
		g.records[qualifier] = whole
	} else {
		g.divide(whole, d, s.Namespaces)
	}
	for qualifier, rec := range g.records {
		own := bodies.selectEntries(qualifier)
		if len(own) > 0 {
			rec.fill(own, s.LazyBodies)
		}
		rec.Renderings = bodies.selectRenderings(qualifier, g, rec.LastRun.Effective().Environment == whole.LastRun.Effective().Environment)
		rec.OldCopy = rec.LastRun.OldCopy
		rec.Freeze = readFreeze(d.first(), qualifier)
		rec.Manifest = g.manifest
		rec.Qualifier = qualifier
		rec.name = s.RecordNamespace.newAddress(g.manifest, "", d.manifest).name
		for i := range rec.Entries {
			rec.Entries[i].Key.Manifest = g.manifest
			rec.Entries[i].environments = nil
		}
	}
	return g
}

// divide gives each environment its entries and facts.
func (g *group) divide(whole *Record, d *draft, declared map[string]string) {
	stored := readFacts(d.first().live)
	isOld := whole.LastRun.Format < currentFormat
	members := readMembers(d.shards)
	entries := map[string][]Entry{}
	var unassigned []Entry
	for _, e := range whole.Entries {
		var owners map[string]string
		if len(members) > 0 {
			owners = members[foundMark(e.Key)]
		}
		qualifiers := slices.Collect(maps.Keys(owners))
		if len(e.environments) > 0 && (isOld || owners == nil) {
			qualifiers = e.environments
			owners = nil
		}
		for _, qualifier := range qualifiers {
			entries[qualifier] = append(entries[qualifier], e.withOwnHash(owners[qualifier]))
		}
		if len(qualifiers) == 0 {
			unassigned = append(unassigned, e)
		}
	}
	known := listEnvironments(d.first().live)
	assign(entries, unassigned, whole, known, declared)
	for _, qualifier := range known {
		_, found := entries[qualifier]
		if !found && (!isOld || len(whole.Entries) == 0) { // a chart may have only hooks
			entries[qualifier] = nil
		}
	}
	for qualifier, list := range entries {
		g.records[qualifier] = whole.WithEntries(list)
	}
	for qualifier, rec := range g.records {
		f, found := stored[qualifier]
		if !found || isOld {
			f = g.deriveFacts(qualifier, whole, f, len(known))
		}
		rec.setFacts(f)
	}
}

// withOwnHash returns the entry of an environment that has applied another content than the last one.
func (e Entry) withOwnHash(suffix string) Entry {
	hash, differs := strings.CutPrefix(suffix, "=")
	if !differs {
		return e
	}
	if len(e.Hidden) > 0 {
		e.Secrecy = HiddenUnread
	}
	return Entry{Key: e.Key, ContentHash: hash, Secrecy: e.Secrecy}
}

// open returns the record at an address, which may not exist.
func (g *group) open(at Address) *Record {
	if at.succession != nil {
		g = g.withSuccession(at.Qualifier, at.succession)
	}
	rec := new(*cmp.Or(g.records[at.Qualifier], &g.blank))
	rec.Manifest = at.Manifest
	rec.Qualifier = at.Qualifier
	rec.name = at.name
	rec.succession = at.succession
	rec.group = g
	return rec
}

// isOfOthers reports whether only other environments have objects in a namespace.
func (g *group) isOfOthers(namespace, qualifier string) bool {
	users := g.findUsers(namespace)
	return len(users) > 0 && !slices.Contains(users, qualifier)
}

// findUsers returns the environments with objects in a namespace.
func (g *group) findUsers(namespace string) (qualifiers []string) {
	for qualifier, rec := range g.records {
		if rec.namespaces.Has(namespace) {
			qualifiers = append(qualifiers, qualifier)
		}
	}
	return qualifiers
}

// Neighbours returns the other environments that are stored in the objects of this record, sorted.
func (r *Record) Neighbours() []string {
	if r.group == nil {
		return nil
	}
	return sets.List(sets.KeySet(r.group.records).Delete(r.Qualifier))
}

// NeedsMigration reports whether the record shares its objects with that of another known environment.
func (r *Record) NeedsMigration() bool {
	return !r.IsUnclear &&
		slices.ContainsFunc(r.Neighbours(), func(qualifier string) bool { return !r.group.records[qualifier].IsUnclear })
}

// FindEnvironments returns those of this record and its Neighbours that list an object. For any other
// object it returns the only environment with objects in its namespace, or else "".
func (r *Record) FindEnvironments(ref object.Ref) (qualifiers []string) {
	if r.group == nil {
		return []string{r.Qualifier}
	}
	for qualifier, rec := range r.group.records {
		if _, isListed := rec.Find(ref); isListed {
			qualifiers = append(qualifiers, qualifier)
		}
	}
	if qualifiers != nil {
		return qualifiers
	}
	users := r.group.findUsers(ref.Namespace)
	if len(users) == 1 {
		return users
	}
	return []string{""}
}
