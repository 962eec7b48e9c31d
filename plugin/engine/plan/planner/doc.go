// Package planner decides what a run would change. It compares the desired, last-applied and live
// state of each object. It only reads: lists, gets, schemas and server-side dry-runs.
//
// [Planner.Plan] reads the live objects kind by kind, usually with one list (read.go), plans each object
// (object.go), and then completes the plan with its deletions and records (complete.go).
//
// A caller passes [Inputs] with its [RuleList]. A rule reads, and returns a decision (rule_*.go). Only the loop in
// rule.go applies decisions. changes.go has their parts for one object, and decisions.go for the whole plan.
//
// An existing object passes these stages:
//
//	prepare   rewrite the desired object            prepare.go, and the rules of prepare, rewrite and reconcile
//	compare   find the fields that differ           compare.go, dryrun.go, admitted.go
//	          and those that people added           added.go, added_remove.go
//	decide    a verdict for each field, one         verdict.go, overrule.go, decide.go
//	          operation for the object              unverified.go, rejected.go
//	adjust    refuse, block, replace or skip it     the rules of adjust and guard
//
// It passes them again if a rule of retry or Revise asks for that, or if the run restarts it (complete_restarts.go).
// An object with a new name gets the drift of its predecessor (predecessor_drift.go).
//
// A new object is checked against its schema or by the server instead (create.go).
//
// An object is planned without a dry run if the run must first write other objects (complete_dry_runs.go), or add
// its API version (new_version.go).
//
// An existing object is written with one server-side apply. In five cases that isn't enough, and the
// plan has a patch instead:
//
//   - The run takes over fields of kubectl, Helm or kapp, see package takeover.
//   - The server refuses the apply because of a field that isn't in the files. obstacles.go checks
//     whether that field is a default or drift, which can be removed.
//   - The files and the live object repeat a variable or a port, see rule_repeated.go.
//   - The run removes fields that people added.
//   - The apply would lose an emptied map or list, see emptied.go.
//
// With [HelmRules], the same stages predict Helm instead of an apply. Its procedure (procedure.go) skips the steps
// that only this tool has, and sends Helm's requests as dry runs (helm_upgrade*.go).
//
// Invariants:
//
//   - No other code writes a plan, apart from the phases in the packages deletion and handover. test/house checks that.
//   - An object only counts as removed if a record lists it.
//   - An unchanged object needs no request of its own. Most also need no schema (without_schema.go).
//   - Operation, differences and text come from the same values, so they can't
//     contradict each other.
//   - Fields outside the files and the last apply are never compared, shown or changed. The
//     exceptions are fields that this tool owns, fields that people added,
//     fields that the dry-run changes, fields that the server derives from changed ones,
//     and fields that make the server refuse the desired values.
//   - Until the next run, the writes of a killed run and its missing objects don't count as drift.
package planner
