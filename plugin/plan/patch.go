package plan

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// PatchManager is the field manager of a Patch. The server records patched fields as an update by
// this manager until OwnershipPatch corrects that. It is independent of Policy.FieldManager,
// because package hooks make updates under that name. Every policy adopts its fields, so the next
// run completes an interrupted takeover.
const PatchManager = "tazuna"

// Patch makes a change that a server-side apply can't make. It takes over fields of another tool,
// or removes a value that blocks the change. It has the complete new content, so a takeover never
// sends the old content.
type Patch struct {
	// Data is a JSON patch. It sets the content and the managedFields, and is only valid
	// for the resourceVersion that was planned.
	Data []byte
	// TakesOver is set if the patch takes over fields of other tools, or renames owned fields to
	// match the server.
	TakesOver bool
	// Removed lists the fields that are removed because the server refuses them with the new
	// values. They are in neither the files nor the last apply.
	Removed []string
	// ours is our entry of managedFields.
	ours metav1.ManagedFieldsEntry
}

// newPatch makes the patch that turns the live object into body.
func newPatch(o *Object, e evidence, body map[string]any) (*Patch, error) {
	entry, err := ourEntry(o, e)
	if err != nil {
		return nil, err
	}
	out := &Patch{ours: entry, TakesOver: e.takesOver}
	for _, r := range e.obstacles {
		out.Removed = append(out.Removed, r.path.String())
	}
	entries := []metav1.ManagedFieldsEntry{entry}
	for _, other := range e.ownership.Entries {
		if !e.ownership.Ours(other.Author) && !e.ownership.Adopted(other.Author) {
			entries = append(entries, other.Raw)
		}
	}
	version := fields.MapAt(o.Live, "metadata")["resourceVersion"]
	out.Data, err = encodePatch(append(contentChanges(o.Live, body), ownershipChanges(version, entries)...))
	return out, err
}

// ourEntry is the entry of managedFields that a server-side apply of the files would leave.
func ourEntry(o *Object, e evidence) (metav1.ManagedFieldsEntry, error) {
	out := metav1.ManagedFieldsEntry{
		Manager: e.ownership.Manager, Operation: metav1.ManagedFieldsOperationApply,
		APIVersion: o.Mapping.GVK.GroupVersion().String(), FieldsType: "FieldsV1", Time: &metav1.Time{Time: time.Unix(0, 0)},
	}
	for _, entry := range e.ownership.Entries {
		// The clock of this machine may be wrong, so the time is one that the server wrote.
		if (e.ownership.Ours(entry.Author) || e.ownership.Adopted(entry.Author)) && out.Time.Before(entry.Raw.Time) {
			out.Time = entry.Raw.Time
		}
	}
	raw, err := ownedBy(e.schema, o.Send).ToJSON()
	if err != nil {
		return out, fmt.Errorf("encode the owned fields: %w", err)
	}
	out.FieldsV1 = &metav1.FieldsV1{}
	out.FieldsV1.SetRawBytes(raw)
	return out, nil
}

// patchStep is one operation of a JSON patch.
type patchStep struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value"` // null for a removal
}

// contentChanges replaces the top-level fields and the fields of metadata that differ, each
// as a whole. That is safe since the patch is valid for one version of the object.
func contentChanges(from, to map[string]any) []patchStep {
	out := differingFields("/", from, to, func(k string) bool { return k == "metadata" || k == "apiVersion" || k == "kind" })
	return append(out, differingFields("/metadata/", fields.MapAt(from, "metadata"), fields.MapAt(to, "metadata"), serverOwnedMetadata)...)
}

func differingFields(at string, from, to map[string]any, skip func(string) bool) []patchStep {
	var out []patchStep
	for _, k := range fields.Keys(from, to) {
		have, want := fields.Get(from, k), fields.Get(to, k)
		path := at + strings.NewReplacer("~", "~0", "/", "~1").Replace(k)
		switch {
		case skip(k) || have.OK && want.OK && object.Equal(have.V, want.V):
		case !want.OK:
			// Add the field first, because removing a missing field is invalid. An outdated patch
			// must fail with a conflict instead.
			out = append(out, patchStep{Op: "add", Path: path}, patchStep{Op: "remove", Path: path})
		default:
			out = append(out, patchStep{Op: "add", Path: path, Value: want.V})
		}
	}
	return out
}

// ownershipChanges replaces managedFields and binds the patch to one resourceVersion. A mismatch
// results in a conflict. A failed "test" operation would only return 422 without a reason.
func ownershipChanges(version any, entries []metav1.ManagedFieldsEntry) []patchStep {
	return []patchStep{
		{Op: "replace", Path: "/metadata/resourceVersion", Value: version},
		{Op: "add", Path: "/metadata/managedFields", Value: entries},
	}
}

func encodePatch(steps []patchStep) ([]byte, error) {
	data, err := object.EncodeJSON(steps)
	if err != nil {
		return nil, fmt.Errorf("write a patch: %w", err)
	}
	return data, nil
}

// OwnershipPatch returns the JSON patch that completes a Patch. It records the changed fields as
// applied by this tool. It returns nil if nothing is left to do.
func (p *Patch) OwnershipPatch(written *unstructured.Unstructured) ([]byte, error) {
	entries := written.GetManagedFields()
	at := slices.IndexFunc(entries, isUpdateOfPatch)
	if at < 0 {
		return nil, nil
	}
	ours := p.ours
	ours.Time = entries[at].Time
	entries = slices.DeleteFunc(entries, func(e metav1.ManagedFieldsEntry) bool {
		return isUpdateOfPatch(e) || e.Manager == ours.Manager && e.Operation == ours.Operation && e.Subresource == ""
	})
	return encodePatch(ownershipChanges(written.GetResourceVersion(), append(entries, ours)))
}

func isUpdateOfPatch(e metav1.ManagedFieldsEntry) bool {
	return e.Manager == PatchManager && e.Operation == metav1.ManagedFieldsOperationUpdate && e.Subresource == ""
}
