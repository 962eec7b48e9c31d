// Package history stores the revisions of a manifest in the cluster, beside its record.
//
// # Data
//
// Secret tazuna-history-<manifest> has one compressed document:
//
//	revisions   who ran what, when, and with which result
//	versions    for each content of an object, the moments between which the record had it
//	bodies      the contents that the record no longer has
//
// Each revision has two moments: the start of its run and the end. The record can also change
// between two revisions, for example when --atomic rolls a run back.
//
// Records that share their objects share this Secret too. Each has a part of the document, with its own
// numbers and limits (environments.go).
//
// # Flow
//
//	Read ─► History ─► Objects, Before                                              never writes
//	Open ─► Writer ─► Begin ─► SaveBeginning ─► (the run) ─► MarkEnd ─► Finish      under the lock of the record
//
// Reject replaces these steps for a run that the server has rejected. It leaves the record unchanged.
//
// SaveBeginning stores the planned revision as running, with the bodies that the run is going to replace.
// MarkEnd and Finish replace the plan by the result. Read and Open both compare the history with the record.
// They end the revision of a killed run, and import a record that was written without a history.
//
// A run with changes sends three requests for each history of one part, and one for the user's name.
//
// # Records without a history
//
// Formats 1 and 2, the original tazuna and users with a limited role write the record and ignore the history.
// Several of their runs become one imported revision.
// An object loses its earlier body if such a run is the first to change it. A place that such a run
// hides stays readable here until a run writes the history. Their destroy leaves the Secret.
//
// # Invariants
//
//   - Only the record decides which objects belong to a manifest. A run succeeds without a history.
//   - A Secret is read before it is created. A user who may not read it creates none.
//   - No secret value is stored. If the files hide a place, the earlier revisions get a hash there too. That
//     includes older objects whose name differs only by kustomize's hash or by kapp's -ver-N.
//   - Other hashes don't spread. A revision keeps in plain text what the record had in plain text, except for
//     passwords (plain_passwords.go).
//   - The newest revision and the last good one before it are never dropped. If a rollback has left
//     that one, the last good one that no rollback has left stays too. Only these revisions may
//     continue in further Secrets.
//   - Of several failures in a row, a full history keeps the newest. It then ages out like a good revision.
//   - A damaged history is replaced. A history in a newer format is left unchanged.
package history
