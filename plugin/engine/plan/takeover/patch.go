package takeover

import (
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// PatchManager is the field manager of a Patch. The server records patched fields as an update by
// this manager until OwnershipPatch corrects that. It is independent of Policy.FieldManager,
// because package hooks make updates under that name. Every policy adopts its fields, so the next
// run completes an interrupted takeover.
const PatchManager = "tazuna"

// NewPatch returns the patch that turns the live object into body. It makes this tool the owner of
// the fields in Send.
func (u Update) NewPatch(body map[string]any, apiVersion string) (*plan.Patch, error) {
	owner, err := u.newOwner(apiVersion)
	if err != nil {
		return nil, err
	}
	entries := []metav1.ManagedFieldsEntry{owner}
	for _, other := range u.Ownership.Entries {
		if !u.Ownership.IsOurs(other.Author) && !u.Ownership.Adopted(other.Author) {
			entries = append(entries, other.Raw)
		}
	}
	version := fields.MapAt(u.Live, "metadata")["resourceVersion"]
	data, err := replaceContent(u.Live, body).Concat(replaceOwners(version, entries)).Encode()
	return &plan.Patch{Data: data, Owner: owner}, err
}

// newOwner returns the entry of managedFields that a server-side apply of the files would leave.
func (u Update) newOwner(apiVersion string) (metav1.ManagedFieldsEntry, error) {
	out := metav1.ManagedFieldsEntry{
		Manager:    u.Ownership.Manager,
		Operation:  metav1.ManagedFieldsOperationApply,
		APIVersion: apiVersion,
		FieldsType: "FieldsV1",
		Time:       &metav1.Time{Time: time.Unix(0, 0)},
	}
	for _, entry := range u.Ownership.Entries {
		// The clock of this machine may be wrong, so the time is one that the server wrote.
		if (u.Ownership.IsOurs(entry.Author) || u.Ownership.Adopted(entry.Author)) && out.Time.Before(entry.Raw.Time) {
			out.Time = entry.Raw.Time
		}
	}
	raw, err := findOwnedFields(u.Schema, u.Send).ToJSON()
	if err != nil {
		return out, fmt.Errorf("encode the owned fields: %w", err)
	}
	out.FieldsV1 = &metav1.FieldsV1{}
	out.FieldsV1.SetRawBytes(raw)
	return out, nil
}

// replaceContent replaces the top-level fields and the fields of metadata that differ, each
// as a whole. That is safe since the patch is valid for one version of the object.
func replaceContent(from, to map[string]any) fields.Patch {
	top := replaceFields("", from, to, func(k string) bool {
		return k == "metadata" || k == "apiVersion" || k == "kind"
	})
	return top.Concat(replaceFields("/metadata", fields.MapAt(from, "metadata"), fields.MapAt(to, "metadata"), isServerOwnedMetadata))
}

func replaceFields(parent string, from, to map[string]any, skip func(string) bool) fields.Patch {
	var patch fields.Patch
	for _, k := range fields.Keys(from, to) {
		have := fields.Get(from, k)
		want := fields.Get(to, k)
		path := parent + fields.Pointer(k)
		switch {
		case skip(k) || (have.OK && want.OK && object.Equal(have.V, want.V)):
		case !want.OK:
			// Add the field first, because removing a missing field is invalid. An outdated patch
			// must fail with a conflict instead.
			patch = patch.Add(path, nil).Remove(path)
		default:
			patch = patch.Add(path, want.V)
		}
	}
	return patch
}

// replaceOwners replaces managedFields and binds the patch to one resourceVersion. A mismatch
// results in a conflict. A failed "test" operation would only return 422 without a reason.
func replaceOwners(version any, entries []metav1.ManagedFieldsEntry) fields.Patch {
	return fields.Patch{}.Replace("/metadata/resourceVersion", version).Add("/metadata/managedFields", entries)
}

// OwnershipPatch returns the JSON patch that completes a written patch. It records the changed
// fields as applied by this tool. It returns nil if nothing is left to do.
func OwnershipPatch(p *plan.Patch, written *unstructured.Unstructured) ([]byte, error) {
	entries := written.GetManagedFields()
	at := slices.IndexFunc(entries, isUpdateOfPatch)
	if at < 0 {
		return nil, nil
	}
	ours := p.Owner
	ours.Time = entries[at].Time
	entries = slices.DeleteFunc(entries, func(e metav1.ManagedFieldsEntry) bool {
		return isUpdateOfPatch(e) || (e.Manager == ours.Manager && e.Operation == ours.Operation && e.Subresource == "")
	})
	return replaceOwners(written.GetResourceVersion(), append(entries, ours)).Encode()
}

func isUpdateOfPatch(e metav1.ManagedFieldsEntry) bool {
	return e.Manager == PatchManager && e.Operation == metav1.ManagedFieldsOperationUpdate && e.Subresource == ""
}
