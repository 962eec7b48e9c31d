// Package state stores in the cluster which objects a manifest has installed, and compares a
// build with that record.
//
// # Objects in the cluster
//
// A record consists of these objects in its RecordNamespace, by default the namespace "tazuna":
//
//	ConfigMap tazuna-state-<manifest>[.N]    the recorded objects: one data key for each, with its content hash
//	Secret    tazuna-record-<manifest>[.N]   their last-applied bodies, uid and resourceVersion; a cache
//	                                         and how the charts of releases were rendered, with their masked hooks
//	Lease     tazuna-lock-<manifest>         the lock of the run that writes
//	Secret    tazuna-hash-key                the key for hashes of masked values, shared by all manifests
//
// The package never reads or writes the installed objects themselves.
//
// # Formats
//
// docs/reference/record.md lists the formats 1 to 5, and the package reads all of them. A field that is
// "optional in format 5" was added without a new number, so any record may lack it.
//
// # Environments
//
// A record belongs to one manifest in one environment. The first environment has the names above. A
// further one has another name in place of <manifest>, also in its stored keys. Reader.Find is the only
// lookup (find.go). Callers see the manifest's real name in all keys.
//
// Several records can share the objects of the plain name: format 3 stored them so, and a role may allow
// no other names. The ConfigMaps then have the entries of all, and annotations say whose they are. Callers
// get one Record for each, and only the lock is shared (group*.go). Entries that fit no environment are a
// record of their own, so no other record deletes their objects.
//
// # Annotations and labels
//
// The ConfigMap has these annotations. It is also the parent of a kubectl ApplySet, with that label and those annotations.
//
//	tazuna.pepabo.com/manifest             the record's full name; its Secrets and its Lease have it too
//	tazuna.pepabo.com/record-of            the name of the manifest, if the record's name has a suffix
//	tazuna.pepabo.com/project              the project of the tazuna.yaml; a label, unless the name has a suffix
//	tazuna.pepabo.com/last-run             the user, host, commit and result of the last run
//	tazuna.pepabo.com/locked               the user, time and message of "state lock"
//	tazuna.pepabo.com/environment          the record's environment
//	tazuna.pepabo.com/installation         true if that environment only names a further installation
//	tazuna.pepabo.com/environments         the environments that share the ConfigMap
//	tazuna.pepabo.com/members              the objects of each of them
//	tazuna.pepabo.com/source               a hash of the paths or the chart that were last applied
//	tazuna.pepabo.com/repository           a hash of their git repository
//	tazuna.pepabo.com/default-namespace    the default namespace of the last apply
//	tazuna.pepabo.com/namespace-origin     where that namespace came from: flag, files or context
//	tazuna.pepabo.com/field-manager        the field manager of the last apply
//	tazuna.pepabo.com/created-namespaces   the Namespaces that the plugin created only to hold the objects
//	tazuna.pepabo.com/chart-definitions    the CRDs that came from a chart's crds/
//	tazuna.pepabo.com/delete-hooks         the names of the hooks that run when a chart's release is deleted
//	tazuna.pepabo.com/additional-labels    the keys of the rule additionalLabels
//	tazuna.pepabo.com/hidden-values        which objects have secret values
//	tazuna.pepabo.com/found-by-label       which objects "state rebuild" found only by their label; they aren't
//	                                       deleted until an apply has confirmed them
//	tazuna.pepabo.com/shards               the number of parts of a large record
//	tazuna.pepabo.com/part-size            the size limit of a part, after a proxy has refused a larger one;
//	                                       a user may remove it
//
// The history's Secret and the Lease have these:
//
//	tazuna.pepabo.com/parts, tazuna.pepabo.com/last-part
//	                              the numbers of the Secrets in which a large history continues
//	tazuna.pepabo.com/session     the random name of the run that holds the lock
//	tazuna.pepabo.com/interrupt   a request to interrupt that run
//	tazuna.pepabo.com/leader      another Lease whose renewals count for this one, in a run with over ten manifests
//
// # Flow
//
//	Reader.Find ─► Record ──► Diff (pure)          never writes
//	Store.Begin ─► Session ─► WriteAhead ─► Applied/Removed … ─► Save ─► End
//
// Begin takes the Lease and reads the record again, as a draft that the Session changes.
// WriteAhead records every object that the run is going to create, so that a killed run leaves no
// unknown object. Save writes the bodies first and the ConfigMaps last.
//
// BeginRun takes the Leases of many records side by side (acquire_all.go).
// A run with many manifests renews only its first Leases, and the others follow one of them (lease_followers.go).
//
// # Packages below
//
//	history         the revisions of a manifest, beside its record
//	secrethistory   the secret values that runs have replaced, in their own namespaces
//
// # Invariants
//
//   - Only the ConfigMaps decide which objects belong to a manifest. The bodies may be lost,
//     forbidden or out of date. A body counts only if its content hash is the recorded one.
//   - An entry that can't be read is kept as it is and reported as Damaged, until the object is
//     applied again or the user drops the entry.
//   - Every write requires the resourceVersion of the previous one. If another user has written in
//     the meantime, the error names that user, and nothing is overwritten. Bodies are an exception:
//     they may be overwritten, since they count only with the right hash.
//   - The identity of an object has no API version. An entry with another version is about the same
//     object, which is modified, never removed and added.
//   - An entry stays in its ConfigMap (shard), unless a proxy refuses that ConfigMap as too large.
//   - Only the mark of "state lock" is written without the lock. A Session keeps such a change (freeze.go).
//   - Reading never writes. A Session writes only its Lease until WriteAhead or Save has something
//     to write.
//   - The default namespace is created only after a write has failed with status 404.
//   - A record in another namespace lists only objects of that namespace. Reads and writes check that.
//   - No secret value is stored. A body with masked values that aren't hashed is left out.
//   - Unknown fields in a value, and unknown data keys that start with "_", come from a newer
//     version. They are reported as Damaged, which prevents deletions.
//
// The format is that of pepabo/tazuna, so both tools can be used on one cluster. Further data is in
// annotations, since pepabo/tazuna keeps them but reads every data key as an object.
package state
