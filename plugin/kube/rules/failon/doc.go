// Package failon defines the values of --fail-on and spec.failOn. It knows no plan. plan.CheckFindings applies a [List]
// to the findings of one.
//
// Flow:
//
//	table ─→ ListWords, ListFileWords ─→ Parse ─→ List
//
// Invariants:
//
//   - Each check is one row of the table. The parser, the help and the completion read that row, and tests compare
//     it with the effects and with the schema of tazuna.yaml.
//   - An exception wins over its check and over "warning", in any order.
//   - [List.String] returns the words as the user has written them, since saved plans store that text.
package failon
