package compare

import (
	"encoding/json"
	"fmt"
	"slices"
	"sort"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// Owner is an entry of managedFields.
type Owner struct {
	Author Author
	Fields *fieldpath.Set
	Raw    metav1.ManagedFieldsEntry
	// renamed reports that Fields has other field names than Raw, see foldStringData. The server
	// wouldn't find such fields when they are removed.
	renamed bool
}

// Owners reads managedFields. An invalid entry is an error, since the tool could overwrite another
// user's value otherwise.
func Owners(live map[string]any) ([]Owner, error) {
	meta, _ := live["metadata"].(map[string]any)
	raw, ok := meta["managedFields"]
	if !ok {
		return nil, nil
	}
	data, err := json.Marshal(raw)
	if err != nil {
		return nil, fmt.Errorf("read managedFields: %w", err)
	}
	var entries []metav1.ManagedFieldsEntry
	if err := json.Unmarshal(data, &entries); err != nil {
		return nil, fmt.Errorf("read managedFields: %w", err)
	}
	return ParseOwners(entries)
}

// ParseOwners reads the entries of managedFields.
func ParseOwners(entries []metav1.ManagedFieldsEntry) ([]Owner, error) {
	out := make([]Owner, 0, len(entries))
	for _, e := range entries {
		set := fieldpath.NewSet()
		if e.FieldsV1 != nil {
			if err := set.FromJSON(e.FieldsV1.GetRawReader()); err != nil {
				return nil, fmt.Errorf("read managedFields of manager %q: %w", e.Manager, err)
			}
		}
		author := Author{Manager: e.Manager, Operation: string(e.Operation), Subresource: e.Subresource}
		if e.Time != nil {
			at := e.Time.UTC().Truncate(time.Second)
			author.Time = &at
		}
		folded := foldStringData(set)
		out = append(out, Owner{Author: author, Fields: folded, Raw: e, renamed: folded != set})
	}
	return out, nil
}

// foldStringData renames the fields in a Secret's stringData to data, where the server stores them.
// The server records an apply with stringData under the original names.
func foldStringData(set *fieldpath.Set) *fieldpath.Set {
	name := "stringData"
	if set.WithPrefix(fields.Name(name)).Empty() && !set.Has(fieldpath.MakePathOrDie(name)) {
		return set
	}
	out := fieldpath.NewSet()
	for p := range set.All() {
		p = p.Copy()
		if p[0].FieldName != nil && *p[0].FieldName == name {
			p[0] = fields.Name("data")
		}
		out.Insert(p)
	}
	return out
}

// WithFields returns a part of an entry.
func (o Owner) WithFields(part *fieldpath.Set) (Owner, error) {
	raw, err := part.ToJSON()
	if err != nil {
		return o, fmt.Errorf("encode the fields of manager %q: %w", o.Author.Manager, err)
	}
	o.Fields = part
	o.Raw.FieldsV1 = metav1.NewFieldsV1(string(raw))
	return o, nil
}

// Ownership returns the owners of a path. It distinguishes this tool, adopted managers whose fields
// it may take over without a conflict, and all others.
type Ownership struct {
	Manager string
	Adopted func(Author) bool
	Entries []Owner
	// Puts is true if the kind doesn't support patches. Then the server records the writes of this
	// tool as updates.
	Puts bool
}

// IsOurs reports whether an entry belongs to this tool's own applies.
func (o Ownership) IsOurs(a Author) bool {
	operation := metav1.ManagedFieldsOperationApply
	if o.Puts {
		operation = metav1.ManagedFieldsOperationUpdate
	}
	return a.Manager == o.Manager && a.Operation == string(operation) && a.Subresource == ""
}

// Others returns the owners of the path that are neither this tool nor adopted.
func (o Ownership) Others(f Finding) []Author {
	return o.Filter(f, func(a Author) bool { return !o.IsOurs(a) && !o.Adopted(a) })
}

// HasAdoptedOwner reports whether an adopted manager owns the path.
func (o Ownership) HasAdoptedOwner(f Finding) bool {
	return len(o.Filter(f, func(a Author) bool { return !o.IsOurs(a) && o.Adopted(a) })) > 0
}

// AllButUs returns all owners of the path except this tool. One of them may have written the live
// value.
func (o Ownership) AllButUs(f Finding) []Author {
	return o.Filter(f, func(a Author) bool { return !o.IsOurs(a) })
}

// Filter returns the owners of the path that keep accepts, sorted by name.
func (o Ownership) Filter(f Finding, keep func(Author) bool) []Author {
	var out []Author
	for _, e := range o.Entries {
		if keep(e.Author) && owns(e.Fields, f) {
			out = append(out, e.Author)
		}
	}
	sort.SliceStable(out, func(i, j int) bool { return out[i].Manager < out[j].Manager })
	return out
}

// Owned returns the fields of this tool's last apply.
func (o Ownership) Owned() *fieldpath.Set {
	set := fieldpath.NewSet()
	for _, e := range o.Entries {
		if o.IsOurs(e.Author) {
			set = set.Union(e.Fields)
		}
	}
	return set
}

// HasRenamedFields reports whether our entry has fields with other names than on the server.
func (o Ownership) HasRenamedFields() bool {
	return slices.ContainsFunc(o.Entries, func(e Owner) bool { return o.IsOurs(e.Author) && e.renamed })
}

// OwnedOrAdopted returns the fields of this tool's last apply and those of adopted managers.
func (o Ownership) OwnedOrAdopted() *fieldpath.Set {
	set := o.Owned()
	for _, e := range o.Entries {
		if !o.IsOurs(e.Author) && o.Adopted(e.Author) {
			set = set.Union(e.Fields)
		}
	}
	return set
}

// Theirs returns the fields of all managers except this tool and adopted managers.
func (o Ownership) Theirs() *fieldpath.Set {
	set := fieldpath.NewSet()
	for _, e := range o.Entries {
		if !o.IsOurs(e.Author) && !o.Adopted(e.Author) {
			set = set.Union(e.Fields)
		}
	}
	return set
}

// owns reports whether a set has the path, a path below it, or its atomic parent.
func owns(set *fieldpath.Set, f Finding) bool {
	if f.Atomic != nil && Holds(set, f.Atomic) {
		return true
	}
	return Holds(set, f.Path)
}

// Holds reports whether a set has a path or a path below it.
func Holds(set *fieldpath.Set, p fieldpath.Path) bool {
	if len(p) == 0 {
		return !set.Empty()
	}
	if set.Has(p) {
		return true
	}
	for _, e := range p {
		set = set.WithPrefix(e)
		if set.Empty() {
			return false
		}
	}
	return true
}

// Author is a manager that managedFields names as an owner of a path. Time is the last write of the
// entry, so the manager may have changed this value earlier.
type Author struct {
	Manager     string     `json:"manager"`
	Operation   string     `json:"operation"`
	Subresource string     `json:"subresource,omitempty"`
	Time        *time.Time `json:"time,omitempty"`
	// OnlyAdded marks the part of an entry with the fields that were added by hand. It is never
	// adopted.
	OnlyAdded bool `json:"-"`
	// IsTaken marks the part of an entry with the fields that --adopt takes over.
	IsTaken bool `json:"-"`
}

// IsHelmApply reports whether the author is a server-side apply of Helm.
func (a Author) IsHelmApply() bool { return a.IsServerSideTool() && a.Manager == "helm" }

// IsServerSideTool reports whether the author is a server-side apply of kubectl or Helm.
func (a Author) IsServerSideTool() bool {
	return a.Operation == string(metav1.ManagedFieldsOperationApply) && a.Subresource == "" &&
		(a.Manager == "kubectl" || a.Manager == "helm")
}
