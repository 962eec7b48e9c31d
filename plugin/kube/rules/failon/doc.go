// Package failon defines the values of --fail-on and spec.failOn. It knows no plan. Package obstacle applies a [List]
// to the findings of one.
//
// Flow:
//
//	table ─→ ListWords, ListFileWords ─→ Parse ─→ List
//	table ─→ Default ─Then─→ spec.failOn ─Then─→ the flag of a saved plan ─Then─→ --fail-on
//
// Invariants:
//
//   - Each check is one row of the table. The parser, the help and the completion read that row, and tests compare
//     it with the effects and with the schema of tazuna.yaml.
//   - Within one source, an exception wins over its check, in any order. Between sources, the later one wins. An
//     exception always wins over "warning".
//   - A default check only stops a run on what it has found. A named one also stops it if it can't run.
//   - [List.String] returns the words as the user has written them, since saved plans store that text.
package failon
