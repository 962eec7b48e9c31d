// Package secrethistory keeps the secret values that runs overwrite or delete, so that a rollback can restore them.
//
// # Data
//
// A record has at most one Secret tazuna-secret-history-<manifest> in each namespace. It only has values of
// objects in that namespace. A key is the keyed hash that the history has in place of the value.
//
// # Flow
//
//	Keeper.Keep ─► (the run) ─► Trim ─► StoreWaiting      under the lock of the record
//	Keeper.Read                                           for a rollback
//
// The copy gives way to the release. QuotaClient deletes it if a quota lacks room for a Secret of the release
// (quota.go). A full Secret drops its oldest values, and then its largest (size.go). Such values wait in the Keeper,
// and StoreWaiting stores them if the run has made room.
//
// Nothing lists these Secrets. The history knows the namespaces in which a value has changed.
//
// # Invariants
//
//   - A value is only stored if one of the last good revisions has its hash. These are the last two, and all since
//     the last run that has succeeded in all its manifests. Revisions with the same objects count as one. A revision
//     also has the hashes of the values of others that its run has overwritten.
//   - Read hashes each value again, so a changed Secret can't give a rollback other values.
//   - A Secret of the same name with another type is neither read, written nor deleted.
//   - The requests are get, patch and delete, which every role for deployers has.
//   - A run that changes no secret value sends no request, unless the history has an earlier value.
//   - If one of the last good revisions is a rollback, the values of its destination count too.
package secrethistory
