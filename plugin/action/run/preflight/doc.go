// Package preflight has the checks before a run. They find files and flags that the user probably doesn't mean.
//
//	an older commit than the deployed one                    older_commit.go
//	a --set, --values or --image that the last run had       dropped_overrides.go
//	objects that would move to another namespace             namespace_moves.go, namespace_choice.go
//	an edit by hand that the run overwrites                  hand_edits.go
//	an object with the name of a record                      reserved_names.go
//	the warnings of a build, and objects in two manifests    build_warnings.go
//
// Each check takes values, and returns findings or a refusal. None reads files, git or the cluster, and none changes
// its arguments.
package preflight
