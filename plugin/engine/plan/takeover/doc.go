// Package takeover reads what kubectl, Helm, kapp and the original tool applied, and takes over
// their fields.
//
// A server-side apply doesn't remove fields that another tool still owns. So a takeover is a JSON
// patch with the whole new content and the new managedFields:
//
//	Update ─ Merge ─→ new content ─ NewPatch ─→ plan.Patch ─ (written) ─ OwnershipPatch
//
// Fields of other managers stay in the content. The planner also uses such a patch to remove a
// default that makes the server refuse a change.
//
// [Adoptables], [Hashed] and [Releases] read from the cluster. All other functions are pure.
package takeover
