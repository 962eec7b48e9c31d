// Package release installs, upgrades and uninstalls the objects of an application. It
// stores release records in Secrets, like Helm.
//
// # Flow
//
//	Request (templates) ─ Service.Upgrade
//	    │ record: Secrets sh.helm.release.v1.NAME.vN      store.go, encode.go
//	    │   checked against the controller's own Secret   record.go, signed_index.go, seal.go
//	    │   without objects that it must not change       confine.go
//	    ├ render as the last revision, and compare        mode.go, unchanged.go
//	    ├ Decide: is an upgrade necessary?                decide.go
//	    ├ render as the next revision                     mode.go, install_only.go
//	    │   with the passwords of an earlier installation kept_secrets.go
//	    ├ arrange: assign objects to stages               arrange.go
//	    ├ one plan per stage (planner.Planner)               stage.go, order.go
//	    │   without the deletions of bound claims         claim_keeper.go, scaled_claims.go, detach_claims.go
//	    │   with the annotations of Nelm                  rule_annotations.go
//	    │   with warnings about new passwords             replaced_passwords.go
//	    ├ Request.Begun gets the plans as one             joined_plan.go
//	    ├ write revision N+1 as pending
//	    ├ one run per stage (apply.Executor)  ──events──→ api.Tracking ──→ Request.Progress
//	    └ mark revision N+1 as deployed or failed, older ones as superseded;
//	      keep ten revisions
//
//	Service.Uninstall: run delete hooks, delete the objects and wait for their deletion,
//	run the remaining hooks, delete the kept claims and the record
//
//	Service.Suspend: the same, but bound claims stay
//
//	Service.Restore: create the missing objects of the installed revision, from the record
//
// # What it changes
//
// A release changes the objects of the request, objects that an earlier revision lists and
// this one doesn't, and its own Secrets. All changes go through packages plan and apply,
// with the rules for packages (stage.go).
//
// Users of the namespace can write the Secrets of the release. So the controller signs each
// revision. Its own namespace holds the key, and the number of the newest revision of every
// signed release. The type trust describes how unsigned revisions are treated.
//
// An unsigned record that lists exactly the rendered objects is signed without an upgrade.
// Otherwise the release is upgraded once.
//
// # Invariants
//
//   - A release neither changes nor deletes an object of another owner (foreign.go).
//     A hook may replace another hook, and an object with shared ownership may be changed.
//   - A stored revision never creates or deletes objects outside the release's namespace.
//   - The number of a revision is stored in the controller's namespace before the revision
//     is written. So a missing newest revision is noticed.
//   - An ignored revision is reported and blocks nothing. If the newest revision is
//     missing, the annotations of the live objects show what belongs to the release.
//   - The pending revision is written before the first object, so the objects of a killed
//     run are known. The release owns the objects of all revisions since the last deployed
//     one.
//   - A revision that is pending, failed or being uninstalled never blocks. The next
//     upgrade creates a new one, or completes the uninstall first.
//   - Nothing is written, not even a revision, if no upgrade is necessary, if an object or
//     annotation is invalid, or if the server refuses a change during planning.
//   - Once the run has started, the revision ends as deployed or failed, even if the
//     context ends.
//   - A new mode, a test or the random part of a hook never causes an upgrade.
//     A name with the current time does.
//   - Only Uninstall deletes a bound claim, and never one with a keep mark. Every stage passes a claimKeeper.
//   - If no revision lists a kept claim, the annotations of the release identify it (unlisted_claims.go).
//     Hooks and the claims of an operator don't get them. A template with "whenDeleted: Retain" removes them.
//   - Package engine/plan/deletion keeps the Secrets of each action that leaves a bound claim behind.
//     Uninstall deletes them with their last claim.
//   - An upgrade keeps the claims and Secrets that only an installation renders.
//   - The record is deleted last, after all objects are deleted.
//   - An uninstall never deletes hooks, objects with shared ownership, or objects that a
//     policy protects.
//   - Errors name the release and the objects. Package apply removes the values of Secrets
//     from them.
package release
