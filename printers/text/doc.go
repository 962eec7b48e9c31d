// Package text prints a plan in kapp's layout: a diff of YAML lines for each object, and a table of
// operations. It is the default without a terminal.
//
//	Before, After ─ YAML ─→ lines ─ linediff ─→ rows
//	Differences ─ locate (YAML positions) ────────┘ comments
//
// Equal bodies print no lines. Every difference is visible in a changed line or in a note below the
// block.
package text
