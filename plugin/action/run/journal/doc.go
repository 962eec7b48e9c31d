// Package journal stores what a run intends, and later how it has ended. It writes the revisions, and keeps the secret
// values that a rollback needs. It takes the plan, the locked records and the outcome, and writes no object of the user.
//
// # Flow
//
//	plan ─ NewIntent ─► Intent, to which each type of run adds its facts     intent.go, facts.go
//	Begin          reads the histories, and links the records to them        journal.go, entries.go
//	StoreIntents   saves the running revisions, and then the secret values   journal.go, secrets.go
//	               the run writes its objects
//	MarkEnd        takes the outcome; an undo after it isn't in the revision journal.go
//	Finish         saves the results, and drops needless secret values       journal.go, secrets.go
//	FinishedRun    lists the facts for records that the run hasn't written    amendments.go
//
// # Invariants
//
//   - A history that can't be read or written doesn't stop the run. The journal adds a remark.
//   - The revision of an unsaved record stays open, like that of a killed run.
//   - DeleteRecords deletes a record last, since only the record leads to its history and its secret values.
package journal
