// Package added finds the fields that people added to a recorded object.
//
// managedFields names the tool that wrote each field, and rules.Config.IsByHand knows the tools of
// people. [Search.Find] walks through their fields and keeps those that the files lack:
//
//	find.go       the walk, and which fields form one entry
//	exempt.go     fields that are never reported: bookkeeping, and fields that rules leave alone
//	defaults.go   defaults, which the server records as fields of the writer
//	protect.go    fields that are reported, but never removed
//
// # Invariants
//
//   - The package sends no request. The planner removes fields.
//   - managedFields is only parsed if it names a person's tool.
//   - Without a schema, Find reports the same fields or more.
package added
